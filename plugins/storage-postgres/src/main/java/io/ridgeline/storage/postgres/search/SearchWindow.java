package io.ridgeline.storage.postgres.search;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The newest transactions of a log, for searches without a round trip: those of `RecentEntries`,
/// and some before them. A transaction is hashed when a search first needs it. Thread-safe.
public final class SearchWindow {
    /// The number of lookups of a hash that count as one examined event.
    private static final int LOOKUPS_PER_EVENT = 1_024;

    /// The number of transactions from which on a [TermFilter] is worth its memory.
    private static final int FILTERED_ROWS_MIN = 256;

    private static final class Row {
        final Entry entry;
        long @Nullable [] hashes;

        Row(Entry entry) {
            this.entry = entry;
        }

        long[] hashes() {
            if (hashes == null) {
                hashes = Term.hashes(entry.transaction(), 0, false);
            }
            return hashes;
        }

        boolean has(long hash) {
            return Arrays.binarySearch(hashes(), hash) >= 0;
        }
    }

    /// The end of the part of the log that is in the table `event`.
    public record Stored(long lastIndex, long sequenceEnd) {}

    /// By the sequence of their last event.
    private final NavigableMap<Long, Row> rows = new TreeMap<>();

    /// All events from this sequence on are here.
    private long firstSequence;

    /// All events before this sequence are in the table `event`.
    private long storedEnd;

    private long storedIndex;

    /// The size of the transactions that are in both places.
    private long cachedBytes;

    /// Has the terms of the events before `filteredEnd`; null while searches are short.
    private @Nullable TermFilter filter;

    private long filteredEnd;

    /// Begins again at a sequence.
    public synchronized void reset(long lastIndex, long sequence) {
        storedIndex = lastIndex;
        rows.clear();
        filter = null;
        firstSequence = sequence;
        storedEnd = sequence;
        cachedBytes = 0;
    }

    public synchronized void add(Entry entry) {
        if (entry.hasEvents()) {
            rows.put(entry.transaction().lastSequence(), new Row(entry));
        }
    }

    /// Removes the events from a sequence on.
    public synchronized void truncate(long nextSequence) {
        rows.tailMap(nextSequence, true).clear();
        filter = null;
    }

    /// Notes that the events up to an index are in the table `event`.
    ///
    /// @return whether a trim is among the new ones
    public synchronized boolean setStored(long lastIndex) {
        storedIndex = lastIndex;
        boolean hasTrim = false;
        for (Row row : rows.tailMap(storedEnd, true).values()) {
            if (row.entry.index() > lastIndex) {
                break;
            }
            storedEnd += row.entry.eventCount();
            cachedBytes += row.entry.lengthBytes();
            hasTrim |= row.entry.kind() == EntryKind.TRIM;
        }
        return hasTrim;
    }

    public synchronized Stored stored() {
        return new Stored(storedIndex, storedEnd);
    }

    public synchronized long cachedBytes() {
        return cachedBytes;
    }

    /// Removes the oldest of the transactions that are in the table, until they have a size.
    public synchronized void evict(long bytesMax) {
        while (cachedBytes > bytesMax) {
            Entry oldest = rows.pollFirstEntry().getValue().entry;
            firstSequence += oldest.eventCount();
            cachedBytes -= oldest.lengthBytes();
        }
        if (rows.size() < FILTERED_ROWS_MIN) {
            filter = null;
        }
    }

    public synchronized boolean covers(Search search) {
        return search.afterSequence() >= firstSequence - 1;
    }

    /// {@return the next page of a search; null if it begins before the window}
    public synchronized Search.@Nullable Page search(Search search, long lastIndex, int bytesMax) {
        if (!covers(search)) {
            return null;
        }
        List<long[][]> items = search.query().items().stream().map(SearchWindow::hashes).toList();
        if (isRuledOut(search, items)) {
            return Search.Page.END;
        }
        int terms = items.stream().flatMap(Arrays::stream).mapToInt(clause -> clause.length).sum();
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        int events = 0;
        int lookups = 0;
        for (Row row : rows.tailMap(search.afterSequence(), false).values()) {
            if (row.entry.index() > lastIndex) {
                break;
            }
            Transaction transaction = row.entry.transaction();
            int examined = events + lookups / LOOKUPS_PER_EVENT;
            if (examined >= SearchPlan.EXAMINED_MAX || (bytes > 0 && bytes >= bytesMax)) {
                return new Search.Page(found, transaction.firstSequence() - 1, examined, false);
            }
            if (transaction.partitionKey().equals(search.partitionKey())) {
                lookups += terms;
                if (mayMatch(items, row::has)) {
                    found.add(row.entry);
                    bytes += row.entry.lengthBytes();
                    events += transaction.eventCount();
                }
            }
        }
        return new Search.Page(found, -1, events + lookups / LOOKUPS_PER_EVENT, true);
    }

    /// Spares most long searches without a match, such as checks for uniqueness, the walk.
    private boolean isRuledOut(Search search, List<long[][]> items) {
        if (rows.size() < FILTERED_ROWS_MIN
                || rows.lastKey() - search.afterSequence() < FILTERED_ROWS_MIN) {
            return false;
        }
        if (filter == null) {
            filter = new TermFilter();
            filteredEnd = 0;
        }
        TermFilter current = filter;
        rows.tailMap(filteredEnd, true)
                .forEach((sequence, row) -> {
                    for (long hash : row.hashes()) {
                        current.add(row.entry.transaction().partitionKey(), hash, sequence);
                    }
                });
        filteredEnd = rows.lastKey() + 1;
        return !mayMatch(
                items,
                hash ->
                        current.mayContainAfter(
                                search.partitionKey(), hash, search.afterSequence()));
    }

    private static boolean mayMatch(List<long[][]> items, LongPredicate hasTerm) {
        for (long[][] item : items) {
            if (hasAllClauses(item, hasTerm)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasAllClauses(long[][] clauses, LongPredicate hasTerm) {
        for (long[] clause : clauses) {
            boolean hasAny = false;
            for (long hash : clause) {
                hasAny = hasAny || hasTerm.test(hash);
            }
            if (!hasAny) {
                return false;
            }
        }
        return true;
    }

    private static long[][] hashes(Query.Item item) {
        return Term.clauses(item).stream()
                .map(clause -> clause.stream().mapToLong(term -> term.hash(0)).toArray())
                .toArray(long[][]::new);
    }
}
