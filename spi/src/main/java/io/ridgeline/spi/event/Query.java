package io.ridgeline.spi.event;

import java.util.List;

/// Selects events by type and tags, as in the [DCB
/// specification](https://dcb.events/specification/). Texts are compared exactly. Immutable.
///
/// @param items an event must match one of them; at least one
public record Query(List<Item> items) {
    /// Matches every event.
    public static final Query ALL = new Query(List.of(new Item(List.of(), List.of())));

    /// @throws IllegalArgumentException without items
    public Query {
        if (items.isEmpty()) {
            throw new IllegalArgumentException("a query needs an item");
        }
        items = List.copyOf(items);
    }

    /// One alternative of a query.
    ///
    /// @param types the event has one of them; empty for any type
    /// @param tags the event has all of them
    public record Item(List<String> types, List<Tag> tags) {
        /// Copies the lists.
        public Item {
            types = List.copyOf(types);
            tags = List.copyOf(tags);
        }
    }

    /// {@return whether the current event of a cursor matches}
    public boolean matches(Events event) {
        List<Tag> tags = null;
        for (Item item : items) {
            if (!item.types.isEmpty() && !item.types.contains(event.type())) {
                continue;
            }
            if (item.tags.isEmpty()) {
                return true;
            }
            tags = tags == null ? event.tags() : tags;
            if (tags.containsAll(item.tags)) {
                return true;
            }
        }
        return false;
    }
}
