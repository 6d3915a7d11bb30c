package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.TransferCoordinator;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.coordinator.Transfer;
import io.ridgeline.engine.log.EpochStart.Reason;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.replica.Candidate;
import io.ridgeline.engine.replica.Coordinator;
import io.ridgeline.engine.replica.Follower;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;
import io.ridgeline.spi.NodeId;
import org.jspecify.annotations.Nullable;

/// Starts a [Transfer] on the coordinator, or a takeover on the target of a forced one.
record TransferHandler(PartitionReplica replica, ReplicaLog log, ReplicaHost host) {
    @Nullable CommandResult handle(TransferCoordinator command) {
        if (!command.forced()
                || !command.target().equals(host.self())
                || !(replica.role() instanceof Follower)) {
            return Steps.onCoordinator(replica, role -> transfer(command, role));
        } else if (!log.replicas().isVoter() || !log.isIntact()) {
            return new Refused(Kind.CATCHING_UP, "the replica here may not coordinate");
        }
        Candidate.start(replica, Reason.PLACED, 0);
        return new CommandResult.Unknown("takeover begun");
    }

    private @Nullable CommandResult transfer(TransferCoordinator command, Coordinator role) {
        NodeId target = command.target();
        Transfer transfer = role.transfer();
        if (target.equals(host.self())) {
            return Steps.DONE;
        } else if (log.memberships().latest().storageId(target) == null) {
            // A replica that the layout has just added becomes a member once it has caught up.
            Kind kind =
                    log.replicas().placement().nodes().contains(target)
                            ? Kind.CATCHING_UP
                            : Kind.INVALID;
            return new Refused(kind, target + " is not a replica of the partition");
        } else if (log.memberships().latest().suspension(target) != null) {
            return new Refused(
                    Kind.WRONG_STATE, target + " is out of service; choose another replica");
        } else if (transfer.isActive()) {
            return new Refused(Kind.BUSY, "another transfer is under way");
        }
        transfer.start(target, command.forced(), true, command.reply());
        transfer.onProgress(role.replication().of(target));
        return null;
    }
}
