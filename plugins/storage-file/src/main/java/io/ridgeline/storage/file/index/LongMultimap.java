package io.ridgeline.storage.file.index;

import java.util.Arrays;
import java.util.function.LongPredicate;

/// A hash table from keys to values other than 0. A key may have several values. Not thread-safe.
final class LongMultimap {
    private static final int CAPACITY_MIN = 64;

    private long[] keys = new long[CAPACITY_MIN];
    private long[] values = new long[CAPACITY_MIN];
    private int size;

    int size() {
        return size;
    }

    /// Removes all values, and keeps the capacity.
    void clear() {
        Arrays.fill(values, 0);
        size = 0;
    }

    /// {@return the first slot of a key; −1 if there is none}
    int first(long key) {
        return find(slotOf(key), key);
    }

    /// {@return the next slot of the same key; −1 if there is none}
    int next(int slot, long key) {
        return find(slot + 1 & keys.length - 1, key);
    }

    /// Keys are hashes, so their upper half serves as well as any other bits, and keys that share
    /// it are found together.
    private int slotOf(long key) {
        return (int) (key >>> 32) & keys.length - 1;
    }

    private int find(int start, long key) {
        int slot = start;
        while (values[slot] != 0) {
            if (keys[slot] == key) {
                return slot;
            }
            slot = slot + 1 & keys.length - 1;
        }
        return -1;
    }

    /// Visits all keys with the same upper half.
    void forEachWithUpperHalf(long key, Visitor visitor) {
        for (int slot = slotOf(key); values[slot] != 0; slot = slot + 1 & keys.length - 1) {
            if (keys[slot] >>> 32 == key >>> 32) {
                visitor.visit(keys[slot], values[slot]);
            }
        }
    }

    long value(int slot) {
        return values[slot];
    }

    void set(int slot, long value) {
        values[slot] = value;
    }

    void add(long key, long value) {
        if (size >= keys.length / 2) {
            grow();
        }
        insert(key, value);
    }

    private void insert(long key, long value) {
        int slot = slotOf(key);
        while (values[slot] != 0) {
            slot = slot + 1 & keys.length - 1;
        }
        keys[slot] = key;
        values[slot] = value;
        size++;
    }

    /// Removes the value in a slot. Other values may move to other slots.
    void remove(int slot) {
        int mask = keys.length - 1;
        int gap = slot;
        for (int i = gap + 1 & mask; values[i] != 0; i = i + 1 & mask) {
            // A lookup stops at a gap, so a value must fill it if its lookup passes there.
            if ((i - slotOf(keys[i]) & mask) >= (i - gap & mask)) {
                keys[gap] = keys[i];
                values[gap] = values[i];
                gap = i;
            }
        }
        values[gap] = 0;
        size--;
    }

    /// Removes the values that fail a test.
    void retain(LongPredicate isKept) {
        for (int slot = 0; slot < keys.length; slot++) {
            while (values[slot] != 0 && !isKept.test(values[slot])) {
                remove(slot);
            }
        }
    }

    private void grow() {
        long[] oldKeys = keys;
        long[] oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = new long[oldKeys.length * 2];
        size = 0;
        for (int slot = 0; slot < oldKeys.length; slot++) {
            if (oldValues[slot] != 0) {
                insert(oldKeys[slot], oldValues[slot]);
            }
        }
    }

    /// Visits all keys, in no particular order.
    void forEach(Visitor visitor) {
        for (int slot = 0; slot < keys.length; slot++) {
            if (values[slot] != 0) {
                visitor.visit(keys[slot], values[slot]);
            }
        }
    }

    /// Takes a key and one of its values.
    @FunctionalInterface
    interface Visitor {
        void visit(long key, long value);
    }
}
