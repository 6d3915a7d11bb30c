package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaLog.Applied;
import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.log.RestoredVote;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A replica that wants to coordinate in a new epoch.
///
/// 1. Its own promise becomes durable.
/// 2. It asks all members for their promises.
/// 3. With T promises, it copies the best log among them. The promises keep these logs unchanged.
/// 4. It counts the promises again, by the members that this log names, and becomes the
///    coordinator.
///
/// It becomes a follower again if it hears a higher epoch, if another candidate wins this one, or
/// if it makes no progress for the takeover time.
public final class Candidate extends RoleState {
    private final Reason reason;
    private final int failedBefore;
    private final long epoch;
    private final CatchUp adoption;

    /// Whether votes were restored by an operator. Then some members may have lost entries that
    /// others have, and all of them must promise.
    private final boolean needsAll;

    /// Null unless too many members are copies for a quorum.
    private final @Nullable CopyTakeover copies;

    /// Null unless an operator recovers the partition without loss.
    private final @Nullable SurvivorTakeover survivors;

    private final Map<NodeId, TakeoverPromise> granted = new TreeMap<>();
    private final Set<NodeId> refusing = new TreeSet<>();
    private boolean requested;
    private boolean adopted;
    private long givesUpAt;
    private long requestAgainAt;
    private long retryNanos;

    private Candidate(
            PartitionReplica replica,
            Reason reason,
            int failedBefore,
            long epoch,
            @Nullable CopyTakeover copies,
            @Nullable SurvivorTakeover survivors) {
        super(replica);
        this.copies = copies;
        this.survivors = survivors;
        this.reason = reason;
        this.failedBefore = failedBefore;
        this.epoch = epoch;
        this.needsAll = RestoredVote.isFresh(epoch, log.last().epoch());
        this.adoption = new CatchUp(log, host, SyncPurpose.ADOPT);
        this.retryNanos = host.timings().resendNanos();
    }

    /// Promises a new epoch to itself and becomes a candidate.
    ///
    /// @param failedBefore the number of failed takeovers since there was a leader
    public static void start(PartitionReplica replica, Reason reason, int failedBefore) {
        start(replica, reason, failedBefore, null);
    }

    static void start(
            PartitionReplica replica,
            Reason reason,
            int failedBefore,
            @Nullable CopyTakeover copies) {
        start(replica, reason, failedBefore, copies, null);
    }

    static void start(PartitionReplica replica, SurvivorTakeover survivors) {
        start(replica, Reason.TAKEOVER, 0, null, survivors);
    }

    private static void start(
            PartitionReplica replica,
            Reason reason,
            int failedBefore,
            @Nullable CopyTakeover copies,
            @Nullable SurvivorTakeover survivors) {
        Promises promises = replica.log.promises();
        if (copies != null && !promises.awaitsCopyTakeover()) {
            promises.enterHistoryOfCopies(replica.leadership.heardEpoch());
        }
        ReplicaHost host = replica.host;
        long heard = Math.max(replica.leadership.heardEpoch(), promises.epoch());
        long epoch =
                survivors == null
                        ? heard + 1
                        : survivors.epochAbove(heard, host.self(), host.random());
        promises.promise(epoch, host.settings().self());
        host.record(new EngineEvent.TakeoverStarted(host.partition(), epoch, reason.name()));
        replica.become(new Candidate(replica, reason, failedBefore, epoch, copies, survivors));
    }

    @Override
    Role role() {
        return Role.TAKING_OVER;
    }

    @Override
    Phase phase() {
        return Phase.TAKING_OVER;
    }

    @Override
    int failedTakeovers() {
        return failedBefore + 1;
    }

    @Override
    void begin() {
        onProgress();
    }

    private void onProgress() {
        givesUpAt = host.now() + host.timings().takeoverNanos();
        host.wakeBy(givesUpAt);
    }

    @Override
    void onSynced() {
        if (!requested) {
            if (!log.awaitsSync()) {
                requestPromises();
            }
        } else {
            adoption.onSynced();
        }
    }

    // ---- promises ----

    private void requestPromises() {
        requested = true;
        granted.put(
                host.self(),
                new TakeoverPromise(
                        promises.header(), log.last(), log.watermark(), host.ceiling()));
        requestMissing();
        advance();
    }

    private void requestMissing() {
        boolean first = log.lastIndex() == 0;
        boolean missing = false;
        List<UUID> members = new ArrayList<>(log.memberships().storageIds());
        if (copies != null) {
            members.addAll(copies.storageIds());
        }
        for (NodeId member : replicas.nodes()) {
            if (!granted.containsKey(member)) {
                missing = true;
                host.send(
                        member,
                        Lane.CONTROL,
                        new TakeoverRequest(promises.header(), first, members));
            }
        }
        if (missing) {
            requestAgainAt = host.now() + retryNanos;
            retryNanos = Math.min(2 * retryNanos, host.timings().resendMaxNanos());
            host.wakeBy(requestAgainAt);
        } else {
            requestAgainAt = Long.MAX_VALUE;
        }
    }

    @Override
    void onPromise(Incarnation sender, TakeoverPromise promise) {
        if (granted.putIfAbsent(sender.node(), promise) == null) {
            // A damaged replica may need an entry from this one, and be the only one that knows
            // that it is confirmed.
            log.takeWatermark(promise.watermark());
            onProgress();
            advance();
        }
    }

    /// Gives up at once if too many members have promised the epoch to another candidate or are
    /// down. They will not promise it any more, and waiting would only keep others from trying.
    @Override
    void onTakeoverRefusal(Incarnation sender, TakeoverRefusal refusal) {
        if (refusal.blank() || refusal.epoch() != epoch || refusal.refusedEpoch() != epoch) {
            return;
        }
        refusing.add(sender.node());
        boolean possible =
                log.lastIndex() > 0
                        && log.memberships().holdsTakeover((node, _) -> mayPromise(node) ? 0 : -1);
        if (!possible) {
            fail("epoch promised to another by " + refusing);
        }
    }

    private boolean mayPromise(NodeId node) {
        return !refusing.contains(node)
                && (granted.containsKey(node) || replica.detector.isAlive(node));
    }

    private long promised(NodeId node, UUID storageId) {
        TakeoverPromise promise = granted.get(node);
        if (copies != null && promise != null) {
            return RestoredCopy.descends(promise.header().storageId(), storageId) ? 0 : -1;
        }
        boolean counts =
                promise != null
                        && (promise.header().storageId().equals(storageId) || replicas.isSole());
        return counts ? 0 : -1;
    }

    /// Takes the next step that the promises allow.
    private void advance() {
        if (log.lastIndex() == 0 || (log.memberships().isEmpty() && replicas.isSole())) {
            advanceFirst();
            return;
        }
        if (!hasEnoughPromises() || (needsAll && !allPromised())) {
            return;
        }
        if (copies != null && !copies.haveAllPromised(granted)) {
            return;
        }
        List<NodeId> holders = bestHolders();
        if (!holders.isEmpty()) {
            adopted = true;
            adoption.begin(holders);
            return;
        }
        if (!replicas.unknownVersion().isEmpty()) {
            // The adopted log stops this replica.
            return;
        }
        if (copies != null && (replicas.isVoter() || replicas.isCopy())) {
            coordinate(copies.configuration(granted));
            return;
        }
        if (!replicas.isVoter() && !needsAll) {
            fail("the adopted log does not name this replica");
            return;
        }
        boolean hasQuorum = log.memberships().holdsTakeover(this::promised);
        coordinate(survivors == null || hasQuorum ? null : survivors.configuration(this::promised));
    }

    private boolean hasEnoughPromises() {
        return log.memberships().holdsTakeover(this::promised)
                || (survivors != null && log.memberships().holdsAllConfirmed(this::promised));
    }

    /// @param first a configuration to append before the start of the epoch
    private void coordinate(@Nullable Configuration first) {
        for (TakeoverPromise promise : granted.values()) {
            log.takeWatermark(promise.watermark());
            // Earlier coordinators may have closed any time up to it (O9).
            host.clock().raise(promise.ceiling());
        }
        if (adopted) {
            host.record(
                    new EngineEvent.LogAdopted(
                            host.partition(), epoch, host.self(), log.lastIndex()));
        }
        replica.become(new Coordinator(replica, reason, first));
    }

    private boolean allPromised() {
        for (NodeId member : replicas.nodes()) {
            if (!granted.containsKey(member)) {
                return false;
            }
        }
        return true;
    }

    /// Becomes the first coordinator of a new partition.
    ///
    /// Every replica must have promised, and none may have a log, so that no replica that lost its
    /// memory can stand in for one that had a log (C9, M9). A sole replica whose configuration is
    /// lost makes a new one.
    private void advanceFirst() {
        List<Member> members = new ArrayList<>();
        for (Map.Entry<NodeId, TakeoverPromise> each : granted.entrySet()) {
            if (each.getValue().last().index() > 0 && !replicas.isSole()) {
                fail(each.getKey() + " has a log");
                return;
            }
            members.add(new Member(each.getKey(), each.getValue().header().storageId()));
        }
        int count = replicas.placement().nodes().size();
        if (members.size() < count) {
            return;
        }
        for (NodeId node : replicas.placement().nodes()) {
            if (!granted.containsKey(node)) {
                members.add(new Member(node, Member.NO_STORAGE));
            }
        }
        int version = sharedVersion();
        if (version == 0) {
            host.wakeBy(host.now() + host.timings().heartbeatNanos());
            return;
        }
        Configuration first =
                new Configuration(members, host.settings().quorum().quorum(count), version);
        replica.become(new Coordinator(replica, reason, first));
    }

    /// {@return the newest log version that all replicas speak, since some may run an earlier
    /// release (V1); 0 while one of them has not told its versions}
    private int sharedVersion() {
        int shared = host.settings().versions().max();
        for (NodeId node : granted.keySet()) {
            ProtocolVersions spoken = replica.detector.versionsOf(node);
            if (spoken == null) {
                return 0;
            }
            shared = Math.min(shared, spoken.max());
        }
        return shared;
    }

    // ---- the best log ----

    /// {@return the replicas with the best log; none if this replica has it}
    private List<NodeId> bestHolders() {
        LogPosition best = log.last();
        List<NodeId> holders = new ArrayList<>();
        for (Map.Entry<NodeId, TakeoverPromise> each : granted.entrySet()) {
            int compared = ReplicaLog.compareEnds(each.getValue().last(), best);
            if (compared > 0) {
                best = each.getValue().last();
                holders.clear();
            }
            if (compared > 0 || (compared == 0 && !holders.isEmpty())) {
                holders.add(each.getKey());
            }
        }
        return holders;
    }

    @Override
    void onPage(Incarnation sender, PartitionSyncResponse page) {
        if (!adoption.expects(sender, page) || page.epoch() != epoch) {
            return;
        }
        if (page.sourceLast().epoch() >= epoch) {
            // The promises were a quorum only of outdated members, and the source follows the
            // winner (H3).
            fail("another candidate has won the epoch");
            return;
        }
        onProgress();
        if (!page.matches()) {
            adoption.onMismatch(page);
            return;
        }
        try {
            if (log.apply(page.previous(), page.entries(), epoch - 1) != Applied.HELD) {
                adoption.end();
                return;
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            fail("disk is full");
            return;
        }
        log.takeWatermark(page.confirmed());
        adoption.onApplied(page);
        if (!adoption.isActive()) {
            // The log may name other members.
            requestMissing();
            advance();
        }
    }

    // ---- the end ----

    private void fail(String why) {
        host.record(new EngineEvent.TakeoverFailed(host.partition(), epoch, why));
        replica.become(new Follower(replica, failedTakeovers()));
    }

    @Override
    void onTimer(long nowNanos) {
        if (nowNanos >= givesUpAt) {
            fail("no progress with promises of " + granted.keySet());
            return;
        }
        host.wakeBy(givesUpAt);
        adoption.onTimer(nowNanos);
        if (requested && nowNanos >= requestAgainAt) {
            requestMissing();
        } else if (requested) {
            host.wakeBy(requestAgainAt);
        }
        if (requested && log.lastIndex() == 0) {
            // The versions of all replicas may be known now.
            advance();
        }
    }
}
