package io.ridgeline.simulation.checker;

import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An entry that was on some disk at some time, linked to the entry before it.
final class LogTreeEntry {
    final Entry entry;
    final long prefixHash;
    final @Nullable LogTreeEntry parent;
    final @Nullable LogTreeConfiguration configuration;

    /// Storage ids that synced the entry before they promised a higher epoch.
    final List<UUID> holders = new ArrayList<>(4);

    /// Another entry at the same index, or null.
    final @Nullable LogTreeEntry sibling;

    boolean chosen;

    LogTreeEntry(
            Entry entry,
            long prefixHash,
            @Nullable LogTreeEntry parent,
            @Nullable LogTreeConfiguration configuration,
            @Nullable LogTreeEntry sibling) {
        this.entry = entry;
        this.prefixHash = prefixHash;
        this.parent = parent;
        this.configuration = configuration;
        this.sibling = sibling;
    }

    long index() {
        return entry.index();
    }

    long epoch() {
        return entry.epoch();
    }

    /// {@return whether the log that ends with this entry contains another one}
    boolean contains(LogTreeEntry other) {
        @Nullable LogTreeEntry at = this;
        while (at != null && at.index() > other.index()) {
            if (at.chosen && other.chosen) {
                // Both are part of the chosen log.
                return true;
            }
            at = at.parent;
        }
        return at == other;
    }
}
