package io.ridgeline.engine.log;

import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.AppendResult.EventIdConflict;
import io.ridgeline.engine.request.AppendResult.EventIdConflict.Reason;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Recognises repeated transactions by their event ids (C13, M11).
///
/// A transaction is a repeat if the log has all its events, in the same order and with the same
/// content. They need not have been appended in one transaction.
public final class IdCheck {
    /// The number of events up to which two nested loops are faster than a set.
    private static final int LOOPS_MAX = 12;

    private final PartitionId partition;
    private final Ancestry logs;

    /// @param log the log in which ids are looked up, with its ancestors
    public IdCheck(ReplicaLog log) {
        this.partition = log.partition();
        this.logs = log.ancestry();
    }

    /// The result of a check.
    public sealed interface Outcome {
        /// The log has none of the events.
        record New() implements Outcome {}

        /// The log has all of the events.
        ///
        /// @param lastIndex the index of the entry with the last of them
        record Repeat(Appended result, long lastIndex) implements Outcome {}

        /// An id is taken.
        record Conflict(EventIdConflict result) implements Outcome {}
    }

    private static final Outcome.New NEW = new Outcome.New();

    /// {@return whether a transaction is new, a repeat, or in conflict with events in the log}
    public Outcome check(Transaction transaction) {
        if (!logs.mayContainAny(transaction)) {
            return newUnlessRepeated(transaction);
        }
        String key = transaction.partitionKey();
        Events events = transaction.events();
        @Nullable EventLocation first = null;
        @Nullable UUID missing = null;
        while (events.next()) {
            UUID id = events.id();
            @Nullable EventLocation found = find(key, id);
            if (found == null) {
                missing = missing == null ? id : missing;
            } else if (first == null) {
                first = found;
                if (missing == null && isWhole(found, transaction)) {
                    return new Outcome.Repeat(
                            logs.duplicateOf(found.entry()), logs.confirmedWith(found.entry()));
                }
            }
        }
        if (first == null) {
            return newUnlessRepeated(transaction);
        }
        if (missing != null) {
            return conflict(missing, Reason.MIXED);
        }
        return compare(transaction, first.entry());
    }

    private Outcome newUnlessRepeated(Transaction transaction) {
        @Nullable UUID twice = repeated(transaction);
        return twice == null ? NEW : conflict(twice, Reason.REPEATED_IN_TRANSACTION);
    }

    private @Nullable EventLocation find(String key, UUID id) {
        return logs.find(key, id).orElse(null);
    }

    private boolean isWhole(EventLocation location, Transaction transaction) {
        Transaction stored = location.entry().transaction();
        if (stored.isTrim() && transaction.isTrim()) {
            // Only the stored one has a result.
            return Trim.of(stored).equals(Trim.of(transaction));
        }
        return location.place() == 0 && stored.sameContent(transaction);
    }

    /// Compares a transaction with the events that have its ids.
    private Outcome compare(Transaction transaction, Entry first) {
        String key = transaction.partitionKey();
        Map<StreamKey, StreamVersions> streams = new LinkedHashMap<>();
        Events mine = transaction.events();
        @Nullable Events theirs = null;
        Entry entry = first;
        long firstSequence = -1;
        long sequence = -1;
        long lastTime = 0;
        while (mine.next()) {
            @Nullable EventLocation found = find(key, mine.id());
            if (found == null) {
                return conflict(mine.id(), Reason.MIXED);
            }
            if (!found.entry().partition().equals(first.partition())) {
                return conflict(mine.id(), Reason.OTHER_ORDER);
            }
            if (theirs == null || found.entry().index() != entry.index()) {
                theirs = found.entry().transaction().events();
                entry = found.entry();
            }
            long expected = found.entry().transaction().firstSequence() + found.place();
            if (sequence >= 0 && expected != sequence + 1) {
                return conflict(mine.id(), Reason.OTHER_ORDER);
            }
            while (theirs.place() < found.place() && theirs.next()) {
                // Moves to the event. Places only rise within an entry, as checked above.
            }
            if (!TimerStreams.isRepeat(mine, theirs)) {
                return conflict(mine.id(), Reason.OTHER_CONTENT);
            }
            sequence = expected;
            long commitTime = entry.transaction().commitTime();
            lastTime = commitTime == 0 ? 0 : Ordinals.ofEvent(commitTime, found.place());
            firstSequence = firstSequence < 0 ? sequence : firstSequence;
            long version = theirs.version();
            streams.merge(
                    new StreamKey(key, mine.stream()),
                    new StreamVersions(new StreamKey(key, mine.stream()), version, version),
                    (a, b) -> new StreamVersions(a.stream(), a.firstVersion(), b.lastVersion()));
        }
        return new Outcome.Repeat(
                new Appended(
                        entry.partition(),
                        logs.historyOf(entry),
                        firstSequence,
                        sequence,
                        List.copyOf(streams.values()),
                        true,
                        lastTime),
                logs.confirmedWith(entry));
    }

    private Outcome conflict(UUID id, Reason reason) {
        return new Outcome.Conflict(new EventIdConflict(partition, id, reason));
    }

    /// {@return whether each id is higher than the one before it, as those of most clients are}
    private static boolean isAscending(Transaction transaction) {
        Events events = transaction.events();
        long last = Long.MIN_VALUE;
        while (events.next()) {
            if (events.idHigh() <= last) {
                return false;
            }
            last = events.idHigh();
        }
        return true;
    }

    /// {@return an id that a transaction has twice; null if there is none}
    static @Nullable UUID repeated(Transaction transaction) {
        int count = transaction.eventCount();
        if (count == 1 || isAscending(transaction)) {
            return null;
        }
        if (count > LOOPS_MAX) {
            Set<UUID> seen = new HashSet<>(2 * count);
            Events events = transaction.events();
            while (events.next()) {
                UUID id = events.id();
                if (!seen.add(id)) {
                    return id;
                }
            }
            return null;
        }
        long[] ids = new long[2 * count];
        Events events = transaction.events();
        for (int i = 0; events.next(); i++) {
            long high = events.idHigh();
            long low = events.idLow();
            for (int j = 0; j < i; j++) {
                if (ids[2 * j] == high && ids[2 * j + 1] == low) {
                    return new UUID(high, low);
                }
            }
            ids[2 * i] = high;
            ids[2 * i + 1] = low;
        }
        return null;
    }
}
