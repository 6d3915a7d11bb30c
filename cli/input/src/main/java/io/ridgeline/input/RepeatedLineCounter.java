package io.ridgeline.input;

import io.ridgeline.spi.event.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/// Counts equal lines by a 64-bit hash, with 8 bytes per different line. A collision is harmless:
/// the lines still get different ids, because these depend on the complete content.
public final class RepeatedLineCounter {
    /// The limit for a table of 2^27 entries of 8 bytes, half of them used.
    static final int DISTINCT_MAX = 1 << 26;

    private final int distinctMax;
    private long[] table = new long[1 << 4];
    private int distinct;
    private final Map<Long, Long> repeated = new java.util.HashMap<>();

    RepeatedLineCounter() {
        this(DISTINCT_MAX);
    }

    RepeatedLineCounter(int distinctMax) {
        this.distinctMax = distinctMax;
    }

    /// {@return how often the hash has been added before}
    ///
    /// @throws IllegalStateException above the limit
    public long countAndAdd(long hash) {
        // Zero marks a free entry.
        long key = hash == 0 ? 1 : hash;
        int at = place(table, key);
        if (table[at] == key) {
            return repeated.merge(key, 1L, Long::sum);
        }
        if (distinct == distinctMax) {
            throw new IllegalStateException(
                    "more than "
                            + distinctMax
                            + " different events without an id in one input: give them ids, or split the input");
        }
        table[at] = key;
        if (++distinct > table.length / 2) {
            grow();
        }
        return 0;
    }

    /// {@return a counter that takes a small share of the heap at most}
    public static RepeatedLineCounter withinHeap() {
        return new RepeatedLineCounter(
                (int) Math.min(DISTINCT_MAX, Runtime.getRuntime().maxMemory() / 256));
    }

    /// {@return how often some texts have been added before} Above the limit, new ones are not
    /// counted.
    public long countAndAdd(String... texts) {
        long hash = 0;
        for (String text : texts) {
            hash = XxHash64.hash(text.getBytes(StandardCharsets.UTF_8), hash + 1);
        }
        return distinct == distinctMax && table[place(table, hash)] == 0 ? 0 : countAndAdd(hash);
    }

    private static int place(long[] table, long key) {
        int mask = table.length - 1;
        // Mix the bits, so that similar hashes do not form clusters.
        int at = (int) ((key * 0x9E3779B97F4A7C15L) >>> 32) & mask;
        while (table[at] != 0 && table[at] != key) {
            at = (at + 1) & mask;
        }
        return at;
    }

    private void grow() {
        long[] larger = new long[table.length * 2];
        Arrays.stream(table)
                .filter(key -> key != 0)
                .forEach(key -> larger[place(larger, key)] = key);
        table = larger;
    }
}
