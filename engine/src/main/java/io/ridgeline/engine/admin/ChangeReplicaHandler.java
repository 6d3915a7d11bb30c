package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.ChangeReplica;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica.Action;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.coordinator.Failback;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.Suspension;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.spi.NodeId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Drains, returns or rebuilds a replica, if the others remain a quorum (N9).
record ChangeReplicaHandler(
        ReplicaLog log,
        ReplicaContext context,
        ConfigurationChanges changes,
        Replication replication,
        Failback failback) {
    @Nullable CommandResult handle(ChangeReplica command) {
        Configuration latest = log.memberships().latest();
        Configuration next = changed(latest, command);
        Refused refusal = check(latest, next, command);
        if (refusal != null) {
            return refusal;
        } else if (command.dryRun() || next.equals(latest)) {
            return Steps.DONE;
        } else if (command.action() != Action.RETURN && command.node().equals(context.self())) {
            // The caller repeats the command at the next coordinator.
            failback.handOver();
            return new CommandResult.NotCoordinator(null);
        }
        return Steps.propose(
                changes,
                command,
                next,
                new EngineEvent.ReplicaChanged(
                        command.partition(), command.node(), command.action()));
    }

    private static Configuration changed(Configuration latest, ChangeReplica command) {
        NodeId node = command.node();
        if (command.action() == Action.RETURN) {
            return latest.isDrained(node) ? latest.resuming(node) : latest;
        }
        Suspension known = latest.suspension(node);
        UUID storageId = known == null ? latest.storageId(node) : known.storageId();
        boolean rebuild = command.action() == Action.REBUILD;
        return storageId == null || (known != null && known.rebuild() == rebuild)
                ? latest
                : latest.suspending(new Suspension(node, storageId, rebuild));
    }

    private @Nullable Refused check(
            Configuration latest, Configuration next, ChangeReplica command) {
        NodeId node = command.node();
        Suspension known = latest.suspension(node);
        UUID named = latest.storageId(node);
        if (!changes.isAllowed()) {
            return Refused.BUSY;
        } else if (named == null && known == null) {
            return new Refused(
                    Kind.INVALID,
                    "%s is not a member of the partition; choose one of %s"
                            .formatted(node, log.memberships().nodes()));
        } else if (command.action() == Action.RETURN || next.equals(latest)) {
            return null;
        } else if (known == null ? Member.NO_STORAGE.equals(named) : known.rebuild()) {
            return new Refused(
                    Kind.CATCHING_UP,
                    "the replica on %s is joining; wait until it has caught up".formatted(node));
        }
        int intact =
                next.counted((each, _) -> isIntact(each) && !each.equals(node) ? 0 : -1).size();
        int margin = AdaptationPolicy.margin(next.quorum(), intact);
        return margin >= 0
                ? null
                : new Refused(
                        Kind.REPLICAS_UNAVAILABLE,
                        "a quorum needs %d intact copies, and without %s there would be %d; start or repair the other replicas first"
                                .formatted(intact - margin, node, intact));
    }

    private boolean isIntact(NodeId node) {
        return replication.degradation(node) == Degradation.NONE;
    }
}
