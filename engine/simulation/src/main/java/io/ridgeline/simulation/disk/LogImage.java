package io.ridgeline.simulation.disk;

import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/// The durable contents of one replica, which survive a power failure.
final class LogImage {
    final List<Entry> entries = new ArrayList<>();
    final TreeSet<Long> damaged = new TreeSet<>();
    UUID storageId;
    HardState hardState;
    HardState previousHardState;
    LogPosition watermark = LogPosition.NONE;
    boolean firstHardCopyBad;
    boolean secondHardCopyBad;
    private long[] prefixHashes = new long[32];

    LogImage(UUID storageId, HardState initial) {
        this.storageId = storageId;
        this.hardState = initial;
        this.previousHardState = initial;
    }

    LogImage copy() {
        LogImage copy = new LogImage(storageId, hardState);
        copy.entries.addAll(entries);
        copy.prefixHashes = prefixHashes.clone();
        copy.previousHardState = previousHardState;
        copy.watermark = watermark;
        return copy;
    }

    /// {@return the hash over a log that is extended by an entry}
    static long prefixHash(long previous, Entry entry) {
        return SeededRandom.mix(
                previous ^ SeededRandom.mix((long) entry.originalChecksum() << 20 ^ entry.epoch()));
    }

    long prefixHashAt(long index) {
        return index == 0 ? 0 : prefixHashes[(int) index - 1];
    }

    void append(Entry entry, long prefixHash) {
        if (prefixHashes.length == entries.size()) {
            prefixHashes = Arrays.copyOf(prefixHashes, 2 * prefixHashes.length);
        }
        prefixHashes[entries.size()] = prefixHash;
        entries.add(entry);
    }

    void truncateAfter(long lastIndex) {
        entries.subList((int) Math.min(lastIndex, entries.size()), entries.size()).clear();
        damaged.tailSet(lastIndex, false).clear();
    }
}
