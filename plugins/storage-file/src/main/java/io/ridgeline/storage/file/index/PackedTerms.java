package io.ridgeline.storage.file.index;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/// The terms of an entry that has many. Each one takes 8 bytes, about as much as a tag in the
/// entry, while [MemPostings] would need ten times that. Immutable.
final class PackedTerms {
    /// The number of terms from which on they are packed.
    static final int COUNT_MIN = 256;

    final long entryRef;
    private final long[] keys;

    /// @param keys in ascending order as signed numbers
    PackedTerms(long entryRef, long[] keys) {
        this.entryRef = entryRef;
        this.keys = keys;
    }

    int count() {
        return keys.length;
    }

    boolean contains(long key) {
        return Arrays.binarySearch(keys, key) >= 0;
    }

    /// Merges the terms of several entries into a table that is being written.
    static final class Merger {
        private final PriorityQueue<Cursor> cursors =
                new PriorityQueue<>((a, b) -> BlockReader.compare(a.key, a.index, b.key, b.index));

        Merger(List<PackedTerms> entries) {
            entries.forEach(terms -> advance(new Cursor(terms)));
        }

        /// Writes the rows that precede a given one.
        void writeBefore(long key, long index, PostingTable.Writer out) throws IOException {
            while (!cursors.isEmpty()) {
                Cursor lowest = cursors.element();
                if (BlockReader.compare(
                                lowest.key, lowest.index, PostingTable.storedKey(key), index)
                        >= 0) {
                    return;
                }
                out.add(lowest.key, lowest.index, lowest.index);
                advance(cursors.remove());
            }
        }

        void writeRest(PostingTable.Writer out) throws IOException {
            writeBefore(-1, Long.MAX_VALUE, out);
        }

        private void advance(Cursor cursor) {
            if (cursor.next()) {
                cursors.add(cursor);
            }
        }
    }

    /// Visits keys in unsigned order, in which the negative ones come last.
    private static final class Cursor {
        private final long[] keys;
        private final int start;
        private int visited;
        final long index;
        long key;

        Cursor(PackedTerms terms) {
            keys = terms.keys;
            index = EntryRef.index(terms.entryRef);
            int zero = Arrays.binarySearch(keys, 0);
            start = zero < 0 ? -zero - 1 : zero;
        }

        boolean next() {
            if (visited == keys.length) {
                return false;
            }
            key = PostingTable.storedKey(keys[(start + visited++) % keys.length]);
            return true;
        }
    }
}
