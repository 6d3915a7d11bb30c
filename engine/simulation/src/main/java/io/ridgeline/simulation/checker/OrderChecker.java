package io.ridgeline.simulation.checker;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Checks commit times and closed times against the chosen logs (promise 9).
public final class OrderChecker {
    private record EventKey(String partitionKey, UUID id) {
        static EventKey of(Transaction transaction) {
            return new EventKey(transaction.partitionKey(), transaction.firstEvent().id());
        }
    }

    /// The times of one chosen log.
    private static final class Log {
        final List<Entry> transactions = new ArrayList<>();

        /// The highest time that was closed in this history.
        long closed;

        /// The index of the configuration that began a restore; 0 if there is none.
        long restoreIndex;

        long endIndex = Long.MAX_VALUE;

        @Nullable Entry lastUpTo(long index) {
            for (Entry entry : transactions.reversed()) {
                if (entry.index() <= index) {
                    return entry;
                }
            }
            return null;
        }

        /// {@return the last time up to an index; 0 if there is none}
        long lastTime(long index) {
            Entry last = lastUpTo(index);
            return last == null ? 0 : last.transaction().lastTime();
        }
    }

    private final Map<PartitionId, Log> logs = new TreeMap<>();
    private final Map<Long, Entry> byOrdinal = new HashMap<>();

    /// The time that each transaction must exceed, by the least demanding of its requests.
    private final Map<EventKey, Long> causes = new HashMap<>();

    /// The commit record of each part of a transaction over several keys.
    private final Map<EventKey, EventKey> decisions = new HashMap<>();

    private final Map<EventKey, Long> times = new HashMap<>();
    private Lineage lineage = Lineage.NONE;
    private int breaks;

    private Log log(PartitionId partition) {
        return logs.computeIfAbsent(partition, _ -> new Log());
    }

    void onPlanned(Lineage longer) {
        lineage = longer;
    }

    /// {@return the number of recoveries and restores} Ordered readers must begin anew after each.
    public int breaks() {
        return breaks;
    }

    /// {@return the index at which the restore of a partition began; 0 if there was none}
    public long restoreIndex(PartitionId partition) {
        return log(partition).restoreIndex;
    }

    /// {@return the number of chosen events of a partition, without the trims after its end}
    public long visibleEnd(PartitionId partition) {
        Log log = log(partition);
        Entry last = log.lastUpTo(log.endIndex);
        return last == null ? 0 : last.transaction().lastSequence() + 1;
    }

    /// A client that has seen a time sends a transaction.
    public void onRequest(Transaction transaction, long after) {
        causes.merge(EventKey.of(transaction), after, Math::min);
    }

    /// A client sends a transaction over several keys, whose parts must follow its commit record.
    public void onRequest(MultiKeyTransaction transaction) {
        for (MultiKeyTransaction.Part part : transaction.parts()) {
            if (!part.equals(transaction.deciding())) {
                decisions.put(
                        EventKey.of(part.events()), EventKey.of(transaction.deciding().events()));
            }
        }
    }

    void onChosen(Entry entry) {
        Log log = log(entry.partition());
        if (entry.hasEvents()) {
            checkAbove(entry, log.lastTime(Long.MAX_VALUE), log.closed);
            for (PartitionId ancestor : lineage.ancestorsOf(entry.partition())) {
                Log before = log(ancestor);
                // Only trims, which readers do not see, follow the end.
                checkAbove(entry, before.lastTime(before.endIndex), before.closed);
            }
            if (entry.transaction().commitTime() != 0) {
                checkUnique(entry);
                checkCauses(entry);
            }
            log.transactions.add(entry);
        } else if (entry.kind() == EntryKind.CONFIGURATION) {
            Configuration configuration = Configuration.decode(entry.payload());
            if (configuration.endEntry() != null) {
                log.endIndex = Math.min(log.endIndex, entry.index());
            }
            if (configuration.origin() != null && log.restoreIndex == 0) {
                // The empty partition may have closed the times of the backup.
                log.restoreIndex = entry.index();
                log.closed = 0;
                breaks++;
            }
        }
    }

    private static void checkAbove(Entry entry, long lastTime, long closed) {
        requireAbove(entry, lastTime, "commit times ascend");
        requireAbove(entry, closed, "closed times stay closed");
    }

    private void checkUnique(Entry entry) {
        Transaction transaction = entry.transaction();
        for (int place = 0; place < transaction.eventCount(); place++) {
            Entry other = byOrdinal.put(Ordinals.ofEvent(transaction.commitTime(), place), entry);
            if (other != null) {
                throw new Violation(
                        "ordinals are unique", describe(entry) + ", " + describe(other));
            }
        }
    }

    private void checkCauses(Entry entry) {
        EventKey key = EventKey.of(entry.transaction());
        requireAbove(entry, causes.getOrDefault(key, 0L), "a cause precedes its effect");
        requireAbove(
                entry,
                times.getOrDefault(decisions.get(key), 0L),
                "parts follow their commit record");
        times.put(key, entry.transaction().lastTime());
    }

    /// A coordinator announces a closed time of the chosen history, whose position is chosen.
    void onClosed(ClosedTime closed) {
        Log log = log(closed.partition());
        if (closed.position().index() < log.restoreIndex || closed.time() <= log.closed) {
            return;
        }
        log.closed = closed.time();
        for (Entry entry : log.transactions.reversed()) {
            if (entry.index() <= closed.position().index()) {
                break;
            }
            requireAbove(entry, closed.time(), "closed times stay closed");
        }
        logs.forEach((partition, other) -> {
            if (!other.transactions.isEmpty()
                    && lineage.ancestorsOf(partition).contains(closed.partition())) {
                requireAbove(
                        other.transactions.getFirst(), closed.time(), "closed times stay closed");
            }
        });
    }

    /// A recovery gives up the entries after an index, and all closed times of its partition.
    void giveUpAfter(PartitionId partition, long index) {
        Log log = log(partition);
        log.transactions.removeIf(entry -> entry.index() > index);
        log.closed = 0;
        log.endIndex = log.endIndex > index ? Long.MAX_VALUE : log.endIndex;
        byOrdinal
                .values()
                .removeIf(entry -> entry.partition().equals(partition) && entry.index() > index);
        breaks++;
    }

    /// @param time 0 for none
    private static void requireAbove(Entry entry, long time, String promise) {
        if (time != 0 && entry.transaction().commitTime() <= time) {
            throw new Violation(promise, describe(entry) + ", expected more than " + time);
        }
    }

    private static String describe(Entry entry) {
        return "%s of partition %s has the time %d"
                .formatted(entry.position(), entry.partition(), entry.transaction().commitTime());
    }
}
