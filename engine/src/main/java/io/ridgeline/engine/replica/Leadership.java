package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.NodeMap;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which other node leads the partition, as far as this replica knows.
///
/// A claim from a digest is valid until the node's next digest. A claim that follows from another
/// message expires unless a digest confirms it, because the message may have been delayed for long.
public final class Leadership {
    private final ReplicaLog log;
    private final Promises promises;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final NodeMap<Claim> claims = new NodeMap<>();
    private @Nullable Incarnation coordinator;
    private long coordinatorEpoch;
    private long heardEpoch;

    private record Claim(NodeId node, long epoch, Phase phase, long untilNanos) {}

    Leadership(ReplicaLog log, ReplicaContext context, FailureDetector detector) {
        this.log = log;
        this.promises = log.promises();
        this.context = context;
        this.detector = detector;
        this.heardEpoch = promises.epoch();
    }

    // ---- epochs ----

    /// Notes an epoch that another node has mentioned.
    void hear(long epoch) {
        heardEpoch = Math.max(heardEpoch, epoch);
    }

    /// {@return the highest epoch that was mentioned}
    long heardEpoch() {
        return heardEpoch;
    }

    // ---- the coordinator ----

    /// Accepts an incarnation as the coordinator of an epoch.
    void follow(Incarnation sender, long epoch) {
        if (coordinatorEpoch != epoch || coordinator == null) {
            coordinator = sender;
            coordinatorEpoch = epoch;
            context.publish();
        }
    }

    /// {@return the coordinator of an epoch, if this replica has accepted one}
    @Nullable Incarnation coordinatorOf(long epoch) {
        return coordinatorEpoch == epoch ? coordinator : null;
    }

    /// {@return the highest epoch that is promised or has a known coordinator}
    long epoch() {
        return Math.max(promises.epoch(), coordinatorEpoch);
    }

    /// {@return the other node that coordinates the partition; null if it is not known}
    @Nullable NodeId coordinator() {
        @Nullable NodeId best = null;
        long epoch = promises.epoch();
        if (coordinator != null && coordinatorEpoch >= epoch) {
            // A former member learns of later coordinators only from their claims.
            best = coordinator.node();
            epoch = coordinatorEpoch + 1;
        }
        for (Claim claim : claims.values()) {
            if (claim.phase() == Phase.COORDINATING && claim.epoch() >= epoch) {
                best = claim.node();
                epoch = claim.epoch();
            }
        }
        return best;
    }

    // ---- claims ----

    /// Takes a claim from a node's digest.
    void onDigest(NodeId node, long epoch, Phase phase) {
        Claim known = claims.get(node);
        if (known != null && known.epoch() > epoch) {
            return;
        }
        // A claim of nothing is kept, too: delayed messages of the same epoch must not count as a
        // claim to lead (H4).
        claims.put(node, new Claim(node, epoch, phase, Long.MAX_VALUE));
    }

    /// Concludes from another message that a node leads. That counts for a while.
    public void infer(NodeId node, long epoch, Phase phase) {
        long until = context.now() + context.timings().takeoverNanos();
        Claim known = claims.get(node);
        if (known != null
                && (known.epoch() > epoch
                        || (known.epoch() == epoch && known.untilNanos() >= until))) {
            return;
        }
        claims.put(node, new Claim(node, epoch, phase, until));
        context.wakeBy(until);
    }

    /// Removes the claims that have expired.
    void onTimer(long nowNanos) {
        claims.removeIf(claim -> claim.untilNanos() <= nowNanos);
        for (Claim claim : claims.values()) {
            if (claim.untilNanos() != Long.MAX_VALUE) {
                context.wakeBy(claim.untilNanos());
            }
        }
    }

    /// Removes the claim of a node that was restarted.
    void forget(NodeId node) {
        claims.removeIf(claim -> claim.node().equals(node));
    }

    /// {@return whether a live node claims to coordinate or to take over, in an epoch that this
    /// replica would accept}
    public boolean isLed() {
        return isLed(detector::isAlive);
    }

    private boolean isLed(Predicate<NodeId> inReach) {
        long now = context.now();
        for (Claim claim : claims.values()) {
            if (claim.epoch() >= promises.epoch()
                    && claim.phase() != Phase.NONE
                    && claim.untilNanos() > now
                    && inReach.test(claim.node())) {
                return true;
            }
        }
        return false;
    }

    /// {@return whether the claims of all other members are known}
    boolean claimsKnown() {
        for (NodeId member : log.replicas().nodes()) {
            if (!member.equals(context.self()) && !detector.claimsKnown(member)) {
                return false;
            }
        }
        return true;
    }

    /// {@return this replica's answer to a poll}
    ///
    /// @param leads whether this replica itself claims to lead
    public PollAnswer pollAnswer(long nonce, boolean leads) {
        // The sender has waited for its turn, so a node without a connection counts as gone.
        boolean gone =
                !leads
                        && !isLed(node -> detector.isAlive(node) && detector.isConnected(node))
                        && claimsKnown();
        return new PollAnswer(
                promises.header(),
                nonce,
                gone,
                log.replicas().isVoter() || promises.mayBeFoundingMember(),
                log.isIntact(),
                log.last(),
                log.watermark());
    }
}
