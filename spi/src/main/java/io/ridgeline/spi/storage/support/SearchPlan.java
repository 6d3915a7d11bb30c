package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Selects the entries to read for one page of a search, from the beginnings of posting lists (D5).
/// For each item it walks the rarest clause, and skips postings that another clause rules out.
///
/// A posting is a *position*: either a log index or a sequence, as the storage prefers. Immutable.
public final class SearchPlan {
    /// The number of examined events at which a page ends.
    public static final int EXAMINED_MAX = 1_000;

    /// The number of postings per term that usually suffices for a whole search.
    public static final int FEW_POSTINGS = 32;

    private static final int POSTINGS_PER_QUERY = 4_096;

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final long[] NONE = {};

    /// The postings that were walked, and whether each one may match.
    private final NavigableMap<Long, Boolean> walked = new TreeMap<>();

    private final boolean isComplete;

    /// Sorted postings, of which none is missing up to the position `knownThrough`.
    private static final class Clause {
        final long[] positions;
        final long knownThrough;

        Clause(List<long[]> lists, int postingsMax) {
            long limit = UNLIMITED;
            for (long[] list : lists) {
                if (list.length >= postingsMax) {
                    limit = Math.min(limit, list[postingsMax - 1]);
                }
            }
            knownThrough = limit;
            positions =
                    lists.size() == 1
                            ? lists.getFirst()
                            : lists.stream().flatMapToLong(Arrays::stream).sorted().toArray();
        }

        boolean mayContain(long position) {
            return position > knownThrough || Arrays.binarySearch(positions, position) >= 0;
        }

        boolean isRarerThan(Clause other) {
            long limit = Math.min(knownThrough, other.knownThrough);
            int order = Integer.compare(countThrough(limit), other.countThrough(limit));
            return order == 0 ? knownThrough > other.knownThrough : order < 0;
        }

        int countThrough(long position) {
            int found = Arrays.binarySearch(positions, position);
            return found < 0 ? -found - 1 : found + 1;
        }
    }

    /// {@return the number of postings to fetch for each term of a query}
    public static int postingsMax(int terms) {
        return Math.clamp(POSTINGS_PER_QUERY / terms, FEW_POSTINGS, EXAMINED_MAX);
    }

    /// Plans a page.
    ///
    /// @param postings for each term of the query, its first postings in the range to search, in
    ///   ascending order; terms of items that cannot match may be left out
    /// @param postingsMax the length up to which the lists have no gaps; a shorter one is complete
    public SearchPlan(Query query, Map<Term, long[]> postings, int postingsMax) {
        long last = UNLIMITED;
        for (Query.Item item : query.items()) {
            List<Clause> clauses = new ArrayList<>();
            for (List<Term> terms : Term.clauses(item)) {
                clauses.add(
                        new Clause(
                                terms.stream()
                                        .map(term -> postings.getOrDefault(term, NONE))
                                        .toList(),
                                postingsMax));
            }
            last = walk(clauses, last);
        }
        walked.tailMap(last, false).clear();
        isComplete = last == UNLIMITED;
        if (!isComplete) {
            // Its entry tells the sequence at which the page ends.
            walked.put(last, true);
        }
    }

    /// {@return the position up to which the item was searched, at most `limit`}
    private long walk(List<Clause> clauses, long limit) {
        Clause rarest = clauses.getFirst();
        for (Clause clause : clauses) {
            rarest = clause.isRarerThan(rarest) ? clause : rarest;
        }
        long last = Math.min(limit, rarest.knownThrough);
        for (long position : rarest.positions) {
            if (position > last) {
                break;
            }
            boolean mayMatch = true;
            for (Clause clause : clauses) {
                mayMatch = mayMatch && clause.mayContain(position);
            }
            walked.merge(position, mayMatch, Boolean::logicalOr);
            if (walked.size() > EXAMINED_MAX) {
                walked.pollLastEntry();
                last = Math.min(last, walked.lastKey());
            }
        }
        return last;
    }

    /// {@return whether the candidates cover the whole range}
    public boolean isComplete() {
        return isComplete;
    }

    /// {@return the positions of the entries to read, in ascending order}
    public long[] candidates() {
        return walked.entrySet().stream()
                .filter(Map.Entry::getValue)
                .mapToLong(Map.Entry::getKey)
                .toArray();
    }

    /// {@return the page, which is the last one if it reaches the end of the range}
    ///
    /// @param entries the transactions at the first candidates; at least one if there are any
    /// @param lastPosition gives the last position in an entry
    public Search.Page page(List<Entry> entries, ToLongFunction<Entry> lastPosition) {
        int taken = 0;
        int examined = 0;
        long takenThrough = -1;
        long lastSequence = -1;
        for (Map.Entry<Long, Boolean> posting : walked.entrySet()) {
            if (posting.getKey() <= takenThrough) {
                continue;
            }
            if (examined >= EXAMINED_MAX || (posting.getValue() && taken == entries.size())) {
                return new Search.Page(entries.subList(0, taken), lastSequence, examined, false);
            }
            if (posting.getValue()) {
                Entry entry = entries.get(taken++);
                examined += entry.eventCount();
                takenThrough = lastPosition.applyAsLong(entry);
                lastSequence = entry.transaction().lastSequence();
            } else {
                examined++;
            }
        }
        return new Search.Page(entries, lastSequence, examined, isComplete);
    }
}
