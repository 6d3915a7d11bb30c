package io.ridgeline.storage.file.index;

import java.util.Arrays;

/// Sorts the rows of a [PostingTable] by key and then by the second column. Not thread-safe.
final class PostingSorter {
    private static final int DIGIT_BITS = 8;
    private static final int DIGITS = 1 << DIGIT_BITS;

    private static final int CAPACITY_MIN = 64;

    private long[] keys = new long[CAPACITY_MIN];
    private long[] seconds = new long[CAPACITY_MIN];
    private long[] thirds = new long[CAPACITY_MIN];
    private int count;

    // The rows before the last step of the sort, to be overwritten by the next one.
    private long[] spareKeys = new long[0];
    private long[] spareSeconds = new long[0];
    private long[] spareThirds = new long[0];

    /// Removes all rows, and keeps the capacity.
    void clear() {
        count = 0;
    }

    void add(long key, long second, long third) {
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, count * 2);
            seconds = Arrays.copyOf(seconds, count * 2);
            thirds = Arrays.copyOf(thirds, count * 2);
        }
        keys[count] = key;
        seconds[count] = second;
        thirds[count] = third;
        count++;
    }

    int count() {
        return count;
    }

    /// {@return the number of distinct keys, once the rows are sorted}
    int keyCount() {
        int distinct = 0;
        for (int row = 0; row < count; row++) {
            distinct += row == 0 || keys[row] != keys[row - 1] ? 1 : 0;
        }
        return distinct;
    }

    long key(int row) {
        return keys[row];
    }

    long second(int row) {
        return seconds[row];
    }

    long third(int row) {
        return thirds[row];
    }

    /// Sorts the rows by the bits of the key that the table stores: a radix sort.
    void sort() {
        if (spareKeys.length < keys.length) {
            spareKeys = new long[keys.length];
            spareSeconds = new long[keys.length];
            spareThirds = new long[keys.length];
        }
        for (int shift = 64 - Hashes.STORED_BITS; shift < 64; shift += DIGIT_BITS) {
            sortByDigit(shift);
        }
        for (int row = 1; row < count; row++) {
            sortWithinKey(row);
        }
    }

    private void sortByDigit(int shift) {
        int[] starts = new int[DIGITS + 1];
        for (int row = 0; row < count; row++) {
            starts[(int) (keys[row] >>> shift & DIGITS - 1) + 1]++;
        }
        for (int digit = 0; digit < DIGITS; digit++) {
            starts[digit + 1] += starts[digit];
        }
        long[] sortedKeys = spareKeys;
        long[] sortedSeconds = spareSeconds;
        long[] sortedThirds = spareThirds;
        for (int row = 0; row < count; row++) {
            int to = starts[(int) (keys[row] >>> shift & DIGITS - 1)]++;
            sortedKeys[to] = keys[row];
            sortedSeconds[to] = seconds[row];
            sortedThirds[to] = thirds[row];
        }
        spareKeys = keys;
        spareSeconds = seconds;
        spareThirds = thirds;
        keys = sortedKeys;
        seconds = sortedSeconds;
        thirds = sortedThirds;
    }

    /// Moves a row to its place among those with the same key, which are nearly sorted.
    private void sortWithinKey(int from) {
        int row = from;
        while (row > 0
                && PostingTable.storedKey(keys[row - 1]) == PostingTable.storedKey(keys[row])
                && seconds[row - 1] > seconds[row]) {
            swapWithPrevious(keys, row);
            swapWithPrevious(seconds, row);
            swapWithPrevious(thirds, row);
            row--;
        }
    }

    private static void swapWithPrevious(long[] column, int row) {
        long held = column[row];
        column[row] = column[row - 1];
        column[row - 1] = held;
    }
}
