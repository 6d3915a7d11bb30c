package io.ridgeline.engine.replica;

import io.ridgeline.engine.log.LosslessRecovery;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.Takeover.RecoveryNotice;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Notices that both halves of a partition were recovered without loss, each without the other
/// (F7). Both may have acknowledged writes since, in the same history.
///
/// The survivors of a recovery keep telling the nodes that it has left out. A replica that finds a
/// rival is fenced, and tells them all the more, so that both halves stop.
final class RivalRecoveries {
    private final ReplicaLog log;
    private final ReplicaHost host;

    /// The nodes that have told of a rival. The layout may have replaced them.
    private final SortedSet<NodeId> rivals = new TreeSet<>();

    private long noticeAt = Long.MAX_VALUE;

    RivalRecoveries(ReplicaLog log, ReplicaHost host) {
        this.log = log;
        this.host = host;
    }

    /// Starts the notices, after the log may have got a recovery.
    void review() {
        if (noticeAt == Long.MAX_VALUE && contested() != null) {
            noticeAt = host.now();
            host.wakeBy(noticeAt);
        }
    }

    /// {@return the last recovery if it is open, or has a rival; else null}
    @Nullable LosslessRecovery contested() {
        LosslessRecovery last = lastRecovery();
        return last != null && (last.isOpen() || isFound()) ? last : null;
    }

    private @Nullable LosslessRecovery lastRecovery() {
        return log.memberships().isEmpty() ? null : log.memberships().latest().recovery();
    }

    /// {@return whether a rival has been found}
    boolean isFound() {
        return !rivals.isEmpty();
    }

    void onTimer(long nowNanos) {
        if (noticeAt == Long.MAX_VALUE) {
            return;
        }
        LosslessRecovery recovery = contested();
        if (recovery == null) {
            noticeAt = Long.MAX_VALUE;
            return;
        }
        if (nowNanos >= noticeAt) {
            noticeAt = nowNanos + host.timings().stepNanos();
            if (isConfirmed(recovery)) {
                tellFormerMembers(recovery);
            }
        }
        host.wakeBy(noticeAt);
    }

    private void tellFormerMembers(LosslessRecovery recovery) {
        RecoveryNotice notice =
                new RecoveryNotice(log.promises().header(), recovery.number(), recovery.epoch());
        SortedSet<NodeId> others = new TreeSet<>(log.replicas().placement().nodes());
        others.removeAll(log.memberships().nodes());
        others.remove(host.self());
        others.addAll(rivals);
        others.forEach(node -> host.send(node, Lane.CONTROL, notice));
    }

    /// {@return whether a notice is the first sign of a rival}
    boolean onNotice(NodeId sender, RecoveryNotice notice) {
        LosslessRecovery own = lastRecovery();
        if (own == null
                || !isConfirmed(own)
                || own.number() != notice.number()
                || own.epoch() == notice.recoveryEpoch()) {
            return false;
        }
        return add(sender);
    }

    /// A coordinator lacks entries that are confirmed here.
    ///
    /// @return whether that is the first sign of a rival, since the recovery has left its node out
    boolean onDivergence(NodeId coordinator) {
        LosslessRecovery own = contested();
        return own != null
                && isConfirmed(own)
                && !log.memberships().nodes().contains(coordinator)
                && add(coordinator);
    }

    private boolean add(NodeId rival) {
        boolean isFirst = !isFound();
        rivals.add(rival);
        review();
        return isFirst;
    }

    /// An operator has chosen this replica to continue the partition.
    void onChosen() {
        rivals.clear();
    }

    /// A recovery that was never confirmed may be replaced like any other entry.
    private boolean isConfirmed(LosslessRecovery recovery) {
        return log.watermark().epoch() >= recovery.epoch();
    }
}
