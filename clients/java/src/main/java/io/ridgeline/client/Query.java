package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.Utf8;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Selects events by type and tags, as in the [DCB
/// specification](https://dcb.events/specification/). Texts are compared exactly. Immutable.
///
/// ```java
/// Query.tags("course", "c1").types("CourseDefined", "StudentSubscribed")
///         .or(Query.tags("student", "s1").types("StudentSubscribed"))
/// ```
///
/// Servers accept up to 256 items, and 256 types and tags in all.
///
/// @param items an event must match one of them; at least one
public record Query(List<Item> items) {
    /// Each step copies the query, so building stops well beyond the limit of servers.
    private static final int GROWTH_MAX = 1_024;

    private static final Query ALL = new Query(List.of(new Item(Set.of(), Set.of())));

    /// Creates a query with an unmodifiable copy of the items.
    ///
    /// @throws IllegalArgumentException if there are no items
    public Query {
        if (items.isEmpty()) {
            throw new IllegalArgumentException(
                    "a query needs an item; use Query.all() for all events");
        }
        items = List.copyOf(items);
    }

    /// One alternative of a query.
    ///
    /// @param types the types, of which an event must have one; empty for any type
    /// @param tags the tags, all of which an event must have
    public record Item(Set<String> types, Set<Tag> tags) {
        /// Creates an item with sorted, unmodifiable copies of the sets.
        public Item {
            types = Collections.unmodifiableSet(new TreeSet<>(types));
            tags = Collections.unmodifiableSet(new TreeSet<>(tags));
        }
    }

    /// {@return the query that matches every event}
    public static Query all() {
        return ALL;
    }

    /// {@return a query for the events with a tag}
    public static Query tags(String key, String value) {
        return ALL.tag(key, value);
    }

    /// {@return a query for the events that have one of the given types}
    public static Query ofTypes(String... types) {
        return ALL.types(types);
    }

    /// {@return a query in which each item also requires a tag}
    ///
    /// @throws InvalidRequestException if an item would have more than 1,024 tags
    public Query tag(String key, String value) {
        return withEachItem(item -> {
            Set<Tag> more = new TreeSet<>(item.tags);
            more.add(new Tag(key, value));
            requireLimited(more.size(), "tags");
            return new Item(item.types, more);
        });
    }

    /// {@return a query in which each item requires one of the given types} They replace the types
    /// that the items had.
    public Query types(String... types) {
        return withEachItem(item -> new Item(new TreeSet<>(List.of(types)), item.tags));
    }

    /// {@return a query for the events that match this query or another one}
    ///
    /// @throws InvalidRequestException if it would have more than 1,024 items
    public Query or(Query other) {
        requireLimited(items.size() + other.items.size(), "items");
        return new Query(Stream.concat(items.stream(), other.items.stream()).toList());
    }

    /// {@return whether an event with the given type and tags matches this query}
    public boolean matches(String type, Collection<Tag> tags) {
        return items.stream()
                .anyMatch(item ->
                        (item.types.isEmpty() || item.types.contains(type))
                                && tags.containsAll(item.tags));
    }

    private static void requireLimited(int count, String what) {
        if (count > GROWTH_MAX) {
            throw RidgelineException.of(
                    Failure.of(
                            ErrorCode.INVALID_REQUEST,
                            Outcome.NOTHING_HAPPENED,
                            "the query has %d %s, but servers accept at most 256; give the events a common tag"
                                    .formatted(count, what)));
        }
    }

    private Query withEachItem(UnaryOperator<Item> change) {
        return new Query(items.stream().map(change).toList());
    }

    io.ridgeline.api.v1.Query toMessage() {
        var message = io.ridgeline.api.v1.Query.newBuilder();
        for (Item item : items) {
            var encoded = message.addItemsBuilder();
            item.types.forEach(type -> encoded.addTypes(Utf8.checked(type)));
            item.tags.forEach(tag ->
                    encoded.addTagsBuilder()
                            .setKey(Utf8.checked(tag.key()))
                            .setValue(Utf8.checked(tag.value())));
        }
        return message.build();
    }
}
