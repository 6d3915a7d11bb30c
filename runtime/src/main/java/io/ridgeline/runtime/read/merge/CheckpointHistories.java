package io.ridgeline.runtime.read.merge;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Ordinals;
import java.util.Collection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Checks that no recovery and no restore has given up events that lie before a checkpoint.
///
/// The ordinals of lost events are unknown. So the checkpoint is valid only if it is at or before
/// an event that has survived, or the time up to which a copy of the data is complete.
///
/// @param original the cluster of the checkpoint if this one was restored from it; otherwise null
record CheckpointHistories(OpaqueCheckpoint checkpoint, @Nullable UUID original) {
    /// @throws RefusedException if a reader with this checkpoint may have seen lost events
    void require(Collection<Partition> selected) {
        if (checkpoint.ordinal() < 0) {
            return;
        }
        // A restore cuts all partitions at one time, except for those that end early.
        if (original != null && selected.stream().noneMatch(this::hasSurvivor)) {
            throw new RefusedException(
                    lost(
                            "this cluster was restored from a backup that ends before the checkpoint"));
        }
        for (Partition partition : selected) {
            int history = ConfirmedLog.readableState(partition).history();
            int expected = original == null ? checkpoint.historyOf(partition.id()) : 0;
            if (expected > history && partition.replicas().size() > 1) {
                // This replica may have missed the recovery.
                throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
            } else if (expected != history
                    && partition.withAncestors().stream().noneMatch(this::hasSurvivor)) {
                throw new RefusedException(
                        lost("partition %s was recovered as a last resort or continues from a copy, and may have lost events before the checkpoint"
                                        .formatted(partition.id()))
                                .in(partition.id())
                                .with("history", history));
            } else if (endsEarly(partition)
                    && partition.withAncestors().stream().noneMatch(this::hasSurvivor)) {
                throw new RefusedException(
                        lost("partition %s was restored to a position before the checkpoint"
                                        .formatted(partition.id()))
                                .in(partition.id()));
            }
        }
    }

    private boolean endsEarly(Partition partition) {
        Origin origin = partition.published().origin();
        return original != null
                && origin != null
                && origin.endsEarly(original, checkpoint.historyOf(partition.id()));
    }

    /// {@return whether the partition has all events of the checkpoint's history up to the
    /// checkpoint}
    private boolean hasSurvivor(Partition partition) {
        if (!partition.servesReads()) {
            return false;
        }
        PartitionView state = ConfirmedLog.readableState(partition);
        int history = checkpoint.historyOf(partition.id());
        long completeMillis = original == null ? state.completeUntilMillis(history) : -1;
        if (completeMillis > 0
                && checkpoint.ordinal() <= Ordinals.lastAtMicros(completeMillis * 1_000)) {
            return true;
        }
        long shared =
                Math.min(
                        original == null
                                ? state.lastSharedSequence(history)
                                : state.lastRestoredSequence(original, history),
                        state.lastVisibleSequence());
        return shared >= 0
                && ConfirmedLog.of(partition, state).ordinalAt(shared) >= checkpoint.ordinal();
    }

    private Refusal lost(String reason) {
        return Refusal.of(
                        ErrorCode.HISTORY_MISMATCH,
                        reason
                                + ": discard everything that was derived from the lost events, and continue from an earlier checkpoint or after ordinal "
                                + checkpoint.ordinal())
                .with("ordinal", checkpoint.ordinal());
    }
}
