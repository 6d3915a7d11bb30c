package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.support.FilterTerm;
import io.ridgeline.spi.storage.support.SelectionPlan;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Searches the index of one log over all of its partition keys: for the entries that match a
/// filter, and for the names of streams. Any thread may call it.
///
/// The entries in memory are searched one by one. Their number is limited, and appends therefore
/// maintain no search structure for them.
public final class LogSearches {
    /// The number of entries in memory that are searched while writers wait for the lock.
    private static final int LOCKED_ROWS_MAX = 4_096;

    /// The size of an entry by which the number of candidates for a page is estimated.
    private static final int ENTRY_BYTES = 256;

    private static final long[] NONE = {};

    private final PartitionIndex index;
    private final BucketIndex bucket;
    private final Object lock;
    private final LogTail tail;
    private final int logId;
    private final long salt;

    LogSearches(PartitionIndex index, BucketIndex bucket, Object lock, LogTail tail, long salt) {
        this.index = index;
        this.bucket = bucket;
        this.lock = lock;
        this.tail = tail;
        this.logId = index.logId();
        this.salt = salt;
    }

    /// {@return the indexes of the next entries that may have selected events, in a direction; no
    /// array if the index does not help} Missing entries are included.
    ///
    /// @param sequence the sequence to start at
    /// @param bytesMax the size of the entries that the caller will read
    public Optional<long[]> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        long last = Math.min(lastIndex, index.indexEnd() - 1);
        boolean isForward = direction == Direction.FORWARD;
        SelectionPlan plan =
                new SelectionPlan(
                        selection,
                        direction,
                        (term, from, count) ->
                                postings(term.hash(salt), from, last, isForward, count));
        if (!plan.usesIndex()) {
            return Optional.empty();
        } else if (last < 1 || (!isForward && sequence < 0)) {
            return Optional.of(NONE);
        }
        long from =
                isForward
                        ? firstIndexFrom(Math.max(sequence, 0))
                        : Math.min(index.indexOfSequence(sequence), last);
        return Optional.of(plan.candidates(from, bytesMax / ENTRY_BYTES + 1));
    }

    /// {@return the first entry that may have events from a sequence on}
    private long firstIndexFrom(long sequence) {
        long found = index.indexOfSequence(sequence);
        long first = index.nextSequenceAfter(found) <= sequence ? found + 1 : found;
        long missing = index.firstMissingAfter(sequence - 1);
        return missing < 0 ? first : Math.min(first, missing);
    }

    /// {@return the next postings of a key between 1 and `last`; none only at the end}
    private long[] postings(long key, long from, long last, boolean isForward, int countMax) {
        int step = isForward ? 1 : -1;
        long next = from;
        while (next >= 1 && next <= last) {
            long firstInMemory;
            synchronized (lock) {
                firstInMemory = tail.firstIndex();
                if (next >= tail.indexEnd()) {
                    // The entries were truncated meanwhile.
                    if (isForward) {
                        return NONE;
                    }
                    next = tail.indexEnd() - 1;
                    continue;
                } else if (next >= firstInMemory) {
                    long end = isForward ? Math.min(last + 1, tail.indexEnd()) : firstInMemory - 1;
                    int rows = (int) Math.min(Math.abs(end - next), LOCKED_ROWS_MAX);
                    long[] found = inMemory(key, next, step, rows, countMax);
                    if (found.length > 0) {
                        return found;
                    }
                    next += (long) step * rows;
                    continue;
                }
            }
            long[] found =
                    isForward
                            ? inRuns(key, next, Math.min(last, firstInMemory - 1), true, countMax)
                            : inRuns(key, 1, next, false, countMax);
            if (found.length > 0) {
                return found;
            }
            next = isForward ? firstInMemory : 0;
        }
        return NONE;
    }

    private long[] inMemory(long key, long from, int step, int rows, int countMax) {
        long[] found = new long[countMax];
        int count = 0;
        for (int row = 0; row < rows && count < countMax; row++) {
            long each = from + (long) step * row;
            if (tail.mayHaveFilterKey(each, key)) {
                found[count++] = each;
            }
        }
        return Arrays.copyOf(found, count);
    }

    /// {@return postings from the first run, in a direction, that has some in a range}
    private long[] inRuns(long key, long first, long last, boolean isForward, int countMax) {
        try (SortedRunSet runs = bucket.acquireRuns()) {
            for (SortedRun run : isForward ? runs.runs() : runs.runs().reversed()) {
                EntryTable.@Nullable Range range = run.entries.range(logId);
                if (range == null || range.lastIndex() < first || range.firstIndex() > last) {
                    continue;
                }
                // Postings outside of the range belong to another log with the same hash.
                long low = Math.max(first, range.firstIndex());
                long high = Math.min(last, range.lastIndex());
                Postings postings = new Postings();
                PostingTable table = run.postings(PostingKind.FILTERS);
                if (isForward) {
                    table.postingsAfter(key, low - 1, countMax, postings);
                } else {
                    table.postingsUpTo(key, high, countMax, postings);
                }
                long[] found = postings.indexesBetween(low, high);
                if (found.length > 0) {
                    return isForward ? found : reversed(found);
                }
            }
        }
        return NONE;
    }

    private static long[] reversed(long[] values) {
        long[] reversed = new long[values.length];
        Arrays.setAll(reversed, i -> values[values.length - 1 - i]);
        return reversed;
    }

    /// {@return the first streams with a prefix that begin in the log, after a given one}
    public List<StreamKey> streams(String prefix, StreamKey after, long lastIndex, int countMax) {
        byte[] @Nullable [] inMemory;
        long firstInMemory;
        SortedRunSet runs;
        synchronized (lock) {
            inMemory = tail.newStreams();
            firstInMemory = tail.firstIndex();
            runs = bucket.acquireRuns();
        }
        NameSearch search = new NameSearch(logId, prefix, after, lastIndex, countMax);
        try (runs) {
            Optional<Long> category =
                    FilterTerm.Category.covering(prefix).map(term -> term.hash(salt));
            for (SortedRun run : runs.runs()) {
                // The Bloom filter is cheaper than a search of the names.
                PostingTable filters = run.postings(PostingKind.FILTERS);
                if (run.entries.range(logId) != null
                        && category.map(filters::mayContain).orElse(true)) {
                    search.add(run.names);
                }
            }
        }
        search.addTail(inMemory, firstInMemory);
        return search.result();
    }
}
