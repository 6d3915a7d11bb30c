package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import org.jspecify.annotations.Nullable;

/// Gives a partition to the replica that should coordinate it, once that has caught up, after a
/// delay. A layout names this replica; without one, it is the oldest (M1, M2). While that replica
/// is away, another one in the preferred zone stands in for it (M20).
///
/// Preference never deposes a coordinator: failback is a transfer. A partition that an operator has
/// placed here stays, and a replica with a slow disk gets nothing (H13).
///
/// If the partition is to leave this node, a replica that stays gets it soon (N6). So does a well
/// replica if this node is sick (U7). Transfers that are not urgent start gradually (U12).
public final class Failback {
    /// The time between two calls of [#handOverTo] that take effect, in timeouts of a transfer.
    private static final int HANDOVER_INTERVAL_TRANSFERS = 5;

    private final ReplicaLog log;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final Replication replication;
    private final Transfer transfer;
    private final FailbackDelay delay;
    private final TransferRamp ramp;
    private boolean isEpochConfirmed;
    private boolean followsPreference;
    private boolean isStopPlanned;
    private long dueAt = Long.MAX_VALUE;
    private @Nullable NodeId candidate;

    /// Whether the delay is over, and `dueAt` is a time that the ramp has granted.
    private boolean isOnRamp;

    private long nextHandoverAt;

    /// The earliest time at which a sick node tries again. A transfer that fails holds up writes.
    private long nextEscapeAt;

    /// Starts without effect until [#begin].
    public Failback(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            Replication replication,
            Transfer transfer,
            FailbackDelay delay,
            TransferRamp ramp) {
        this.log = log;
        this.replicas = log.replicas();
        this.context = context;
        this.detector = detector;
        this.replication = replication;
        this.transfer = transfer;
        this.delay = delay;
        this.ramp = ramp;
        this.nextHandoverAt = context.now();
        this.nextEscapeAt = context.now();
    }

    /// The epoch is confirmed.
    ///
    /// @param reason the reason for the takeover
    public void begin(Reason reason) {
        isEpochConfirmed = true;
        followsPreference = reason != Reason.PLACED && context.timings().transferHoldNanos() > 0;
        review();
    }

    /// The node will stop in a few seconds: any well replica gets the partition, without the delay.
    public void onStopPlanned() {
        isStopPlanned = true;
        candidate = null;
        review();
    }

    private boolean isLeaving() {
        return !replicas.isPlacedOn(context.self())
                || (!log.memberships().isEmpty()
                        && log.memberships().latest().suspension(context.self()) != null);
    }

    private boolean isUrgent() {
        return isLeaving() || detector.isSick(context.self());
    }

    /// {@return the replica that should coordinate instead; null if there is none}
    private @Nullable NodeId successor() {
        if (isLeaving()) {
            return oldestLevelOrSick();
        } else if (isUrgent() || isStopPlanned) {
            return oldestLevel(false, false);
        } else if (!followsPreference) {
            return null;
        }
        return replicas.hasLayout() ? preferred() : oldestLevel(true, false);
    }

    /// {@return the replica that the layout prefers, if it is another one and has caught up}
    private @Nullable NodeId preferred() {
        Progress progress = replication.of(replicas.placement().nodes().getFirst());
        if (progress != null && isFit(progress) && !detector.isSick(progress.node)) {
            return progress.node;
        }
        NodeId standIn = detector.isPreferred(context.self()) ? null : oldestLevel(false, false);
        return standIn != null && detector.isPreferred(standIn) ? standIn : null;
    }

    /// Looks for a successor again, after nodes or their progress have changed.
    public void review() {
        if (!isEpochConfirmed || transfer.isActive()) {
            return;
        }
        NodeId successor = successor();
        if (successor == null) {
            candidate = null;
            dueAt = Long.MAX_VALUE;
        } else if (!successor.equals(candidate) || (isUrgent() && dueAt - urgentAt() > 0)) {
            candidate = successor;
            isOnRamp = false;
            dueAt = isUrgent() ? urgentAt() : context.now() + (isStopPlanned ? 0 : delay.nanos());
            context.wakeBy(dueAt);
        }
    }

    private long urgentAt() {
        long soon = context.now() + context.timings().stepNanos();
        return isLeaving() ? soon : Math.max(soon, nextEscapeAt);
    }

    /// Starts the transfer once the delay is over.
    public void onTimer(long nowNanos) {
        if (nowNanos >= dueAt && !isOnRamp && !isUrgent()) {
            isOnRamp = true;
            dueAt = ramp.reserve(nowNanos);
        }
        if (nowNanos < dueAt) {
            if (dueAt != Long.MAX_VALUE) {
                context.wakeBy(dueAt);
            }
            return;
        }
        dueAt = Long.MAX_VALUE;
        NodeId waited = candidate;
        candidate = null;
        NodeId successor = successor();
        if (successor == null || !successor.equals(waited) || transfer.isActive()) {
            review();
            return;
        }
        if (!isUrgent()) {
            delay.increase();
        } else if (!isLeaving()) {
            nextEscapeAt = nowNanos + 2 * context.timings().transferNanos();
        }
        start(successor);
    }

    /// Gives the partition at once to the oldest replica that has caught up, if there is one.
    public void handOver() {
        NodeId best = oldestLevelOrSick();
        if (best != null && !transfer.isActive()) {
            start(best);
        }
    }

    /// Gives the partition to a replica, if that has caught up. A transfer holds up all writes, so
    /// a failed one is repeated only after a pause.
    public void handOverTo(NodeId target) {
        Progress progress = replication.of(target);
        if (isEpochConfirmed
                && progress != null
                && isFit(progress)
                && !transfer.isActive()
                && context.now() >= nextHandoverAt) {
            nextHandoverAt =
                    context.now() + HANDOVER_INTERVAL_TRANSFERS * context.timings().transferNanos();
            start(target);
        }
    }

    private void start(NodeId target) {
        transfer.start(target, false, false, null);
        transfer.onProgress(replication.of(target));
    }

    /// A sick coordinator is better than none.
    private @Nullable NodeId oldestLevelOrSick() {
        NodeId well = oldestLevel(false, false);
        return well != null ? well : oldestLevel(false, true);
    }

    private @Nullable NodeId oldestLevel(boolean olderThanSelf, boolean mayBeSick) {
        @Nullable Incarnation oldest = olderThanSelf ? context.settings().self() : null;
        @Nullable NodeId found = null;
        for (Progress progress : replication.all()) {
            Incarnation incarnation = detector.incarnationOf(progress.node);
            if (incarnation != null
                    && (oldest == null || detector.comesBefore(incarnation, oldest))
                    && isFit(progress)
                    && (mayBeSick || !detector.isSick(progress.node))) {
                oldest = incarnation;
                found = progress.node;
            }
        }
        return found;
    }

    private boolean isFit(Progress progress) {
        return progress.acked > 0
                && replication.degradation(progress.node) == Degradation.NONE
                && replicas.isPlacedOn(progress.node)
                && !detector.isDiskSlow(progress.node);
    }
}
