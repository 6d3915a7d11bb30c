package io.ridgeline.storage.postgres.log;

import java.util.Comparator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A range of ids of which the table `event` has none for the logs of a bucket. Clients generate
/// rising ids, so the range above the last one answers the checks for duplicates of the next ones.
///
/// @param after the lower end, exclusive
/// @param before the upper end, exclusive; null for none
record UnusedIds(UUID after, @Nullable UUID before) {
    /// The order of PostgreSQL. That of [UUID] is signed.
    static final Comparator<UUID> ORDER =
            (one, other) -> {
                int high =
                        Long.compareUnsigned(
                                one.getMostSignificantBits(), other.getMostSignificantBits());
                return high != 0
                        ? high
                        : Long.compareUnsigned(
                                one.getLeastSignificantBits(), other.getLeastSignificantBits());
            };

    static final UnusedIds NONE = new UnusedIds(new UUID(-1, -1), null);

    boolean contains(UUID id) {
        return ORDER.compare(id, after) > 0 && (before == null || ORDER.compare(id, before) < 0);
    }

    /// {@return the range that remains once an id is used}
    UnusedIds without(UUID id) {
        return contains(id) ? new UnusedIds(id, before) : this;
    }
}
