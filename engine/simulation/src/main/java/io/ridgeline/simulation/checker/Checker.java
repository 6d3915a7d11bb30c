package io.ridgeline.simulation.checker;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Operation.Attempt;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Checks the promises of `docs/internals/protocol.md` against the disks of all nodes and the
/// answers that clients received, at every event that could break one.
///
/// An entry is *chosen* once a write quorum has it on disk. The checker derives this from the disks
/// alone, so it does not depend on what the engine believes.
public final class Checker implements DiskObserver {
    private record ReplicaKey(PartitionId partition, UUID storageId) {}

    private record IncarnationKey(PartitionId partition, Incarnation incarnation) {}

    private record HistoryKey(PartitionId partition, int history) {}

    private record EpochKey(PartitionId partition, long epoch) {}

    private final OperationHistory history = new OperationHistory();
    private final SortedMap<PartitionId, LogTree> logs = new TreeMap<>();
    private final Map<HistoryKey, Long> publishedIndexes = new HashMap<>();
    private final Map<ReplicaKey, HardState> promises = new HashMap<>();
    private final Map<IncarnationKey, Long> watermarks = new HashMap<>();
    private final Map<EpochKey, Incarnation> coordinators = new HashMap<>();
    private final Map<EpochKey, Long> answered = new HashMap<>();
    private final MessageChecker messages = new MessageChecker(this);
    private final ConfigurationChecker configurations = new ConfigurationChecker();
    private final LineageChecker lineage = new LineageChecker();
    private final OrderChecker order = new OrderChecker();
    private int truncations;

    public Checker(Collection<PartitionId> partitions) {
        partitions.forEach(this::add);
    }

    private void add(PartitionId partition) {
        logs.computeIfAbsent(
                partition,
                _ -> new LogTree(partition, new ChosenEvents(partition, history, lineage, order)));
    }

    /// A layout plans further children.
    public void onPlanned(Lineage longer) {
        longer.partitions().forEach(this::add);
        lineage.onPlanned(longer);
        order.onPlanned(longer);
    }

    /// {@return the checks of commit times}
    public OrderChecker order() {
        return order;
    }

    /// A node has heard of a closed time.
    public void onClosed(ClosedTime closed) {
        LogTree log = log(closed.partition());
        if (closed.history() < log.history()) {
            return;
        }
        if (!log.isChosen(closed.position())
                || log.events().sequenceEnd(closed.position().index())
                        != closed.lastSequence() + 1) {
            throw new Violation(
                    "closed times name confirmed positions", closed + "; " + log.describeNext());
        }
        order.onClosed(closed);
    }

    /// {@return the checks of splits and merges}
    public LineageChecker lineage() {
        return lineage;
    }

    private LogTree log(PartitionId partition) {
        @Nullable LogTree log = logs.get(partition);
        if (log == null) {
            throw new Violation("known partitions", "unknown partition " + partition);
        }
        return log;
    }

    /// {@return the requests of all clients, with their answers}
    public OperationHistory history() {
        return history;
    }

    /// {@return the chosen events of a partition}
    public ChosenEvents events(PartitionId partition) {
        return log(partition).events();
    }

    /// {@return the history of the chosen log of a partition}
    public int historyOf(PartitionId partition) {
        return log(partition).history();
    }

    /// {@return the last chosen index of a partition}
    public long chosenIndex(PartitionId partition) {
        return log(partition).chosenIndex();
    }

    /// {@return the highest watermark that any node has published for a partition}
    public long publishedIndex(PartitionId partition) {
        return publishedIndexes.getOrDefault(new HistoryKey(partition, historyOf(partition)), 0L);
    }

    /// {@return the hash over the log that ends with an entry; −1 if no disk ever had this entry}
    public long prefixHashOf(PartitionId partition, LogPosition position) {
        if (position.index() == 0) {
            return 0;
        }
        @Nullable LogTreeEntry found = log(partition).find(position.index(), position.epoch());
        return found == null ? -1 : found.prefixHash;
    }

    /// A node sends a frame. Its acknowledgements and promises must agree with its disk.
    public void onSent(Incarnation sender, ByteBuffer frame, DurableState disk) {
        messages.onSent(sender, frame, disk);
    }

    long prefixHashInEpoch(PartitionId partition, long epoch, long index) {
        return log(partition).prefixHashInEpoch(epoch, index);
    }

    boolean isChosen(PartitionId partition, LogPosition position) {
        return log(partition).isChosen(position);
    }

    boolean isCoordinator(PartitionId partition, long epoch, Incarnation incarnation) {
        @Nullable Incarnation known = coordinators.get(new EpochKey(partition, epoch));
        // The coordinator is unknown until it has published its first state.
        return known == null || known.equals(incarnation);
    }

    /// A replica becomes a candidate.
    public void onTakeoverStarted(Incarnation incarnation, PartitionStatus status) {
        if (status.damagedEntries() > 0) {
            throw new Violation(
                    "a damaged replica is no candidate", "%s: %s".formatted(incarnation, status));
        }
    }

    /// A log was found that is shorter than its saved watermark.
    @Override
    public void onShortLog(int node, PartitionId partition, LogPosition watermark, long lastIndex) {
        throw new Violation(
                "the saved watermark is within the durable log",
                "node %d, partition %s: the saved watermark is %s, but the log ends at %d"
                        .formatted(node, partition, watermark, lastIndex));
    }

    boolean mayPromise(PartitionId partition, UUID storageId) {
        return log(partition).mayPromise(storageId);
    }

    boolean isCopy(PartitionId partition, UUID storageId) {
        return log(partition).isCopy(storageId);
    }

    /// {@return the number of epochs of a partition that have begun}
    public int epochCount(PartitionId partition) {
        return log(partition).epochCount();
    }

    /// {@return how often entries were truncated}
    public int truncations() {
        return truncations;
    }

    @Override
    public void onAppended(
            int node, PartitionId partition, Entry entry, long previousHash, long prefixHash) {
        if (entry.index() == 1 && lineage.isChild(partition)) {
            lineage.onBootstrap(node, partition);
        } else if (entry.index() == 1 && entry.kind() == EntryKind.CONFIGURATION) {
            checkFirst(partition, entry);
        }
        LogTree log = log(partition);
        log.onAppended(node, entry, previousHash, prefixHash);
        if (entry.kind() == EntryKind.TRIM) {
            configurations.onTrim(
                    partition,
                    Objects.requireNonNull(log.find(entry.index(), entry.epoch())).configuration);
        }
        if (entry.kind() == EntryKind.CONFIGURATION) {
            @Nullable LogTreeEntry appended = log.find(entry.index(), entry.epoch());
            configurations.onAppended(
                    partition, entry, appended == null ? null : appended.configuration);
        }
    }

    @Override
    public Entry original(Entry entry) {
        if (!entry.isErased()) {
            return entry;
        }
        LogTree log = log(entry.partition());
        if (!log.isChosen(entry.position())) {
            throw new Violation("only selected events are erased", entry + " is not chosen");
        }
        Entry original = log.chosenAt(entry.index()).entry;
        log.events().erasures().requireJustified(entry, original);
        return original;
    }

    /// A process starts.
    ///
    /// @param versions the log versions that its release speaks
    public void onStarted(Incarnation incarnation, ProtocolVersions versions) {
        configurations.onStarted(incarnation, versions);
    }

    /// The first coordinator of a partition needs a promise from every replica (M9).
    private void checkFirst(PartitionId partition, Entry entry) {
        for (UUID id : LogTreeConfiguration.read(entry, null).storageIds()) {
            @Nullable HardState promise = promises.get(new ReplicaKey(partition, id));
            if (promise == null || promise.promisedEpoch() == 0) {
                throw new Violation(
                        "the first start needs all replicas",
                        "partition %s: %s contains %s, which has not promised any epoch"
                                .formatted(partition, entry, id));
            }
        }
    }

    @Override
    public void onDurable(
            int node,
            PartitionId partition,
            UUID storageId,
            Entry entry,
            long prefixHash,
            long promisedEpoch) {
        log(partition).onDurable(storageId, entry.position(), promisedEpoch);
    }

    /// A replica has synced an entry that was appended earlier, here or elsewhere.
    public void onSynced(
            PartitionId partition, UUID storageId, LogPosition position, long promisedEpoch) {
        log(partition).onDurable(storageId, position, promisedEpoch);
    }

    /// A process has opened a log. Everything it read is durable, even a promise whose own sync
    /// failed.
    public void onRecovered(PartitionId partition, UUID storageId, HardState hardState) {
        promises.merge(
                new ReplicaKey(partition, storageId),
                hardState,
                (known, read) -> read.promisedEpoch() > known.promisedEpoch() ? read : known);
    }

    @Override
    public void onHardState(int node, PartitionId partition, UUID storageId, HardState hardState) {
        @Nullable HardState before = promises.put(new ReplicaKey(partition, storageId), hardState);
        if (before == null) {
            return;
        }
        boolean kept =
                hardState.history() > before.history()
                        || hardState.promisedEpoch() > before.promisedEpoch()
                        || (hardState.promisedEpoch() == before.promisedEpoch()
                                && hardState.promisedTo().equals(before.promisedTo()));
        if (!kept) {
            throw new Violation(
                    "one promise per epoch",
                    "node %d, partition %s: promised %s, then %s"
                            .formatted(node, partition, before, hardState));
        }
    }

    @Override
    public void onTruncated(
            int node, PartitionId partition, UUID storageId, @Nullable Entry firstDropped) {
        truncations++;
        if (firstDropped != null && log(partition).isChosenBy(firstDropped.position(), storageId)) {
            throw new Violation(
                    "chosen entries are never truncated",
                    "node %d, partition %s truncates %s"
                            .formatted(node, partition, firstDropped.position()));
        }
    }

    /// A node publishes its state of a partition to readers.
    ///
    /// @param isDamaged whether the node's entry at an index is damaged
    public void onPublished(
            Incarnation incarnation,
            PartitionId partition,
            PartitionView state,
            PrefixHashes prefixHashes,
            LongPredicate isDamaged) {
        LogPosition watermark = state.watermark();
        LogTree log = log(partition);
        if (state.history() < log.history()) {
            // The replica has not heard of the recovery yet, or is fenced.
            return;
        }
        checkChosen(incarnation, partition, watermark, prefixHashes);
        long before =
                watermarks.merge(
                        new IncarnationKey(partition, incarnation), watermark.index(), Math::max);
        if (before > watermark.index()) {
            throw new Violation(
                    "watermarks never go back",
                    "%s, partition %s: %d after %d"
                            .formatted(incarnation, partition, watermark.index(), before));
        }
        long sequence = log.events().sequenceEnd(watermark.index()) - 1;
        if (state.lastSequence() != sequence) {
            throw new Violation(
                    "watermarks imply a sequence",
                    "%s, partition %s: published sequence %d at watermark %s, expected %d"
                            .formatted(
                                    incarnation,
                                    partition,
                                    state.lastSequence(),
                                    watermark,
                                    sequence));
        }
        if (state.role() == Role.COORDINATING) {
            @Nullable Incarnation other =
                    coordinators.putIfAbsent(new EpochKey(partition, state.epoch()), incarnation);
            if (other != null && !other.equals(incarnation)) {
                throw new Violation(
                        "one coordinator per epoch",
                        "partition %s, epoch %d: %s and %s"
                                .formatted(partition, state.epoch(), other, incarnation));
            }
        }
        @Nullable LogTreeConfiguration configuration =
                watermark.index() == 0 ? null : log.chosenAt(watermark.index()).configuration;
        if (configuration != null) {
            configurations.onPublished(
                    incarnation, partition, state, configuration, log.events(), isDamaged);
        }
        publishedIndexes.merge(
                new HistoryKey(partition, log.history()), watermark.index(), Math::max);
    }

    /// A node has removed its replica of a partition. It may get another one later.
    public void onRemoved(Incarnation incarnation, PartitionId partition) {
        watermarks.remove(new IncarnationKey(partition, incarnation));
    }

    /// Requires that a position is chosen, and that the node's log up to it equals the chosen one.
    public void checkChosen(
            Incarnation incarnation,
            PartitionId partition,
            LogPosition position,
            PrefixHashes prefixHashes) {
        LogTree log = log(partition);
        if (!log.isChosen(position)) {
            throw new Violation(
                    "readers see only confirmed events",
                    "%s, partition %s: published %s, but the last chosen index is %d"
                            .formatted(incarnation, partition, position, log.chosenIndex()));
        }
        if (position.index() > 0
                && prefixHashes.prefixHashAt(partition, position.index())
                        != log.chosenAt(position.index()).prefixHash) {
            throw new Violation(
                    "replicas are equal",
                    "%s, partition %s: its log up to %s differs from the chosen one"
                            .formatted(incarnation, partition, position));
        }
    }

    /// A node answers an append.
    public void onResult(Operation operation, Attempt attempt, AppendResult result) {
        LogTree log = log(operation.partition());
        history.onResult(
                operation, attempt, result, log.events(), log.chosenIndex(), log::describeNext);
    }

    /// A coordinator answers an append that it ordered itself. These answers must follow log order.
    public void onLocalAnswer(
            Incarnation incarnation, Attempt attempt, AppendResult.Appended appended) {
        EpochKey key = new EpochKey(appended.partition(), attempt.localEpoch());
        long before = answered.getOrDefault(key, -1L);
        if (appended.firstSequence() <= before) {
            throw new Violation(
                    "answers go out in log order",
                    "%s: %s after sequence %d".formatted(incarnation, appended, before));
        }
        answered.put(key, appended.firstSequence());
    }

    /// A client sends an append to a node.
    ///
    /// @param localEpoch the epoch in which this node coordinates the partition; 0 if it does not
    public Attempt onAttempt(Operation operation, long localEpoch) {
        return operation.begin(publishedIndex(operation.partition()), localEpoch);
    }

    /// A node answers a linearizable read.
    ///
    /// @param publishedBefore the highest watermark that any node had published when the read began
    public void onLinearizable(
            Incarnation incarnation,
            PartitionId partition,
            long publishedBefore,
            LogPosition watermark,
            PrefixHashes prefixHashes) {
        checkChosen(incarnation, partition, watermark, prefixHashes);
        if (watermark.index() < publishedBefore) {
            throw new Violation(
                    "linearizable reads are fresh",
                    "%s, partition %s: read up to %s, but index %d had been published before the read began"
                            .formatted(incarnation, partition, watermark, publishedBefore));
        }
    }

    /// A reader receives entries.
    public void onRead(PartitionId partition, List<Entry> entries, long firstSequence) {
        ChosenEvents events = log(partition).events();
        long next = firstSequence;
        for (Entry entry : entries) {
            if (!entry.hasEvents()) {
                throw new Violation("reads hold events", "got " + entry);
            }
            int place = events.transactionIndex(next);
            if (place >= events.transactions().size()) {
                throw new Violation(
                        "readers see only confirmed events",
                        "partition " + partition + " " + entry);
            }
            Entry chosen = events.transactions().get(place);
            if (!chosen.position().equals(entry.position())
                    || chosen.checksum() != original(entry).originalChecksum()) {
                throw new Violation(
                        "bytes are never changed",
                        "partition %s: read %s at sequence %d, expected %s"
                                .formatted(partition, entry, next, chosen));
            }
            next = entry.transaction().lastSequence() + 1;
        }
    }

    /// Requires that a node has all chosen entries, at the end of a run.
    public void checkComplete(
            Incarnation incarnation,
            PartitionId partition,
            PrefixHashes prefixHashes,
            long watermark) {
        LogTree log = log(partition);
        long end = log.chosenIndex();
        if (watermark < end
                || (end > 0
                        && prefixHashes.prefixHashAt(partition, end)
                                != log.chosenAt(end).prefixHash)) {
            throw new Violation(
                    "replicas become equal",
                    "%s, partition %s: watermark %d, last chosen index %d"
                            .formatted(incarnation, partition, watermark, end));
        }
    }
}
