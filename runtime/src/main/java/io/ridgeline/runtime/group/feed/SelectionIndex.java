package io.ridgeline.runtime.group.feed;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// Finds the selections that match an event, without trying all of them. Immutable.
///
/// Each one is filed under one of its criteria, preferably one that few events satisfy.
final class SelectionIndex<T> {
    private final Map<String, List<T>> byKey = new HashMap<>();
    private final Map<String, List<T>> byType = new HashMap<>();
    private final Map<Tag, List<T>> byTag = new HashMap<>();
    private final Map<String, List<T>> byPrefix = new HashMap<>();
    private final List<T> others = new ArrayList<>();
    private final int[] prefixLengths;

    /// The first characters of the prefixes, which rule out most streams at once.
    private final BitSet initials = new BitSet();

    SelectionIndex(Collection<T> values, Function<T, GroupSelection> selectionOf) {
        values.forEach(value -> add(value, selectionOf.apply(value).definition()));
        prefixLengths = byPrefix.keySet().stream().mapToInt(String::length).distinct().toArray();
        byPrefix.keySet().forEach(prefix -> initials.set(prefix.charAt(0)));
    }

    private void add(T value, GroupDefinition definition) {
        Filter filter = definition.getFilter();
        List<Query.Item> items = QueryParser.parse(filter).items();
        if (!definition.getPartitionKey().isEmpty()) {
            file(byKey, definition.getPartitionKey(), value);
        } else if (filter.getTagsCount() > 0) {
            file(byTag, new Tag(filter.getTags(0).getKey(), filter.getTags(0).getValue()), value);
        } else if (filter.getTypesCount() > 0) {
            filter.getTypesList().forEach(type -> file(byType, type, value));
        } else if (items.stream()
                .noneMatch(item -> item.types().isEmpty() && item.tags().isEmpty())) {
            for (Query.Item item : items) {
                if (item.tags().isEmpty()) {
                    item.types().forEach(type -> file(byType, type, value));
                } else {
                    file(byTag, item.tags().getFirst(), value);
                }
            }
        } else if (filter.getStreamPrefixesCount() > 0
                && filter.getStreamPrefixesList().stream()
                        .noneMatch(each -> each.isEmpty() || Prefixes.hasAnyTenant(each))) {
            filter.getStreamPrefixesList().forEach(prefix -> file(byPrefix, prefix, value));
        } else {
            others.add(value);
        }
    }

    private static <K, T> void file(Map<K, List<T>> index, K key, T value) {
        index.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
    }

    /// {@return false if no event of a transaction has a candidate} Does not look at the events.
    boolean mayHaveCandidates(Transaction transaction) {
        if (!others.isEmpty()
                || !byTag.isEmpty()
                || (!byKey.isEmpty() && byKey.containsKey(transaction.partitionKey()))) {
            return true;
        }
        for (String type : transaction.types()) {
            if (byType.containsKey(type)) {
                return true;
            }
        }
        for (StreamKey stream : transaction.streams()) {
            if (initials.get(stream.stream().charAt(0))) {
                return true;
            }
        }
        return false;
    }

    /// Visits at least the values whose selection matches an event, some of them repeatedly.
    void forEachCandidate(Transaction transaction, Events event, Consumer<T> action) {
        others.forEach(action);
        if (!byKey.isEmpty()) {
            byKey.getOrDefault(transaction.partitionKey(), List.of()).forEach(action);
        }
        if (!byType.isEmpty()) {
            byType.getOrDefault(event.type(), List.of()).forEach(action);
        }
        if (!byTag.isEmpty() && event.tagCount() > 0) {
            event.tags().forEach(tag -> byTag.getOrDefault(tag, List.of()).forEach(action));
        }
        String stream = event.stream();
        for (int length : prefixLengths) {
            if (length <= stream.length()) {
                byPrefix.getOrDefault(stream.substring(0, length), List.of()).forEach(action);
            }
        }
    }
}
