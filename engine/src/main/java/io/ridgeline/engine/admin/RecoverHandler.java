package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.Recover;
import io.ridgeline.engine.command.AdminCommand.RecoveryCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;
import org.jspecify.annotations.Nullable;

/// Starts a `Recovery` if this replica can continue the partition.
record RecoverHandler(PartitionReplica replica, ReplicaLog log, ReplicaHost host) {
    @Nullable CommandResult handle(RecoveryCommand command) {
        if (replica.recovery().isActive()) {
            return new Refused(Kind.BUSY, "another recovery is under way; try again");
        }
        Refused refusal = check(command);
        if (refusal == null) {
            replica.recovery().start(command, () -> check(command));
        }
        return refusal;
    }

    private @Nullable Refused check(RecoveryCommand command) {
        if (command instanceof Recover alone && !log.last().equals(alone.expectedLast())) {
            return new Refused(
                    Kind.WRONG_STATE, "the log has changed since the dry run; repeat the dry run");
        } else if (replica.isStopped() && !(replica.isFenced() && command instanceof Recover)) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "this replica has stopped (%s); restart the node, or choose another replica"
                            .formatted(replica.role().stopReason()));
        } else if (log.memberships().isEmpty() || !log.isReadable()) {
            return new Refused(
                    Kind.CATCHING_UP,
                    "this replica is empty or damaged, or lacks an ancestor; choose another one");
        } else if (log.endEntry() == null
                && host.lineage().childrenOf(host.partition()).stream().anyMatch(host::hasBegun)) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "the partition has ended, and this replica lacks its end; choose another one, or restore a backup");
        } else if (replica.leadership().isLed()) {
            // The claim of a node that has just failed ends in a moment.
            return new Refused(
                    Kind.BUSY,
                    "another node coordinates the partition, so it needs no recovery; see the status");
        }
        return null;
    }
}
