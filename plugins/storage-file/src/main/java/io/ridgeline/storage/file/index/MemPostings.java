package io.ridgeline.storage.file.index;

import java.util.Arrays;
import java.util.function.LongPredicate;

/// The posting lists of a [MemTable] for one [PostingKind] that has versions: by key, the entries
/// in the order of their versions. Not thread-safe.
final class MemPostings {
    private static final int CAPACITY_MIN = 64;

    /// The number of the newest posting of each key, plus one.
    private final LongMultimap newestPostings = new LongMultimap();

    private long[] keys = new long[CAPACITY_MIN];
    private long[] versions = new long[CAPACITY_MIN];
    private long[] entryRefs = new long[CAPACITY_MIN];

    /// The previous posting of the same key, or −1.
    private int[] previous = new int[CAPACITY_MIN];

    /// A much older posting of the same key, or −1. With these, a lookup in a long list takes
    /// logarithmic time, which matters because writers wait for the lock meanwhile. (Myers, "An
    /// applicative random-access stack", 1983.)
    private int[] jumps = new int[CAPACITY_MIN];

    /// The number of older postings of the same key.
    private int[] depths = new int[CAPACITY_MIN];

    private int count;

    /// Whether two streams have the same key, so that the versions under a key are not in order.
    private boolean hasCollision;

    int count() {
        return count;
    }

    /// Removes all postings, and keeps the capacity.
    void clear() {
        newestPostings.clear();
        count = 0;
        hasCollision = false;
    }

    /// Adds a posting. Those of a key are added in the order of their versions.
    void add(long key, long version, long entryRef) {
        if (count == keys.length) {
            grow(count * 2);
        }
        keys[count] = key;
        versions[count] = version;
        entryRefs[count] = entryRef;
        int slot = newestPostings.first(key);
        if (slot < 0) {
            previous[count] = -1;
            newestPostings.add(key, count + 1);
        } else {
            previous[count] = (int) newestPostings.value(slot) - 1;
            newestPostings.set(slot, count + 1);
        }
        link(count);
        count++;
    }

    /// Removes the postings of the entries that fail a test. Relinks only the postings after the
    /// first removed one, which is cheap because a truncation removes recent entries.
    void retain(LongPredicate isKept) {
        int end = count;
        int first = 0;
        while (first < end && isKept.test(entryRefs[first])) {
            first++;
        }
        while (count > first) {
            unlink(--count);
        }
        for (int i = first; i < end; i++) {
            if (isKept.test(entryRefs[i])) {
                add(keys[i], versions[i], entryRefs[i]);
            }
        }
    }

    /// @param posting the newest one of its key
    private void unlink(int posting) {
        int slot = newestPostings.first(keys[posting]);
        if (previous[posting] < 0) {
            newestPostings.remove(slot);
        } else {
            newestPostings.set(slot, previous[posting] + 1);
        }
    }

    private void grow(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
        versions = Arrays.copyOf(versions, capacity);
        entryRefs = Arrays.copyOf(entryRefs, capacity);
        previous = Arrays.copyOf(previous, capacity);
        jumps = Arrays.copyOf(jumps, capacity);
        depths = Arrays.copyOf(depths, capacity);
    }

    private void link(int posting) {
        int older = previous[posting];
        int jump = older < 0 ? -1 : jumps[older];
        int farther = jump < 0 ? -1 : jumps[jump];
        boolean isEven = depth(older) - depth(jump) == depth(jump) - depth(farther);
        jumps[posting] = isEven ? farther : older;
        depths[posting] = depth(older) + 1;
        hasCollision |=
                older >= 0
                        && (versions[older] >= versions[posting]
                                || EntryRef.logId(entryRefs[older])
                                        != EntryRef.logId(entryRefs[posting]));
    }

    private int depth(int posting) {
        return posting < 0 ? -1 : depths[posting];
    }

    private int newestPosting(long key) {
        int slot = newestPostings.first(key);
        return slot < 0 ? -1 : (int) newestPostings.value(slot) - 1;
    }

    /// {@return the newest posting of a key up to a version; −1 if there is none}
    private int newestUpTo(int newest, long version) {
        int i = newest;
        while (i >= 0 && versions[i] > version) {
            int jump = jumps[i];
            i = !hasCollision && jump >= 0 && versions[jump] > version ? jump : previous[i];
        }
        return i;
    }

    /// {@return the posting of the same key with the given depth, or the newest one if that is not
    /// as deep}
    private int atDepth(int newest, int depth) {
        int i = newest;
        while (depth(i) > depth) {
            i = depth(jumps[i]) >= depth ? jumps[i] : previous[i];
        }
        return i;
    }

    /// Finds the last postings of a key up to a version, newest first.
    ///
    /// @param max the number after which to stop, but not between equal versions
    void postingsUpTo(long key, int logId, long version, int max, Postings found) {
        int start = found.count();
        int i = newestUpTo(newestPosting(key), version);
        for (; i >= 0; i = previous[i]) {
            if (versions[i] > version || EntryRef.logId(entryRefs[i]) != logId) {
                continue;
            }
            int foundCount = found.count() - start;
            if (foundCount >= max && versions[i] != found.version(found.count() - 1)) {
                return;
            }
            found.add(versions[i], EntryRef.index(entryRefs[i]));
        }
    }

    /// Finds the first postings of a key after a version, newest first.
    ///
    /// @param max the number to keep, and all postings with the same version as the last of them
    void postingsAfter(long key, int logId, long version, int max, Postings found) {
        int start = found.count();
        int newest = newestPosting(key);
        int i = hasCollision ? newest : atDepth(newest, depth(newestUpTo(newest, version)) + max);
        for (; i >= 0 && versions[i] > version; i = previous[i]) {
            if (EntryRef.logId(entryRefs[i]) == logId) {
                found.add(versions[i], EntryRef.index(entryRefs[i]));
                if (found.count() - start >= 4 * max) {
                    found.keepLast(start, max);
                }
            }
        }
        found.keepLast(start, max);
    }

    /// Visits all postings, in the order in which they were added.
    void forEach(Visitor visitor) {
        for (int i = 0; i < count; i++) {
            visitor.visit(keys[i], versions[i], entryRefs[i]);
        }
    }

    /// Takes a posting, whose entry is an [EntryRef].
    @FunctionalInterface
    interface Visitor {
        void visit(long key, long version, long entryRef);
    }
}
