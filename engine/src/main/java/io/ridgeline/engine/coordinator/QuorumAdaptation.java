package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Reduces the quorums of a partition while members are silent, and restores the write quorum once
/// they are back (A1 to A5). [AdaptationPolicy] chooses the quorums; this class chooses the time.
public final class QuorumAdaptation {
    private final ReplicaLog log;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final Replication replication;
    private final ConfigurationChanges changes;

    /// The members that cannot confirm writes, each with the time at which this was noticed.
    private final Map<NodeId, Long> silentSince = new TreeMap<>();

    /// Starts without knowing how long members have been silent.
    public QuorumAdaptation(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            Replication replication,
            ConfigurationChanges changes) {
        this.log = log;
        this.replicas = log.replicas();
        this.context = context;
        this.detector = detector;
        this.replication = replication;
        this.changes = changes;
    }

    /// Looks again, after nodes, their progress or the time have changed.
    public void review() {
        if (replicas.adaptation().mode() == AdaptationPolicy.Mode.OFF) {
            return;
        }
        Configuration latest = log.memberships().latest();
        observe(latest);
        // The epoch start need not be confirmed: it may be waiting for the silent members (C10).
        if (!changes.isLastConfirmed()) {
            return;
        }
        if (!silentSince.isEmpty()) {
            reduce(latest);
        } else if (replicas.quorumInUse().reduction() != QuorumInUse.Reduction.NONE) {
            restoreWriteQuorum(latest);
        }
    }

    private void observe(Configuration latest) {
        long now = context.now();
        silentSince.keySet().removeIf(node -> latest.storageId(node) == null);
        if (replication.countsItself()) {
            silentSince.remove(context.self());
        } else if (latest.storageId(context.self()) != null) {
            silentSince.putIfAbsent(context.self(), now);
        }
        for (Progress progress : replication.all()) {
            boolean responds = detector.isInContact(progress.node) && !progress.stalled;
            if (!responds || !progress.level) {
                progress.steadySince = Long.MAX_VALUE;
            } else if (progress.hasCaughtUp(log.watermark().index())) {
                progress.steadySince = Math.min(progress.steadySince, now);
            }
            UUID named = latest.storageId(progress.node);
            if (named == null || (responds && named.equals(progress.storageId))) {
                silentSince.remove(progress.node);
            } else {
                silentSince.putIfAbsent(progress.node, now);
            }
        }
    }

    private void reduce(Configuration latest) {
        AdaptationPolicy policy = replicas.adaptation();
        Quorum current = latest.quorum();
        int present = current.replicas() - silentSince.size();
        long since = Collections.max(silentSince.values());
        Quorum next = current;
        // A coordinator does not remove itself (N6).
        if (replication.countsItself() && hasPassed(since + policy.afterNanos())) {
            next = policy.choose(current, present, context.settings()::quorumOf);
        } else if (present < current.write()
                && hasPassed(since + context.timings().detectorNanos())) {
            // Writes are blocked, so this cannot wait (A2).
            next = policy.chooseWrite(current, present);
        }
        if (next.equals(current)) {
            return;
        }
        List<Member> members = new ArrayList<>(latest.members());
        if (next.replicas() < members.size()) {
            members.removeIf(member -> silentSince.containsKey(member.node()));
        }
        changes.propose(
                latest.withMembers(members, next),
                new EngineEvent.QuorumAdapted(
                        context.partition(), next, List.copyOf(silentSince.keySet())));
    }

    private void restoreWriteQuorum(Configuration latest) {
        Quorum configured = context.settings().quorumOf(latest.members().size());
        if (latest.quorum().write() >= configured.write() || !changes.isAllowed()) {
            return;
        }
        for (Progress progress : replication.all()) {
            if (latest.storageId(progress.node) != null && !hasPassedProbation(progress)) {
                return;
            }
        }
        changes.propose(
                latest.withQuorum(configured),
                new EngineEvent.QuorumSet(
                        context.partition(), configured.write(), configured.takeover()));
    }

    /// {@return whether a replica has kept up for so long that quorums may grow with it} (A5)
    boolean hasPassedProbation(Progress progress) {
        long nanos = replicas.adaptation().probationNanos();
        return nanos == 0
                || (progress.steadySince != Long.MAX_VALUE
                        && hasPassed(progress.steadySince + nanos));
    }

    /// {@return whether a time has come}; if not, the replica is woken then.
    private boolean hasPassed(long atNanos) {
        if (context.now() < atNanos) {
            context.wakeBy(atNanos);
            return false;
        }
        return true;
    }
}
