package io.ridgeline.simulation.checker;

import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// All logs that the replicas of a partition ever had, merged into one tree. One path in it is the
/// *chosen* log: the entries that a write quorum has had on disk in their own epoch, whether or not
/// any node has noticed.
///
/// Invariants, checked at every append and sync:
/// - an index and an epoch identify one entry, and one log before it, forever
/// - the chosen entries form one path
/// - the log of each coordinator contains all entries that were chosen in earlier epochs
/// - each epoch has one epoch-start entry
final class LogTree {
    private final PartitionId partition;
    private final List<LogTreeEntry> byIndex = new ArrayList<>();
    private final List<LogTreeEntry> chosen = new ArrayList<>();
    private final TreeMap<Long, LogTreeEntry> epochStarts = new TreeMap<>();
    private final TreeMap<Long, LogTreeEntry> chosenDirectly = new TreeMap<>();
    private final Set<UUID> named = new HashSet<>();
    private final ChosenEvents events;
    private int history;

    /// The epoch of the last recovery. Entries of earlier epochs that it did not keep are given up.
    private long forkEpoch;

    LogTree(PartitionId partition, ChosenEvents events) {
        this.partition = partition;
        this.events = events;
    }

    ChosenEvents events() {
        return events;
    }

    /// {@return the history that the chosen log belongs to}
    int history() {
        return history;
    }

    long chosenIndex() {
        return chosen.size();
    }

    LogTreeEntry chosenAt(long index) {
        return chosen.get((int) index - 1);
    }

    int epochCount() {
        return epochStarts.size();
    }

    /// {@return whether an entry is chosen and this replica is part of the quorum that made it so}
    ///
    /// Other replicas may still follow a coordinator of an earlier epoch, which makes them truncate
    /// their copies.
    boolean isChosenBy(LogPosition position, UUID storageId) {
        if (position.index() == 0 || !isChosen(position)) {
            return false;
        }
        for (long index = position.index(); index <= chosen.size(); index++) {
            LogTreeEntry at = chosenAt(index);
            if (at.holders.contains(storageId) && hasQuorum(at)) {
                return true;
            }
        }
        return false;
    }

    boolean isChosen(LogPosition position) {
        return position.index() == 0
                || (position.index() <= chosen.size()
                        && chosenAt(position.index()).epoch() == position.epoch());
    }

    @Nullable LogTreeEntry find(long index, long epoch) {
        @Nullable LogTreeEntry at = index > byIndex.size() ? null : byIndex.get((int) index - 1);
        while (at != null && at.epoch() != epoch) {
            at = at.sibling;
        }
        return at;
    }

    /// {@return the hash over the log of an epoch's coordinator up to an index; −2 if there is no
    /// such log}
    long prefixHashInEpoch(long epoch, long index) {
        @Nullable LogTreeEntry start = epochStarts.get(epoch);
        if (start == null) {
            return -2;
        }
        @Nullable LogTreeEntry at = index > start.index() ? find(index, epoch) : start;
        while (at != null && at.index() > index) {
            at = at.parent;
        }
        return at == null ? -2 : at.prefixHash;
    }

    /// {@return whether any configuration names a storage id, or none is chosen yet}
    ///
    /// A promise counts only for candidates whose log names the replica (N4).
    boolean mayPromise(UUID storageId) {
        return chosen.isEmpty() || named.contains(storageId);
    }

    /// {@return whether a storage id is that of a copy of a replica that any configuration names}
    boolean isCopy(UUID storageId) {
        return named.stream().anyMatch(id -> RestoredCopy.descends(storageId, id));
    }

    private @Nullable LogTreeEntry findByPrefixHash(long index, long prefixHash) {
        @Nullable LogTreeEntry at =
                index == 0 || index > byIndex.size() ? null : byIndex.get((int) index - 1);
        while (at != null && at.prefixHash != prefixHash) {
            at = at.sibling;
        }
        return at;
    }

    void onAppended(int node, Entry entry, long previousHash, long prefixHash) {
        @Nullable LogTreeEntry known = find(entry.index(), entry.epoch());
        if (known != null) {
            if (known.prefixHash != prefixHash) {
                throw new Violation(
                        "one content per entry",
                        "node %d appends %s with other contents or after another log in partition %s"
                                .formatted(node, entry.position(), partition));
            }
            return;
        }
        @Nullable LogTreeEntry parent = findByPrefixHash(entry.index() - 1, previousHash);
        if (parent == null && entry.index() > 1) {
            throw new Violation(
                    "one content per entry",
                    "node %d appends %s in partition %s after a log that no replica had"
                            .formatted(node, entry.position(), partition));
        }
        @Nullable LogTreeConfiguration before = parent == null ? null : parent.configuration;
        @Nullable LogTreeConfiguration configuration =
                entry.kind() == EntryKind.CONFIGURATION
                        ? LogTreeConfiguration.read(entry, before)
                        : before;
        if (entry.kind() == EntryKind.CONFIGURATION
                && before != null
                && configuration != null
                && !configuration.standsAlone()) {
            requireNoPendingChange(node, entry, before);
        }
        if (entry.kind() == EntryKind.CONFIGURATION && configuration != null) {
            named.addAll(configuration.storageIds());
        }
        int place = (int) entry.index() - 1;
        @Nullable LogTreeEntry sibling = place < byIndex.size() ? byIndex.get(place) : null;
        LogTreeEntry treeEntry =
                new LogTreeEntry(entry, prefixHash, parent, configuration, sibling);
        if (sibling == null) {
            byIndex.add(treeEntry);
        } else {
            byIndex.set(place, treeEntry);
        }
        if (entry.kind() == EntryKind.EPOCH_START) {
            onEpochStart(node, treeEntry);
        }
    }

    /// Configurations change one at a time (C10).
    private void requireNoPendingChange(int node, Entry entry, LogTreeConfiguration before) {
        @Nullable LogTreeEntry start = epochStarts.get(entry.epoch());
        if (start == null || !isChosen(before)) {
            throw new Violation(
                    "one change at a time",
                    "node %d appends %s to partition %s; the last chosen index is %d"
                            .formatted(node, entry, partition, chosen.size()));
        }
    }

    private void onEpochStart(int node, LogTreeEntry start) {
        @Nullable LogTreeEntry other = epochStarts.put(start.epoch(), start);
        if (other != null) {
            throw new Violation(
                    "one coordinator per epoch",
                    "node %d begins epoch %d of partition %s at index %d, but it began at index %d"
                            .formatted(
                                    node, start.epoch(), partition, start.index(), other.index()));
        }
        if (start.configuration != null
                && start.configuration.isFork()
                && !isChosen(start.configuration)) {
            // The fork of copies gives up the entries that they lack once it is chosen.
            return;
        }
        for (LogTreeEntry earlier : chosenDirectly.headMap(start.epoch()).values()) {
            requireContained(start, earlier);
        }
    }

    private void requireContained(LogTreeEntry start, LogTreeEntry earlier) {
        if (!start.contains(earlier)) {
            throw new Violation(
                    "chosen entries survive",
                    "partition %s: the log of epoch %d, which began at index %d, lacks the chosen entry %s"
                            .formatted(
                                    partition,
                                    start.epoch(),
                                    start.index(),
                                    earlier.entry.position()));
        }
    }

    /// {@return the entries after the chosen log, and the replicas that have synced them}
    String describeNext() {
        StringBuilder text = new StringBuilder("chosen up to " + chosen.size());
        @Nullable LogTreeEntry at =
                chosen.size() < byIndex.size() ? byIndex.get(chosen.size()) : null;
        while (at != null) {
            text.append("; ").append(at.entry).append(" on ").append(at.holders);
            text.append(" of ").append(at.configuration);
            at = at.sibling;
        }
        return text.toString();
    }

    /// A replica has synced an entry.
    void onDurable(UUID storageId, LogPosition position, long promisedEpoch) {
        if (promisedEpoch > position.epoch()) {
            // Copied in a later epoch, so it counts only through an entry of that epoch.
            return;
        }
        @Nullable LogTreeEntry treeEntry = find(position.index(), position.epoch());
        if (treeEntry == null || treeEntry.holders.contains(storageId)) {
            return;
        }
        treeEntry.holders.add(storageId);
        if (!treeEntry.chosen && hasQuorum(treeEntry)) {
            long before = chosen.size();
            choose(treeEntry);
            for (long index = before + 1; index <= treeEntry.index(); index++) {
                if (chosenAt(index).entry.kind() == EntryKind.CONFIGURATION) {
                    chooseLaterEntries();
                    return;
                }
            }
        }
    }

    /// Chooses the entries that follow a newly chosen configuration and need only its quorum now.
    private void chooseLaterEntries() {
        for (int place = byIndex.size() - 1; place >= chosen.size(); place--) {
            @Nullable LogTreeEntry at = byIndex.get(place);
            while (at != null) {
                if (!at.chosen && hasQuorum(at)) {
                    choose(at);
                }
                at = at.sibling;
            }
        }
    }

    private boolean hasQuorum(LogTreeEntry treeEntry) {
        @Nullable LogTreeConfiguration now = treeEntry.configuration;
        if (now == null
                || (!treeEntry.chosen && treeEntry.epoch() < forkEpoch)
                || now.countMembers(treeEntry.holders) < now.write()) {
            return false;
        }
        @Nullable LogTreeConfiguration before = now.previous();
        if (before == null || now.standsAlone() || isChosen(now)) {
            return true;
        }
        return before.countMembers(treeEntry.holders) >= before.neededFor(now);
    }

    private boolean isChosen(LogTreeConfiguration configuration) {
        return configuration.index() <= chosen.size()
                && configuration.equals(chosenAt(configuration.index()).configuration);
    }

    private void choose(LogTreeEntry treeEntry) {
        List<LogTreeEntry> path = new ArrayList<>();
        @Nullable LogTreeEntry at = treeEntry;
        while (at != null && !at.chosen) {
            path.add(at);
            at = at.parent;
        }
        long from = at == null ? 0 : at.index();
        @Nullable LogTreeConfiguration configuration = treeEntry.configuration;
        if (configuration != null && configuration.isFork() && configuration.index() > from) {
            giveUpAfter(from, configuration.forks().getLast());
            forkEpoch = configuration.epoch();
        }
        if (from != chosen.size()) {
            throw new Violation(
                    "one chosen log",
                    "partition %s: %s is durable on a quorum, but %s was chosen in its place"
                            .formatted(
                                    partition,
                                    treeEntry.entry.position(),
                                    chosenAt(from + 1).entry.position()));
        }
        for (int i = path.size() - 1; i >= 0; i--) {
            LogTreeEntry next = path.get(i);
            next.chosen = true;
            chosen.add(next);
            events.onChosen(next.entry);
        }
        chosenDirectly.merge(treeEntry.epoch(), treeEntry, (a, b) -> a.index() > b.index() ? a : b);
        Map<Long, LogTreeEntry> later = epochStarts.tailMap(treeEntry.epoch(), false);
        for (LogTreeEntry start : later.values()) {
            requireContained(start, treeEntry);
        }
    }

    /// A recovery gives up the chosen entries that its replica lacks, but none before its fork.
    private void giveUpAfter(long index, Fork fork) {
        boolean keepsAll = fork.isOfCopy() && index == chosen.size();
        if (!keepsAll && events.sequenceEnd(index) <= fork.lastSequence()) {
            throw new Violation(
                    "recovery loses only events after the fork",
                    "partition %s: %s, but the histories share only %d events"
                            .formatted(partition, fork, events.sequenceEnd(index)));
        }
        while (chosen.size() > index) {
            chosen.removeLast().chosen = false;
        }
        chosenDirectly.values().removeIf(entry -> !entry.chosen);
        events.giveUpAfter(index);
        history = fork.newHistory();
    }
}
