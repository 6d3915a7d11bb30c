package io.ridgeline.storage.file;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StreamEntries;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.index.PartitionIndex;
import io.ridgeline.storage.file.index.Postings;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Reads the streams of one log: finds their postings, then the locations of those entries, then
/// the entries. Any thread may call it.
final class StreamReader {
    /// The number of postings that are looked up at a time.
    private static final int POSTINGS_MAX = 512;

    /// The same for queries that will probably need a single entry.
    private static final int FEW_POSTINGS_FORWARD = 16;

    private static final int FEW_POSTINGS_BACKWARD = 8;
    private static final int FEW_BYTES = 4096;

    /// The number of streams from which the versions of an entry are worth keeping.
    private static final int WIDE_STREAMS = 32;

    /// The versions in the last entry with many streams. Otherwise, asking for the end of each of
    /// them would decode the entry each time. It has no content, so no erasure concerns it.
    private record WideEntry(
            long index,
            long location,
            List<StreamKey> streams,
            List<Long> firstVersions,
            List<Long> nextVersions) {}

    /// Weak, since a node has thousands of logs.
    private volatile WeakReference<WideEntry> wide = new WeakReference<>(null);

    private final PartitionIndex index;
    private final Function<EntryLocations, List<Entry>> reader;

    /// @param reader returns the entries before the first damaged one, and throws if that is the
    ///   first
    StreamReader(PartitionIndex index, Function<EntryLocations, List<Entry>> reader) {
        this.index = index;
        this.reader = reader;
    }

    StreamEntries readForward(StreamKey stream, long version, long lastIndex, int bytesMax) {
        Page page = new Page(stream, lastIndex, bytesMax);
        long after = Math.max(version, 0) - 1;
        if (version > 0 && knownEnd(stream, version, lastIndex) != version) {
            // The version may be in the middle of the entry that begins before it.
            for (Entry before : readBackward(stream, version, lastIndex, 1)) {
                long end = nextVersion(before, stream);
                if (end > version) {
                    page.add(before);
                    after = end - 1;
                }
            }
        }
        int max = bytesMax < FEW_BYTES ? FEW_POSTINGS_FORWARD : POSTINGS_MAX;
        while (page.hasRoom()) {
            Postings postings = index.searches().findStream(stream, after, Direction.FORWARD, max);
            if (!page.addAll(postings)) {
                break;
            }
            if (postings.count() < max || postings.index(postings.count() - 1) > lastIndex) {
                return new StreamEntries(page.entries, true);
            }
            after = postings.version(postings.count() - 1);
        }
        return new StreamEntries(page.entries, false);
    }

    List<Entry> readBackward(StreamKey stream, long version, long lastIndex, int bytesMax) {
        Page page = new Page(stream, lastIndex, bytesMax);
        long upTo = version;
        int max = bytesMax < FEW_BYTES ? FEW_POSTINGS_BACKWARD : POSTINGS_MAX;
        while (upTo >= 0 && page.hasRoom()) {
            Postings postings = index.searches().findStream(stream, upTo, Direction.BACKWARD, max);
            if (!page.addAll(postings) || postings.count() < max) {
                break;
            }
            upTo = postings.version(postings.count() - 1) - 1;
        }
        return page.entries;
    }

    /// {@return the last version of a stream; −1 if it has no events}
    long lastVersion(StreamKey stream) {
        Postings end = index.searches().findStreamEnd(stream);
        if (end.count() == 0) {
            return -1;
        }
        long known = knownEnd(stream, Long.MAX_VALUE, Long.MAX_VALUE);
        if (known >= 0) {
            return known - 1;
        }
        Page page = new Page(stream, Long.MAX_VALUE, 1);
        page.addAll(end);
        // If the posting is of another stream with the same hash, the end can be in any run.
        List<Entry> last =
                page.beginsAt(end.version(0))
                        ? page.entries
                        : readBackward(stream, Long.MAX_VALUE, Long.MAX_VALUE, 1);
        return last.isEmpty() ? -1L : nextVersion(last.getFirst(), stream) - 1;
    }

    /// {@return the version after the last entry of a stream that begins up to a version; −1 unless
    /// that is the wide entry}
    private long knownEnd(StreamKey stream, long version, long lastIndex) {
        WideEntry known = wide.get();
        int place = known == null ? -1 : known.streams.indexOf(stream);
        if (known == null || place < 0) {
            return -1;
        }
        Postings last = index.searches().findStream(stream, version, Direction.BACKWARD, 1);
        if (last.count() == 0
                || last.index(0) != known.index
                || last.version(0) != known.firstVersions.get(place)) {
            return -1;
        }
        // After a truncation, another entry has the same index.
        EntryLocations found = new EntryLocations(1);
        int _ = index.findPosted(last, 0, lastIndex, found);
        return found.count() > 0 && found.location(0) == known.location
                ? known.nextVersions.get(place)
                : -1;
    }

    private void noteIfWide(Entry entry, long location) {
        Transaction transaction = entry.transaction();
        int count = transaction.streams().size();
        if (count >= WIDE_STREAMS) {
            wide =
                    new WeakReference<>(
                            new WideEntry(
                                    entry.index(),
                                    location,
                                    transaction.streams(),
                                    IntStream.range(0, count)
                                            .mapToObj(transaction::firstVersion)
                                            .toList(),
                                    IntStream.range(0, count)
                                            .mapToObj(transaction::nextVersion)
                                            .toList()));
        }
    }

    private static int placeOf(StreamKey stream, Entry entry) {
        return entry.hasEvents() ? entry.transaction().streams().indexOf(stream) : -1;
    }

    /// {@return the version after an entry's events of a stream}
    private static long nextVersion(Entry entry, StreamKey stream) {
        Transaction transaction = entry.transaction();
        int place = placeOf(stream, entry);
        return transaction.nextVersion(place);
    }

    /// The result of a query so far.
    private final class Page {
        private final StreamKey stream;
        private final long lastIndex;
        private final int bytesMax;
        private final List<Entry> entries = new ArrayList<>();
        private long bytes;

        Page(StreamKey stream, long lastIndex, int bytesMax) {
            this.stream = stream;
            this.lastIndex = lastIndex;
            this.bytesMax = bytesMax;
        }

        boolean hasRoom() {
            return entries.isEmpty() || bytes < bytesMax;
        }

        /// {@return whether the first entry continues the stream at a version}
        boolean beginsAt(long version) {
            return !entries.isEmpty()
                    && entries.getFirst()
                                    .transaction()
                                    .firstVersion(placeOf(stream, entries.getFirst()))
                            == version;
        }

        void add(Entry entry) {
            entries.add(entry);
            bytes += entry.lengthBytes();
        }

        /// Adds the entries of postings, and omits those of other streams with the same hash.
        ///
        /// @return false if the page ends before the last of them, because it is full or an entry
        ///   is damaged
        boolean addAll(Postings postings) {
            int next = 0;
            while (next < postings.count()) {
                if (!hasRoom()) {
                    return false;
                }
                EntryLocations locations = new EntryLocations((int) Math.max(1, bytesMax - bytes));
                next = index.findPosted(postings, next, lastIndex, locations);
                List<Entry> read;
                try {
                    read = reader.apply(locations);
                } catch (StorageException e) {
                    if (entries.isEmpty() || e.kind() != StorageException.Kind.DAMAGED) {
                        throw e;
                    }
                    return false;
                }
                for (Entry entry : read) {
                    if (placeOf(stream, entry) >= 0) {
                        add(entry);
                    }
                }
                if (bytesMax == 1 && !read.isEmpty() && read.getFirst().hasEvents()) {
                    noteIfWide(read.getFirst(), locations.location(0));
                }
                if (read.size() < locations.count()) {
                    if (entries.isEmpty()) {
                        throw new StorageException(
                                StorageException.Kind.DAMAGED,
                                "an entry of " + stream + " is damaged");
                    }
                    return false;
                }
            }
            return true;
        }
    }
}
