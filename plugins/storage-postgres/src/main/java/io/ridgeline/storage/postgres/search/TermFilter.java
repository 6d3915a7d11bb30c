package io.ridgeline.storage.postgres.search;

import java.util.Arrays;

/// A Bloom filter of terms that has a sequence in place of each bit, so that old terms need not be
/// removed. Not thread-safe.
final class TermFilter {
    private static final int SLOT_BITS = 14;
    private static final int PROBES = 3;

    private final long[] lastSequences = new long[1 << SLOT_BITS];

    TermFilter() {
        Arrays.fill(lastSequences, -1);
    }

    void add(String key, long term, long sequence) {
        for (int probe = 0; probe < PROBES; probe++) {
            int slot = slot(key, term, probe);
            lastSequences[slot] = Math.max(lastSequences[slot], sequence);
        }
    }

    /// {@return false if the term was not added with a higher sequence}
    boolean mayContainAfter(String key, long term, long sequence) {
        for (int probe = 0; probe < PROBES; probe++) {
            if (lastSequences[slot(key, term, probe)] <= sequence) {
                return false;
            }
        }
        return true;
    }

    private static int slot(String key, long term, int probe) {
        return (int) ((term + key.hashCode()) >>> (probe * SLOT_BITS)) & ((1 << SLOT_BITS) - 1);
    }
}
