package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.support.FilterTerm;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.SelectionPlan;
import io.ridgeline.spi.storage.support.Term;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Searches the index of one log by content: for event ids, streams, queries, filters and the names
/// of streams. Most results are candidates, since hashes are compared: the caller checks the
/// entries. Any thread may call it.
///
/// For filters, the entries in memory are searched one by one. Their number is limited, and appends
/// therefore maintain no search structure for them. Names are sorted on demand, see [TailNames].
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
    private final Hashes hashes;
    private final int logId;
    private final long salt;

    LogSearches(
            PartitionIndex index, BucketIndex bucket, Object lock, LogTail tail, Hashes hashes) {
        this.index = index;
        this.bucket = bucket;
        this.lock = lock;
        this.tail = tail;
        this.logId = index.logId();
        this.hashes = hashes;
        this.salt = hashes.logSalt(logId);
    }

    /// {@return the entries that may contain an event}
    ///
    /// @param partitionKey the partition key of the event; null for any
    public Postings findEvent(@Nullable String partitionKey, UUID id) {
        return bucket.findId(
                keyOf(partitionKey, id), id.getMostSignificantBits(), logId, partitionKey == null);
    }

    private long keyOf(@Nullable String partitionKey, UUID id) {
        return Hashes.id(
                salt,
                partitionKey == null ? 0 : hashes.text(partitionKey),
                id.getMostSignificantBits(),
                id.getLeastSignificantBits());
    }

    private long keyOf(StreamKey stream) {
        return hashes.stream(salt, hashes.text(stream.partitionKey()), stream);
    }

    /// {@return false if the Bloom filters of all runs exclude an event}
    public boolean mayBeInRuns(String partitionKey, UUID id) {
        long key = keyOf(partitionKey, id);
        return testRuns(runs -> runs.mayHaveId(key, id.getMostSignificantBits(), logId));
    }

    /// {@return false if the Bloom filters of all runs exclude a stream}
    public boolean mayBeInRuns(StreamKey stream) {
        long key = keyOf(stream);
        return testRuns(runs -> runs.mayHaveStream(key));
    }

    private boolean testRuns(Predicate<SortedRunSet> test) {
        try (SortedRunSet runs = bucket.acquireRuns()) {
            return test.test(runs);
        } catch (DamagedIndexException _) {
            // The lookup itself reports the damage.
            return true;
        }
    }

    /// {@return whether the log may have one of a transaction's events}
    public boolean mayContainAny(Transaction transaction) {
        return bucket.mayContainAny(transaction, logId, salt);
    }

    /// {@return the entries that may contain events of a stream: forward, those that begin after a
    /// version, and backward, those that begin at or before it}
    ///
    /// @param max the number after which to stop, but not between equal versions
    public Postings findStream(StreamKey stream, long version, Direction direction, int max) {
        boolean ascending = direction == Direction.FORWARD;
        return bucket.find(PostingKind.STREAMS, keyOf(stream), logId, version, ascending, max);
    }

    /// {@return the last posting of a stream, or of another one with the same hash; none only if
    /// the stream has no events}
    public Postings findStreamEnd(StreamKey stream) {
        return bucket.findLast(keyOf(stream), logId);
    }

    /// {@return the plan for the next page of a search, by log index; null if its range has no
    /// events}
    public @Nullable SearchPlan plan(Search search, long lastIndex) {
        long last = Math.min(lastIndex, index.indexEnd() - 1);
        long after = search.afterSequence();
        long first = after < 0 ? 1 : index.indexOfSequence(after + 1);
        if (first > last || (after >= 0 && index.nextSequenceAfter(first) - 1 <= after)) {
            return null;
        }
        SearchPlan small = plan(search, first, last, SearchPlan.FEW_POSTINGS);
        return small.isComplete()
                ? small
                : plan(search, first, last, SearchPlan.postingsMax(Term.of(search.query()).size()));
    }

    private SearchPlan plan(Search search, long first, long last, int max) {
        String key = search.partitionKey();
        long keyHash = hashes.text(key);
        long seed = Hashes.termSeed(salt, keyHash);
        long @Nullable [] head = null;
        Map<Term, long[]> postings = new HashMap<>();
        for (Query.Item item : search.query().items()) {
            for (Term term : Term.of(new Query(List.of(item)))) {
                if (postings.containsKey(term)) {
                    continue;
                }
                Postings found = bucket.findTerm(term.hash(seed), logId, first, max);
                if (!(term instanceof Term.Tagged)) {
                    if (head == null) {
                        long stream = hashes.stream(salt, keyHash, new StreamKey(key, key));
                        head =
                                bucket.findStreamHead(stream, logId, first)
                                        .indexesBetween(first, last);
                    }
                    found.addIndexes(Arrays.copyOf(head, Math.min(head.length, max)));
                } else if (found.count() == 0) {
                    // The item cannot match, as in most conditions.
                    break;
                }
                postings.put(term, found.indexesBetween(first, last));
            }
        }
        return new SearchPlan(search.query(), postings, max);
    }

    /// {@return the last entry up to an index that may be of kind [EntryKind#LOCKS]; −1 if there is
    /// none}
    public long lastLocks(long lastIndex) {
        Postings found =
                bucket.find(PostingKind.TERMS, Hashes.locks(salt), logId, lastIndex, false, 1);
        return found.count() == 0 ? -1 : found.index(0);
    }

    /// {@return the first entry in a range that may be a trim; −1 if there is none}
    public long nextTrim(long firstIndex, long lastIndex) {
        long[] found =
                bucket.findTerm(Hashes.trims(salt), logId, firstIndex, 1)
                        .indexesBetween(firstIndex, lastIndex);
        return found.length == 0 ? -1 : found[0];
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
        TailNames inMemory;
        byte[] @Nullable [] newest;
        SortedRunSet runs;
        synchronized (lock) {
            inMemory = tail.names(logId);
            newest = tail.newStreamsFrom(inMemory.indexEnd());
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
        inMemory.addTo(search);
        search.addTail(newest, inMemory.indexEnd());
        return search.result();
    }
}
