package io.ridgeline.engine.log;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.Search;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Looks up stream versions, event ids and trims in a log, and then in the logs that had the
/// partition key before it (E7). Unconfirmed entries are included.
///
/// The results are right only while the ancestry [is complete][#isComplete].
public final class Ancestry {
    private record Ancestor(ReplicaLog log, SlotSet slots) {}

    private final ReplicaLog log;
    private final ReplicaContext context;
    private final List<ReplicaLog> ownLog;

    /// The newest first.
    private final List<Ancestor> ancestors = new ArrayList<>();

    private boolean hasAllLogs = true;

    Ancestry(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
        this.ownLog = List.of(log);
    }

    /// Finds the logs of the ancestors again, after replicas were opened, stopped or removed.
    ///
    /// @param logs returns null for a partition without a running replica on this node
    public void link(Lineage lineage, Function<PartitionId, @Nullable ReplicaLog> logs) {
        ancestors.clear();
        hasAllLogs = true;
        for (PartitionId partition : lineage.ancestorsOf(log.partition()).reversed()) {
            ReplicaLog found = logs.apply(partition);
            if (found == null) {
                hasAllLogs = false;
            } else {
                ancestors.add(new Ancestor(found, lineage.slotsOf(partition)));
            }
        }
    }

    /// {@return whether this node can read all ancestors up to their end} (E8)
    public boolean isComplete() {
        for (int i = 0; i < ancestors.size(); i++) {
            ReplicaLog ancestor = ancestors.get(i).log;
            if (ancestor.confirmedEnd() == null
                    || !(ancestor.repair().isWhole() || ancestor.replicas().isSole())) {
                return false;
            }
        }
        return hasAllLogs;
    }

    /// {@return the logs that can have events of a key, the newest first}
    public List<ReplicaLog> logsOf(String key) {
        if (ancestors.isEmpty()) {
            return ownLog;
        }
        int slot = Slots.slotOf(key);
        List<ReplicaLog> logs = new ArrayList<>(ancestors.size() + 1);
        logs.add(log);
        for (Ancestor ancestor : ancestors) {
            if (ancestor.slots.contains(slot)) {
                logs.add(ancestor.log);
            }
        }
        return logs;
    }

    /// Announces the lookups for a transaction.
    public void prefetch(Transaction transaction) {
        for (ReplicaLog each : logsOf(transaction.partitionKey())) {
            each.storage().prefetch(transaction);
        }
    }

    /// {@return the logs that can have events of a key after a position, the oldest first; empty if
    /// none of them is that of the position}
    ///
    /// @param after null for all events
    public List<ReplicaLog> logsAfter(String key, @Nullable PartitionPosition after) {
        List<ReplicaLog> logs = logsOf(key).reversed();
        int first = 0;
        while (after != null
                && first < logs.size()
                && !logs.get(first).partition().equals(after.partition())) {
            first++;
        }
        return logs.subList(first, logs.size());
    }

    /// Announces the searches for a condition.
    public void prefetch(String key, QueryCondition condition) {
        forEachSearch(key, condition, (each, search) -> each.storage().prefetch(search));
    }

    /// Passes each log that a condition covers to an action, with the search in that log.
    void forEachSearch(
            String key, QueryCondition condition, BiConsumer<ReplicaLog, Search> action) {
        Search search = condition.search(key);
        for (ReplicaLog each : logsAfter(key, condition.after())) {
            action.accept(each, search);
            search = search.after(-1);
        }
    }

    /// {@return the version of a stream's last event; −1 if it has none}
    public long lastVersion(StreamKey stream) {
        for (ReplicaLog each : logsOf(stream.partitionKey())) {
            long version = each.storage().lastVersion(stream);
            if (version >= 0) {
                return version;
            }
        }
        return -1;
    }

    /// {@return the version at which a transaction continues one of its streams} Each log counts
    /// its trims by itself, because an ancestor gets further ones.
    public long nextVersion(Transaction transaction, int place) {
        StreamKey stream = transaction.streams().get(place);
        return 1 + (transaction.isTrim() ? log.storage().lastVersion(stream) : lastVersion(stream));
    }

    /// {@return the lowest version of a stream that has not been trimmed}
    public long firstVersion(StreamKey stream) {
        for (ReplicaLog each : logsOf(stream.partitionKey())) {
            long version = each.firstVersion(stream, each.lastIndex());
            if (version > 0) {
                return version;
            }
        }
        return 0;
    }

    /// {@return whether a stream has a tombstone} Only a stream with trims costs a read.
    public boolean isDeleted(StreamKey stream) {
        ReplicaLog trimmed = newestWithTrimsOf(stream);
        return trimmed != null && trimmed.firstVersion(stream, trimmed.lastIndex()) == Trim.DELETED;
    }

    /// {@return whether a trim has deleted a version} Only a stream with trims costs a read.
    public boolean isTrimmed(StreamKey stream, long version) {
        return newestWithTrimsOf(stream) != null && firstVersion(stream) > version;
    }

    private @Nullable ReplicaLog newestWithTrimsOf(StreamKey stream) {
        for (ReplicaLog each : logsOf(stream.partitionKey())) {
            if (each.reader().mayHaveTrims()
                    && each.storage().lastVersion(Trim.streamOf(stream)) >= 0) {
                return each;
            }
        }
        return null;
    }

    /// {@return the number of a stream's skipped events} In an ancestor, only confirmed skips
    /// count, since no answer of this log waits for them.
    public long skippedEvents(StreamKey stream) {
        long count = log.memberships().latest().skipped().countIn(stream);
        // An ancestor without the key has no events of the stream.
        for (int i = 0; i < ancestors.size(); i++) {
            count += ancestors.get(i).log.memberships().skipped().countIn(stream);
        }
        return count;
    }

    /// {@return false if [#find] would find none of a transaction's events}
    boolean mayContainAny(Transaction transaction) {
        for (ReplicaLog each : logsOf(transaction.partitionKey())) {
            if (each.storage().mayContainAny(transaction)) {
                return true;
            }
        }
        return false;
    }

    /// {@return the event with an id under a partition key}
    public Optional<EventLocation> find(String key, UUID id) {
        for (ReplicaLog each : logsOf(key)) {
            Optional<EventLocation> found = each.erasures().find(key, id);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /// {@return the answer to a retry of an entry that was found}
    public AppendResult.Appended duplicateOf(Entry entry) {
        return AppendResult.Appended.of(
                entry.partition(), historyOf(entry), entry.transaction(), true);
    }

    int historyOf(Entry entry) {
        for (Ancestor ancestor : ancestors) {
            if (ancestor.log.partition().equals(entry.partition())) {
                return ancestor.log.promises().history();
            }
        }
        return log.promises().history();
    }

    /// {@return the index of this log with which an entry that was found is confirmed}
    public long confirmedWith(Entry entry) {
        return entry.partition().equals(log.partition()) ? entry.index() : 0;
    }

    /// {@return the history of the last recovery that an ancestor had before its end; 0 if none had
    /// one} A log of a lower history continues an end that this recovery has given up (E13).
    public int lowestValidHistory() {
        int history = 0;
        for (Ancestor ancestor : ancestors) {
            EndEntry end = ancestor.log.endEntry();
            for (Fork fork : ancestor.log.memberships().forks()) {
                if (end == null || fork.newHistory() <= end.history()) {
                    history = Math.max(history, fork.newHistory());
                }
            }
        }
        return history;
    }

    /// Searches all these logs for damage, after a lookup has failed.
    public void searchForDamage() {
        log.repair().search();
        ancestors.forEach(ancestor -> ancestor.log.repair().search());
    }

    /// {@return whether this is the log of a child that a recovery of an ancestor has given up}
    /// (E13)
    public boolean isGivenUp() {
        return log.promises().history() < lowestValidHistory();
    }

    /// {@return whether this is the empty log of a child}
    public boolean isEmptyChild() {
        return log.lastIndex() == 0 && !context.lineage().parentsOf(log.partition()).isEmpty();
    }
}
