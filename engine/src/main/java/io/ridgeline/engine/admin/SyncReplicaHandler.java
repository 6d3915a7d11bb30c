package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.replica.Follower;
import io.ridgeline.engine.replica.PartitionReplica;
import org.jspecify.annotations.Nullable;

/// Lets the replica on this node catch up at once.
record SyncReplicaHandler(PartitionReplica replica) {
    @Nullable CommandResult handle() {
        String reason = replica.role().stopReason();
        if (replica.isFenced()) {
            return new Refused(Kind.WRONG_STATE, reason);
        } else if (replica.isStopped()) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "the replica has stopped (%s); restart its node, or rebuild it"
                            .formatted(reason));
        } else if (replica.role() instanceof Follower follower) {
            follower.hurry();
            return Steps.DONE;
        }
        return Steps.onCoordinator(replica, _ -> Steps.DONE);
    }
}
