package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.Rejoin;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;

/// Deletes a fenced replica, unless it may be the last copy (F3).
record RejoinHandler(PartitionReplica replica, ReplicaLog log, ReplicaHost host) {
    CommandResult handle(Rejoin command) {
        if (!replica.isFenced()) {
            return new Refused(
                    Kind.WRONG_STATE, "the replica on this node is not fenced; see the status");
        } else if (!log.last().equals(command.expectedLast())) {
            return new Refused(
                    Kind.WRONG_STATE, "the log has changed since its export; export it again");
        } else if (!replica.leadership().isLed() && !log.ancestry().isGivenUp()) {
            return new Refused(
                    Kind.REPLICAS_UNAVAILABLE,
                    host.lineage().parentsOf(host.partition()).isEmpty()
                            ? "the recovered partition has no coordinator, so this may be its last copy; start the other replicas first"
                            : "the partition has no coordinator, so this may be its last copy; start the other replicas, let its parents rejoin, and repeat this once they have caught up");
        }
        host.remove();
        return Steps.DONE;
    }
}
