package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica.Action;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.Suspension;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.spi.NodeId;
import java.util.UUID;

/// Drains, returns and rebuilds replicas for an operator (N9).
///
/// A replica deletes its data only after the others have confirmed its [Suspension] without it, so
/// a write quorum of them has all of its confirmed entries.
public final class Suspensions {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Replication replication;
    private final ConfigurationChanges changes;
    private final Failback failback;
    private long remindAt = Long.MIN_VALUE;

    /// @param failback hands the partition over if this replica is to be suspended
    public Suspensions(
            ReplicaLog log,
            ReplicaContext context,
            Replication replication,
            ConfigurationChanges changes,
            Failback failback) {
        this.log = log;
        this.context = context;
        this.replication = replication;
        this.changes = changes;
        this.failback = failback;
    }

    /// Executes or checks a command.
    public void onCommand(ChangeReplica command) {
        Configuration latest = log.memberships().latest();
        Configuration next = changed(latest, command);
        String refusal = refusal(latest, next, command);
        if (!refusal.isEmpty()) {
            command.reply().accept(new CommandResult.Refused(Kind.BUSY, refusal));
        } else if (command.dryRun() || next.equals(latest)) {
            command.reply().accept(new CommandResult.Done());
        } else if (command.action() != Action.RETURN && command.node().equals(context.self())) {
            // The caller repeats the command at the next coordinator.
            failback.handOver();
            command.reply().accept(new CommandResult.NotCoordinator(null));
        } else {
            changes.propose(
                    next,
                    command.reply(),
                    new EngineEvent.ReplicaChanged(
                            context.partition(), command.node(), command.action()));
        }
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

    /// {@return why a command cannot be executed; empty if it can}
    private String refusal(Configuration latest, Configuration next, ChangeReplica command) {
        NodeId node = command.node();
        Suspension known = latest.suspension(node);
        UUID named = latest.storageId(node);
        if (!changes.isAllowed()) {
            return ConfigurationChanges.BUSY;
        } else if (latest.logVersion() < Protocol.MEMBERSHIP_CHANGES) {
            return "the log uses version %d, and this needs version %d: finish the upgrade"
                    .formatted(latest.logVersion(), Protocol.MEMBERSHIP_CHANGES);
        } else if (named == null && known == null) {
            return "%s is not a member of the partition; choose one of %s"
                    .formatted(node, log.memberships().nodes());
        } else if (command.action() == Action.RETURN || next.equals(latest)) {
            return "";
        } else if (known == null ? Member.NO_STORAGE.equals(named) : known.rebuild()) {
            return "the replica on %s is joining; wait until it has caught up".formatted(node);
        }
        int intact =
                next.counted((each, _) -> isIntact(each) && !each.equals(node) ? 0 : -1).size();
        int margin = AdaptationPolicy.margin(next.quorum(), intact);
        return margin >= 0
                ? ""
                : "a quorum needs %d intact copies, and without %s there would be %d; start or repair the other replicas first"
                        .formatted(intact - margin, node, intact);
    }

    private boolean isIntact(NodeId node) {
        return replication.degradation(node) == Degradation.NONE;
    }

    /// Tells the replicas that are to be rebuilt to delete their data, until they are readmitted.
    public void review() {
        if (!log.isSettled() || log.memberships().latest().suspensions().isEmpty()) {
            return;
        }
        boolean isDue = context.now() >= remindAt;
        for (Suspension suspension : log.memberships().latest().suspensions()) {
            if (suspension.rebuild() && replication.of(suspension.node()) != null) {
                if (isDue) {
                    remindAt = context.now() + context.timings().detectorNanos();
                    replication.remove(suspension.node(), suspension.storageId());
                }
                context.wakeBy(remindAt);
            }
        }
    }
}
