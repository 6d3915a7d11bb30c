package io.ridgeline.simulation.checker;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The obvious and slow meaning of queries and trims in the chosen log.
public final class QueryModel {
    private final ChosenEvents chosen;

    /// An event that matches a query.
    ///
    /// @param index the index of its entry
    public record Match(long index, long sequence, StreamKey stream, long version) {}

    /// @param chosen the events of a partition
    public QueryModel(ChosenEvents chosen) {
        this.chosen = chosen;
    }

    /// {@return the matches of a search in the log up to an index, without those that are trimmed
    /// there}
    public List<Match> matches(Search search, long lastIndex) {
        List<Match> found = new ArrayList<>();
        for (Entry entry : chosen.transactions()) {
            Transaction transaction = entry.transaction();
            if (entry.index() > lastIndex
                    || !transaction.partitionKey().equals(search.partitionKey())) {
                continue;
            }
            if (transaction.isTrim()) {
                Trim trim = Trim.of(transaction);
                long last = chosen.lastVersion(trim.stream(), entry.index());
                found.removeIf(match ->
                        match.stream.equals(trim.stream())
                                && match.version <= trim.lastVersion()
                                && last - match.version >= trim.keepLast());
                continue;
            }
            Events event = transaction.events();
            while (event.next()) {
                if (event.sequence() > search.afterSequence()
                        && matches(
                                search.query(),
                                event,
                                chosen.erasures().isErased(event.sequence(), lastIndex))) {
                    found.add(
                            new Match(
                                    entry.index(),
                                    event.sequence(),
                                    transaction.streams().get(event.streamPlace()),
                                    event.version()));
                }
            }
        }
        return found;
    }

    /// An erased event keeps its type, but has no tags.
    private static boolean matches(Query query, Events event, boolean isErased) {
        return isErased
                ? query.items().stream()
                        .anyMatch(item ->
                                item.tags().isEmpty() && new Query(List.of(item)).matches(event))
                : query.matches(event);
    }

    /// {@return whether a stream has a tombstone in the log up to an index}
    boolean isDeleted(StreamKey stream, long lastIndex) {
        return trimsOf(stream, lastIndex)
                .anyMatch(entry -> Trim.of(entry.transaction()).isTombstone());
    }

    /// {@return whether a condition holds in the log up to an index}
    boolean holds(StreamCondition condition, long lastIndex) {
        if (condition.expect() instanceof Expectation.NotTrimmed(long version)) {
            return !isTrimmed(condition.stream(), version, lastIndex);
        }
        if (condition.expect() instanceof Expectation.SkippedAtMost(long count)) {
            return chosen.skipped(lastIndex).countIn(condition.stream()) <= count;
        }
        long last = chosen.lastVersion(condition.stream(), lastIndex);
        boolean isEmpty =
                condition.expect().ignoresTrimmed()
                        && isTrimmed(condition.stream(), last, lastIndex);
        return condition.expect().holdsFor(isEmpty ? -1 : last);
    }

    private boolean isTrimmed(StreamKey stream, long version, long lastIndex) {
        return trimsOf(stream, lastIndex)
                .anyMatch(entry -> {
                    Trim trim = Trim.of(entry.transaction());
                    return version <= trim.lastVersion()
                            && chosen.lastVersion(stream, entry.index()) - version
                                    >= Math.max(0, trim.keepLast());
                });
    }

    private Stream<Entry> trimsOf(StreamKey stream, long lastIndex) {
        return chosen.transactions().stream()
                .filter(entry ->
                        entry.index() <= lastIndex
                                && entry.transaction().isTrim()
                                && Trim.of(entry.transaction()).stream().equals(stream));
    }

    /// Checks the condition of an operation that is about to be chosen as an entry.
    void requireHolds(Operation operation, QueryCondition condition, Entry entry) {
        List<Match> matches =
                matches(condition.search(operation.partitionKey()), entry.index() - 1);
        if (!matches.isEmpty()) {
            throw new Violation(
                    "conditions hold",
                    "%s is chosen at %s, but %s matches %s"
                            .formatted(operation, entry.position(), matches.getFirst(), condition));
        }
    }

    /// {@return whether an event was the first match of a condition at some index in a range}
    boolean wasFirstMatch(Operation operation, long sequence, long fromIndex, long toIndex) {
        for (long index = toIndex; index >= fromIndex; index--) {
            for (AppendCondition condition : operation.conditions()) {
                if (condition instanceof QueryCondition query
                        && matches(query.search(operation.partitionKey()), index).stream()
                                .limit(1)
                                .anyMatch(match -> match.sequence == sequence)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Checks the result of a read. It may lack events that were trimmed later, since they may be
    /// purged.
    ///
    /// @param lastIndex the watermark of the read
    /// @param position the end of the range that the read claims to have searched
    public void checkRead(Search search, long lastIndex, long position, List<Long> sequences) {
        List<Match> remaining = matches(search, Long.MAX_VALUE);
        List<Long> expected =
                matches(search, lastIndex).stream()
                        .filter(match ->
                                match.sequence <= position
                                        && (sequences.contains(match.sequence)
                                                || remaining.contains(match)))
                        .map(Match::sequence)
                        .toList();
        if (!sequences.equals(expected) || position >= chosen.sequenceEnd(lastIndex)) {
            throw new Violation(
                    "queries return their matches",
                    "%s up to sequence %d returned %s, expected %s"
                            .formatted(search, position, sequences, expected));
        }
    }
}
