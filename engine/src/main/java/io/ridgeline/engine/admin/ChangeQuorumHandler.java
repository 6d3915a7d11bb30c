package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.ChangeQuorum;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.coordinator.Replication;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import org.jspecify.annotations.Nullable;

/// Changes the write and takeover quorums, if the members can confirm the change now.
record ChangeQuorumHandler(
        ReplicaLog log,
        ReplicaContext context,
        ConfigurationChanges changes,
        Replication replication) {
    @Nullable CommandResult handle(ChangeQuorum command) {
        if (!changes.isAllowed()) {
            return Refused.BUSY;
        }
        Configuration latest = log.memberships().latest();
        Quorum quorum;
        try {
            quorum = new Quorum(latest.members().size(), command.write(), command.takeover());
        } catch (IllegalArgumentException e) {
            return new Refused(Kind.INVALID, String.valueOf(e.getMessage()));
        }
        if (quorum.equals(latest.quorum())) {
            return Steps.DONE;
        }
        Configuration next = latest.withQuorum(quorum);
        Refused refusal = check(latest, next);
        if (refusal != null) {
            return refusal;
        } else if (command.dryRun()) {
            return Steps.DONE;
        }
        changes.append(
                next,
                command.reply(),
                new EngineEvent.QuorumSet(command.partition(), quorum.write(), quorum.takeover()));
        return null;
    }

    /// A change that cannot be confirmed would block all writes, and all changes that could help.
    private @Nullable Refused check(Configuration latest, Configuration next) {
        Quorum quorum = next.quorum();
        int inService = latest.counted((_, id) -> id.equals(Member.NO_STORAGE) ? -1 : 0).size();
        int confirming = latest.counted((node, _) -> confirms(node) ? 0 : -1).size();
        int needed = Math.max(quorum.write(), latest.neededToConfirm(next));
        int configured = context.settings().quorumOf(quorum.replicas()).write();
        if (AdaptationPolicy.margin(quorum, inService) < 0) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "only %d replicas are in service; return the others first"
                            .formatted(inService));
        } else if (confirming < needed) {
            return new Refused(
                    Kind.REPLICAS_UNAVAILABLE,
                    "the change needs %d replicas that confirm writes, and there are %d; start or repair the others first"
                            .formatted(needed, confirming));
        } else if (log.replicas().adaptation().mode() != AdaptationPolicy.Mode.OFF
                && quorum.write() < configured
                && confirming == quorum.replicas()) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "ridgeline.quorum.adapt would raise the write quorum to the configured %d again; change the configuration instead"
                            .formatted(configured));
        }
        return changes.hasSpace(next.encode()) ? null : Refused.DISK_FULL;
    }

    private boolean confirms(NodeId node) {
        return switch (replication.degradation(node)) {
            case NONE, DAMAGED -> true;
            case DRAINED, SILENT, STALLED, JOINING, BEHIND -> false;
        };
    }
}
