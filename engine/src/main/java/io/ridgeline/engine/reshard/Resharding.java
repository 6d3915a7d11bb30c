package io.ridgeline.engine.reshard;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EndEntry;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.replica.Candidate;
import io.ridgeline.engine.replica.Coordinator;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connects the parents and children among the replicas of a shard: lets parents end, bootstraps
/// children, and knows which children have begun.
public final class Resharding {
    /// The shard.
    public interface Host {
        /// {@return the replica of a partition; null if there is none}
        @Nullable PartitionReplica replicaOf(PartitionId partition);

        /// {@return the nodes that should hold a partition; empty if it is of another bucket}
        List<NodeId> nodesOf(PartitionId partition);

        /// Calls the replica of a partition, if there is one. An error stops that replica.
        void call(PartitionId partition, Consumer<PartitionReplica> input);
    }

    private final Host host;
    private final Ports ports;
    private final FailureDetector detector;

    /// The proposer of each parent that is coordinated here. Each serves one epoch.
    private final Map<Coordinator, EndEntryProposer> proposers = new HashMap<>();

    /// The highest history in which some node has shown a partition, perhaps before the layout
    /// arrived.
    private final Map<PartitionId, Integer> histories = new HashMap<>();

    /// The partitions of which some node has shown a log in that history.
    private final Set<PartitionId> withLog = new HashSet<>();

    private final Set<PartitionId> begun = new HashSet<>();

    /// The children whose ancestry was complete at the last review.
    private final Set<PartitionId> complete = new HashSet<>();

    /// The parents whose replica here has no confirmed end.
    private final List<PartitionId> openParents = new ArrayList<>();

    private Lineage lineage = Lineage.NONE;
    private boolean isReviewDue;

    /// Starts without parents and children.
    public Resharding(Host host, Ports ports, FailureDetector detector) {
        this.host = host;
        this.ports = ports;
        this.detector = detector;
    }

    /// {@return the splits and merges of the newest layout}
    public Lineage lineage() {
        return lineage;
    }

    /// {@return whether a child is known to own its slots}
    public boolean hasBegun(PartitionId child) {
        return begun.contains(child);
    }

    /// There is a newer layout.
    public void onLayout(Lineage newer) {
        lineage = newer;
        link();
    }

    /// Connects the children with their ancestors, after replicas were opened, stopped or removed.
    public void link() {
        for (PartitionId partition : lineage.partitions()) {
            host.call(
                    partition, replica -> replica.log().ancestry().link(lineage, this::runningLog));
        }
        isReviewDue = true;
    }

    private @Nullable ReplicaLog runningLog(PartitionId partition) {
        PartitionReplica replica = host.replicaOf(partition);
        return replica == null || replica.isStopped() ? null : replica.log();
    }

    /// The state of a replica has changed.
    public void onChanged(PartitionId partition) {
        isReviewDue |=
                !lineage.isEmpty()
                        && lineage.contains(partition)
                        && (!lineage.childrenOf(partition).isEmpty() || !hasBegun(partition));
    }

    /// Another node has sent the digest of a replica.
    public void onDigest(DigestEntry entry) {
        int highest = noteHistory(entry.partition(), entry.history());
        isReviewDue |=
                entry.history() == highest
                        && entry.last().index() > 0
                        && withLog.add(entry.partition());
    }

    /// {@return the highest known history of a partition} The logs of lower ones were given up.
    private int noteHistory(PartitionId partition, int history) {
        int known = histories.getOrDefault(partition, 0);
        if (history > known) {
            histories.put(partition, history);
            withLog.remove(partition);
        }
        return Math.max(known, history);
    }

    /// A replica has answered a poll, perhaps that of its parent's coordinator.
    public void onPollAnswer(NodeId node, PollAnswer answer) {
        for (PartitionId parent : lineage.parentsOf(answer.header().partition())) {
            PartitionReplica replica = host.replicaOf(parent);
            if (replica != null && replica.role() instanceof Coordinator coordinator) {
                proposerOf(replica, coordinator).onPollAnswer(node, answer);
            }
        }
    }

    /// {@return the result of a lookup in a replica and its ancestors; empty if they cannot be
    /// read}
    <T> Optional<T> lookUp(PartitionId partition, Function<ReplicaLog, T> lookup) {
        List<T> result = new ArrayList<>();
        host.call(
                partition,
                replica -> {
                    try {
                        if (replica.log().ancestry().isComplete()) {
                            result.add(lookup.apply(replica.log()));
                        }
                    } catch (StorageException e) {
                        if (e.kind() != StorageException.Kind.DAMAGED) {
                            throw e;
                        }
                        replica.log().ancestry().searchForDamage();
                    }
                });
        return result.stream().findFirst();
    }

    /// Takes the steps that the inputs of this turn allow.
    public void endTurn() {
        if (isReviewDue) {
            link();
            isReviewDue = false;
            openParents.clear();
            proposers.keySet().removeIf(Coordinator::hasLeft);
            lineage.partitions().forEach(this::review);
        }
        if (!openParents.isEmpty()) {
            // The first pass only updates the stages, on which the two parents of a merge agree.
            openParents.forEach(parent -> host.call(parent, this::pollChildren));
            openParents.forEach(parent -> host.call(parent, this::tryToEnd));
        }
    }

    private void review(PartitionId partition) {
        List<PartitionId> parents = lineage.parentsOf(partition);
        host.call(partition, this::reviewHistory);
        ReplicaLog log = runningLog(partition);
        if (log != null && log.confirmedEnd() == null && !lineage.childrenOf(partition).isEmpty()) {
            openParents.add(partition);
        }
        if (parents.isEmpty()) {
            return;
        }

        List<EndEntry> ends =
                parents.stream()
                        .flatMap(parent -> Stream.ofNullable(confirmedEndEntry(parent)))
                        .toList();
        boolean haveParentsEnded = ends.size() == parents.size();
        if (haveParentsEnded
                || withLog.contains(partition)
                || (log != null && log.lastIndex() > 0)) {
            begin(partition);
        }
        if (log == null) {
            return;
        }
        if (haveParentsEnded && log.lastIndex() == 0) {
            host.call(partition, child -> bootstrap(child, ends));
        }
        if (log.ancestry().isComplete() ? complete.add(partition) : complete.remove(partition)) {
            host.call(partition, PartitionReplica::onAncestryChanged);
        }
    }

    /// A child that a recovery has given up owns no slots (E13).
    private void reviewHistory(PartitionReplica replica) {
        int lowest = replica.log().ancestry().lowestValidHistory();
        noteHistory(replica.partition(), Math.max(lowest, replica.log().promises().history()));
        if (replica.log().ancestry().isGivenUp()) {
            begun.remove(replica.partition());
            replica.onAncestorRecovered(lowest);
        }
    }

    private @Nullable EndEntry confirmedEndEntry(PartitionId parent) {
        ReplicaLog log = runningLog(parent);
        return log == null || log.confirmedEnd() == null ? null : log.endEntry();
    }

    private void begin(PartitionId partition) {
        if (!lineage.parentsOf(partition).isEmpty() && begun.add(partition)) {
            lineage.parentsOf(partition).forEach(this::begin);
            ports.record(new EngineEvent.Begun(partition));
        }
    }

    /// The coordinator of the first parent takes over at once, and the others wait for it (E6).
    private void bootstrap(PartitionReplica child, List<EndEntry> ends) {
        try {
            if (!writeFirstEntry(child.log(), child.host().self(), ends)) {
                return;
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            isReviewDue = true;
            return;
        }
        PartitionId parent = lineage.parentsOf(child.partition()).getFirst();
        NodeId heir = Objects.requireNonNull(host.replicaOf(parent)).coordinator();
        long epoch = child.log().last().epoch();
        UUID storageId = heir == null ? null : child.log().memberships().latest().storageId(heir);
        if (heir != null
                && storageId != null
                && !storageId.equals(Member.NO_STORAGE)
                && child.log().promises().epoch() == epoch) {
            if (!heir.equals(child.host().self())) {
                child.leadership().infer(heir, epoch + 1, Phase.TAKING_OVER);
            } else if (!child.leadership().isLed() && !child.host().isShuttingDown()) {
                Candidate.start(child, Reason.TAKEOVER, 0);
            }
        }
        child.onAncestryChanged();
    }

    private EndEntryProposer proposerOf(PartitionReplica parent, Coordinator coordinator) {
        return proposers.computeIfAbsent(
                coordinator,
                _ -> {
                    EndEntryProposer proposer =
                            new EndEntryProposer(
                                    parent.log(),
                                    parent.host(),
                                    detector,
                                    coordinator.changes(),
                                    coordinator.locks());
                    coordinator
                            .admission()
                            .limitLocks(attempt ->
                                    !proposer.isDraining() || holdsLock(attempt, parent));
                    return proposer;
                });
    }

    /// An attempt that holds a lock in a draining partition may take more, or it could not finish.
    private boolean holdsLock(TransactionAttempt attempt, PartitionReplica parent) {
        return endingWith(parent).stream()
                .flatMap(each -> Stream.ofNullable(host.replicaOf(each)))
                .flatMap(each -> each.role().locks().stream())
                .anyMatch(lock -> lock.attempt().equals(attempt));
    }

    private void pollChildren(PartitionReplica parent) {
        if (parent.log().endEntry() != null
                || !(parent.role() instanceof Coordinator coordinator)) {
            return;
        }
        PartitionReplica first = host.replicaOf(endingWith(parent).getFirst());
        NodeId target =
                first == null || first.log().endEntry() != null ? null : first.coordinator();
        if (target != null && !target.equals(parent.host().self())) {
            coordinator.failback().handOverTo(target);
        }
        SortedMap<PartitionId, List<NodeId>> children = new TreeMap<>();
        lineage.childrenOf(parent.partition())
                .forEach(child -> children.put(child, host.nodesOf(child)));
        proposerOf(parent, coordinator)
                .review(
                        children,
                        coordinator.admission().acceptsWrites(),
                        (node, child, nonce) -> poll(parent, node, child, nonce));
    }

    private void poll(PartitionReplica parent, NodeId node, PartitionId child, long nonce) {
        PartitionReplica local = host.replicaOf(child);
        if (!node.equals(parent.host().self())) {
            Header header =
                    new Header(
                            child, histories.getOrDefault(child, 0), 0, parent.log().storageId());
            parent.host().send(node, Lane.CONTROL, new PollRequest(header, nonce));
        } else if (local != null && local.answersPolls()) {
            onPollAnswer(node, local.leadership().pollAnswer(nonce, false));
        }
    }

    private void tryToEnd(PartitionReplica parent) {
        if (parent.log().endEntry() == null && parent.role() instanceof Coordinator coordinator) {
            proposerOf(parent, coordinator)
                    .tryToEnd(
                            endingWith(parent).stream()
                                    .filter(other -> !other.equals(parent.partition()))
                                    .map(this::stageOf)
                                    .findFirst()
                                    .orElse(EndEntryProposer.Stage.DRAINED));
        }
    }

    /// {@return both parents of a merge, or the one of a split}
    private List<PartitionId> endingWith(PartitionReplica parent) {
        return lineage.parentsOf(lineage.childrenOf(parent.partition()).getFirst());
    }

    private EndEntryProposer.Stage stageOf(PartitionId parent) {
        PartitionReplica replica = host.replicaOf(parent);
        if (replica != null && replica.log().endEntry() != null) {
            return EndEntryProposer.Stage.ENDED;
        }
        return replica != null && replica.role() instanceof Coordinator coordinator
                ? proposerOf(replica, coordinator).stage()
                : EndEntryProposer.Stage.WAITING;
    }

    /// Writes the first entry of a child, if it names this replica (E6).
    ///
    /// Epochs and histories continue those of the parents. So no attempt of a transaction that
    /// names an epoch of a parent can commit here (T5).
    ///
    /// @param parents the confirmed end entries of all parents, in the order of the lineage
    /// @return whether it was written
    private static boolean writeFirstEntry(ReplicaLog log, NodeId self, List<EndEntry> parents) {
        // After a recovery, the older end may name logs that were given up (E13).
        EndEntry newest =
                parents.stream()
                        .reduce((one, other) -> other.history() > one.history() ? other : one)
                        .orElseThrow();
        Configuration first = newest.children().get(log.partition());
        int history = newest.history();
        if (first == null
                || !first.names(self, log.storageId())
                || history < log.promises().history()) {
            return false;
        }
        long epoch =
                parents.stream()
                        .mapToLong(parent -> parent.end().position().epoch())
                        .max()
                        .orElseThrow();
        // Events without a commit time must not follow those of a parent that has them.
        for (EndEntry parent : parents) {
            Configuration other = parent.children().get(log.partition());
            if (other != null && other.logVersion() > first.logVersion()) {
                first = first.withLogVersion(other.logVersion());
            }
        }
        log.promises().joinHistory(history);
        log.promises().inherit(epoch);
        log.append(
                Entry.of(
                        log.partition(),
                        new LogPosition(1, epoch),
                        EntryKind.CONFIGURATION,
                        first.encode()));
        return true;
    }
}
