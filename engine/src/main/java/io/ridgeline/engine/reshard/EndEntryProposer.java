package io.ridgeline.engine.reshard;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EndEntry;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.LogPosition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Ends a partition for which the layout plans children (E2 to E4, E10).
///
/// 1. It polls the empty replicas of the children for their storage ids.
/// 2. It *drains*: no further transaction may lock a key. Other writes go on.
/// 3. Once no key is locked, it appends the end entry.
///
/// If that takes too long, it begins again after a pause. The two parents of a merge end together,
/// so one node must coordinate both.
final class EndEntryProposer {
    private static final int PAUSE_DOUBLINGS_MAX = 4;

    /// The progress of a parent.
    enum Stage {
        /// It cannot end now, or another node coordinates it.
        WAITING,
        /// Only locks are in the way.
        DRAINING,
        /// It can end at once.
        DRAINED,
        /// Its log has the end entry.
        ENDED
    }

    /// Asks the replica of a child on a node for its storage id.
    interface Poller {
        /// Sends the poll, whose answer repeats the nonce.
        void poll(NodeId node, PartitionId child, long nonce);
    }

    private final ReplicaLog log;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final ConfigurationChanges changes;
    private final Collection<KeyLock> locks;
    private final Map<PartitionId, Map<NodeId, PollAnswer>> answers = new TreeMap<>();
    private Stage stage = Stage.WAITING;
    private boolean isDraining;
    private SortedMap<PartitionId, List<NodeId>> children = new TreeMap<>();
    private long firstPollAt = Long.MAX_VALUE;
    private long pollAt;
    private long drainUntil;
    private long pausedUntil;
    private int failures;

    /// Serves one epoch.
    ///
    /// @param locks a view of the coordinator's locks
    EndEntryProposer(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            ConfigurationChanges changes,
            Collection<KeyLock> locks) {
        this.log = log;
        this.context = context;
        this.detector = detector;
        this.changes = changes;
        this.locks = locks;
        this.pollAt = context.now();
        this.pausedUntil = context.now();
    }

    /// {@return the stage as of the last [#review]}
    Stage stage() {
        return stage;
    }

    /// {@return whether transactions must not begin to lock keys}
    boolean isDraining() {
        return isDraining;
    }

    /// A replica of a child has answered a poll.
    void onPollAnswer(NodeId node, PollAnswer answer) {
        if (answer.nonce() <= context.now() && answer.last().index() == 0) {
            answers.computeIfAbsent(answer.header().partition(), _ -> new TreeMap<>())
                    .merge(
                            node,
                            answer,
                            (known, other) -> other.nonce() > known.nonce() ? other : known);
        }
    }

    /// Polls the children if that is due, and updates the stage.
    ///
    /// @param placements the nodes that should hold each child
    /// @param mayAppend whether the coordinator accepts writes, and knows the locks
    void review(SortedMap<PartitionId, List<NodeId>> placements, boolean mayAppend, Poller poller) {
        children = placements;
        if (context.now() >= pollAt) {
            poll(poller);
        }
        if (mayAppend
                && context.now() >= pausedUntil
                && mayEnd()
                && children.entrySet().stream()
                        .allMatch(child -> hasEnoughAnswers(child.getKey(), child.getValue()))) {
            stage = locks.isEmpty() ? Stage.DRAINED : Stage.DRAINING;
        } else {
            stage = Stage.WAITING;
        }
        context.wakeBy(pollAt);
    }

    /// Drains or ends the partition, as far as the stages allow. Called after [#review].
    ///
    /// @param partner the stage of the other parent of a merge; [Stage#DRAINED] for a split
    void tryToEnd(Stage partner) {
        if (!isDraining) {
            drainUntil = context.now() + context.timings().readIndexNanos();
        }
        isDraining = partner == Stage.ENDED || (stage != Stage.WAITING && partner != Stage.WAITING);
        if (stage == Stage.DRAINED && (partner == Stage.DRAINED || partner == Stage.ENDED)) {
            end();
        }
        if (partner == Stage.ENDED) {
            // There is no way back, and the keys of the partner are waiting.
            pausedUntil = context.now();
        } else if (context.now() >= drainUntil && log.endEntry() == null) {
            isDraining = false;
            stage = Stage.WAITING;
            pausedUntil =
                    context.now()
                            + (context.timings().detectorNanos()
                                    << Math.min(failures++, PAUSE_DOUBLINGS_MAX));
            context.record(new EngineEvent.EndPostponed(context.partition()));
        }
    }

    /// The nonce is the time of the poll, so that an old answer does not count.
    private void poll(Poller poller) {
        firstPollAt = Math.min(firstPollAt, context.now());
        pollAt = context.now() + context.timings().heartbeatNanos();
        children.forEach(
                (child, nodes) -> nodes.forEach(node -> poller.poll(node, child, context.now())));
    }

    private boolean mayEnd() {
        return changes.isAllowed() && log.replicas().isSettled() && log.isIntact();
    }

    /// A child needs its quorums. It waits a little for further replicas that are in contact.
    private boolean hasEnoughAnswers(PartitionId child, List<NodeId> nodes) {
        boolean isLate = context.now() - firstPollAt >= context.timings().detectorNanos();
        int named = Math.toIntExact(nodes.stream().filter(node -> isNamed(child, node)).count());
        return AdaptationPolicy.margin(quorumOf(nodes), named) >= 0
                && (isLate
                        || nodes.stream()
                                .allMatch(node ->
                                        isNamed(child, node)
                                                || !isVoter(node)
                                                || !detector.isInContact(node)));
    }

    private boolean isNamed(PartitionId child, NodeId node) {
        return !storageIdOf(child, node).equals(Member.NO_STORAGE);
    }

    private UUID storageIdOf(PartitionId child, NodeId node) {
        PollAnswer answer = answers.getOrDefault(child, Map.of()).get(node);
        return answer != null
                        && isVoter(node)
                        && context.now() - answer.nonce() <= context.timings().takeoverNanos()
                ? answer.header().storageId()
                : Member.NO_STORAGE;
    }

    /// Other nodes may still be copying this log, without which they cannot coordinate a child.
    private boolean isVoter(NodeId node) {
        UUID storageId = log.memberships().latest().storageId(node);
        return storageId != null && !storageId.equals(Member.NO_STORAGE);
    }

    private Quorum quorumOf(List<NodeId> nodes) {
        Quorum own = log.memberships().latest().quorum();
        return own.replicas() == nodes.size() ? own : context.settings().quorumOf(nodes.size());
    }

    private void end() {
        SortedMap<PartitionId, Configuration> first = new TreeMap<>();
        children.forEach((child, nodes) -> first.put(child, firstConfiguration(child, nodes)));
        PartitionEnd end =
                new PartitionEnd(
                        new LogPosition(log.lastIndex() + 1, log.promises().epoch()),
                        log.nextSequence() - 1,
                        List.copyOf(children.keySet()));
        changes.propose(
                log.memberships()
                        .latest()
                        .withEndEntry(new EndEntry(end, log.promises().history(), first)),
                new EngineEvent.Ended(context.partition(), end.children()));
    }

    private Configuration firstConfiguration(PartitionId child, List<NodeId> nodes) {
        Configuration own = log.memberships().latest();
        List<Member> members =
                nodes.stream().map(node -> new Member(node, storageIdOf(child, node))).toList();
        Configuration first = new Configuration(members, quorumOf(nodes), own.logVersion());
        Origin origin = own.origin();
        return origin == null || origin.finished()
                ? first
                : first.restoring(Origin.AWAITED, SkippedEvents.NONE);
    }
}
