package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.ChangeQuorum;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.spi.quorum.Quorum;
import org.jspecify.annotations.Nullable;

/// Changes the write and takeover quorums.
record ChangeQuorumHandler(ReplicaLog log, ConfigurationChanges changes) {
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
        int inService = latest.counted((_, id) -> id.equals(Member.NO_STORAGE) ? -1 : 0).size();
        if (AdaptationPolicy.margin(quorum, inService) < 0) {
            // It could never be confirmed, and would block the return of the others.
            return new Refused(
                    Kind.WRONG_STATE,
                    "only %d replicas are in service; return the others first"
                            .formatted(inService));
        }
        if (command.dryRun()) {
            return Steps.DONE;
        }
        changes.append(
                latest.withQuorum(quorum),
                command.reply(),
                new EngineEvent.QuorumSet(command.partition(), quorum.write(), quorum.takeover()));
        return null;
    }
}
