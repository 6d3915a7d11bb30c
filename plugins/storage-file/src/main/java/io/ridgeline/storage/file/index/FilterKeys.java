package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.support.FilterTerm;
import java.util.Arrays;
import java.util.function.Consumer;

/// Computes the keys of kind [PostingKind#FILTERS] of transactions. Most transactions have the same
/// few terms, so they share their arrays. Not thread-safe.
final class FilterKeys {
    private static final int SHARED_ARRAYS = 64;
    private static final int FEW_KEYS = 8;

    private final long[][] shared = new long[SHARED_ARRAYS][];
    private final Consumer<FilterTerm> adder = this::add;
    private long[] keys = new long[FEW_KEYS];
    private int count;
    private long salt;

    /// {@return the distinct keys in ascending order, which must not be changed}
    ///
    /// @param logSalt the salt of the log
    long[] of(Transaction transaction, long logSalt) {
        salt = logSalt;
        count = 0;
        FilterTerm.forEach(transaction, adder);
        Arrays.sort(keys, 0, count);
        int distinct = 0;
        long sum = 0;
        for (int i = 0; i < count; i++) {
            if (i == 0 || keys[i] != keys[i - 1]) {
                sum += keys[i];
                keys[distinct++] = keys[i];
            }
        }
        int slot = (int) sum & SHARED_ARRAYS - 1;
        long[] known = shared[slot];
        if (known == null || !Arrays.equals(known, 0, known.length, keys, 0, distinct)) {
            known = Arrays.copyOf(keys, distinct);
            if (distinct <= FEW_KEYS) {
                shared[slot] = known;
            }
        }
        if (keys.length > PackedTerms.COUNT_MIN) {
            keys = new long[FEW_KEYS];
        }
        return known;
    }

    private void add(FilterTerm term) {
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, 2 * count);
        }
        keys[count++] = term.hash(salt);
    }
}
