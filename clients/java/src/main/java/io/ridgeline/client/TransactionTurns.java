package io.ridgeline.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Holds the turns of a transaction's aggregates, so that the commands of one client do not
/// conflict with each other. A body names its aggregates in any order, so waiting for them as they
/// come could deadlock. An attempt that misses a turn is run again with all turns, taken in the
/// order of their names. For one thread.
final class TransactionTurns implements AutoCloseable {
    private static final Comparator<Turn> ORDER =
            Comparator.comparing((Turn turn) -> turn.source.stream())
                    .thenComparing(turn -> turn.source.partitionKey())
                    .thenComparingInt(turn -> System.identityHashCode(turn.locks));

    private record Turn(TurnLocks<Source> locks, Source.OneStream source) {}

    private final Duration patience;
    private final Set<Turn> wanted = new LinkedHashSet<>();
    private final List<TurnLocks<Source>.Ticket> tickets = new ArrayList<>();
    private boolean hasMissed;

    /// @param patience the time after which it goes on without the turn of a line that is stuck
    TransactionTurns(Duration patience) {
        this.patience = patience;
    }

    void take(TurnLocks<Source> locks, Source.OneStream source) {
        Turn turn = new Turn(locks, source);
        if (wanted.add(turn)) {
            boolean isFirst = tickets.isEmpty();
            TurnLocks<Source>.Ticket ticket = join(turn);
            if (isFirst) {
                ticket.await(patience);
            } else {
                hasMissed |= !ticket.tryTake();
            }
        }
    }

    /// {@return whether another command had the turn of an aggregate in this attempt}
    boolean hasMissed() {
        return hasMissed;
    }

    /// Waits for the turns of all aggregates that the attempts have loaded so far.
    void takeAll() {
        close();
        hasMissed = false;
        wanted.stream().sorted(ORDER).forEachOrdered(turn -> join(turn).await(patience));
    }

    private TurnLocks<Source>.Ticket join(Turn turn) {
        TurnLocks<Source>.Ticket ticket = turn.locks.join(List.of(turn.source));
        tickets.add(ticket);
        return ticket;
    }

    @Override
    public void close() {
        tickets.forEach(TurnLocks.Ticket::close);
        tickets.clear();
    }
}
