package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Selection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the candidates for a [Selection] in the posting lists of [FilterTerm]s. Lists are
/// intersected by a leapfrog join (Veldhuizen, 2014), so the rarest one determines the work.
///
/// A posting is a *position*: either a log index or a sequence, as the storage prefers. A plan is
/// used once, by one thread.
public final class SelectionPlan {
    /// The number of steps after which a search ends with the position that it has reached.
    private static final int STEPS_MAX = 1_000;

    /// Looking up more terms than this could take longer than a scan.
    private static final int TERMS_MAX = 512;

    private static final int FETCHED_MIN = 16;
    private static final int FETCHED_MAX = 256;
    private static final long END = Long.MAX_VALUE;

    /// The posting lists of a log, in the range and the direction of a search.
    @FunctionalInterface
    public interface PostingLists {
        /// {@return the next postings of a term, in the direction of the search and without gaps;
        /// none only at the end of the range}
        ///
        /// @param from the position to start at, inclusive
        /// @param count the number of postings that the plan expects to use, as a hint
        long[] fetch(FilterTerm term, long from, int count);
    }

    /// A condition on positions. These are negated in a backward search, so they always rise.
    private interface Clause {
        /// {@return a posting from a position on, before which nothing matches; the position itself
        /// only if it matches, and [#END] if nothing does}
        long seek(long position);
    }

    private final PostingLists lists;
    private final int sign;
    private final Map<FilterTerm, Clause> terms = new HashMap<>();
    private final List<Clause> required = new ArrayList<>();

    /// Plans a search. Nothing is fetched yet.
    public SelectionPlan(Selection selection, Direction direction, PostingLists lists) {
        this.lists = lists;
        this.sign = direction == Direction.FORWARD ? 1 : -1;
        List<Query.Item> items = selection.query().items();
        if (items.stream().noneMatch(item -> item.types().isEmpty() && item.tags().isEmpty())) {
            required.add(anyOf(items.stream().map(this::clause).toList()));
        }
        List<Optional<FilterTerm.Category>> categories =
                selection.streamPrefixes().stream().map(FilterTerm.Category::covering).toList();
        if (!categories.isEmpty() && categories.stream().allMatch(Optional::isPresent)) {
            required.add(anyOf(categories.stream().map(each -> term(each.orElseThrow())).toList()));
        }
    }

    /// {@return whether posting lists narrow the search; if not, the storage scans}
    public boolean usesIndex() {
        return !required.isEmpty() && terms.size() <= TERMS_MAX;
    }

    /// {@return the next positions that may match, in the direction of the search; none only at the
    /// end} After a limited amount of work, the last one is a posting that need not match.
    ///
    /// @param from the position to start at, inclusive
    /// @param countMax the maximum number of positions, from 1
    public long[] candidates(long from, int countMax) {
        Clause all = allOf(required);
        long[] found = new long[Math.min(countMax, STEPS_MAX)];
        int count = 0;
        long position = sign * from;
        for (int step = 1; step <= STEPS_MAX && count < found.length; step++) {
            long next = all.seek(position);
            if (next == END) {
                break;
            } else if (next == position || step == STEPS_MAX) {
                found[count++] = sign * next;
                position = next + 1;
            } else {
                position = next;
            }
        }
        return Arrays.copyOf(found, count);
    }

    private Clause clause(Query.Item item) {
        List<Clause> clauses = new ArrayList<>();
        item.tags().forEach(tag -> clauses.add(term(new FilterTerm.Tagged(tag))));
        if (!item.types().isEmpty()) {
            clauses.add(
                    anyOf(
                            item.types().stream()
                                    .map(FilterTerm.Typed::new)
                                    .map(this::term)
                                    .toList()));
        }
        return allOf(clauses);
    }

    private static Clause anyOf(List<Clause> clauses) {
        return position -> {
            long lowest = END;
            for (int i = 0; i < clauses.size() && lowest > position; i++) {
                lowest = Math.min(lowest, clauses.get(i).seek(position));
            }
            return lowest;
        };
    }

    /// Asks all clauses about the same position, since other items may share their terms.
    private static Clause allOf(List<Clause> clauses) {
        return position -> {
            long highest = position;
            for (int i = 0; i < clauses.size() && highest != END; i++) {
                highest = Math.max(highest, clauses.get(i).seek(position));
            }
            return highest;
        };
    }

    private Clause term(FilterTerm term) {
        return terms.computeIfAbsent(term, TermCursor::new);
    }

    /// Walks one posting list.
    private final class TermCursor implements Clause {
        private final FilterTerm term;
        private long[] fetched = {};
        private int next;
        private int count = FETCHED_MIN;
        private boolean isAtEnd;

        TermCursor(FilterTerm term) {
            this.term = term;
        }

        @Override
        public long seek(long position) {
            while (!isAtEnd) {
                int before = next;
                while (next < fetched.length && sign * fetched[next] < position) {
                    next++;
                }
                if (next < fetched.length) {
                    return sign * fetched[next];
                }
                // A list that is being leapt over needs few postings at a time.
                boolean wasWalked = next > 0 && before == next - 1;
                count = wasWalked ? Math.min(4 * count, FETCHED_MAX) : FETCHED_MIN;
                fetched = lists.fetch(term, sign * position, count);
                next = 0;
                isAtEnd = fetched.length == 0;
            }
            return END;
        }
    }
}
