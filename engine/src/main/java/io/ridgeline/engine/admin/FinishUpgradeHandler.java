package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.FinishUpgrade;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.coordinator.LogVersionUpgrade;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.spi.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Raises the log version at once, if all members speak the newest one (V2).
record FinishUpgradeHandler(
        ReplicaLog log, ConfigurationChanges changes, LogVersionUpgrade upgrade) {
    @Nullable CommandResult handle(FinishUpgrade command) {
        int newest = upgrade.newest();
        List<NodeId> blocking = upgrade.blocking();
        if (log.memberships().confirmed().logVersion() >= newest) {
            return Steps.DONE;
        } else if (!blocking.isEmpty()) {
            return new Refused(
                    Kind.REPLICAS_UNAVAILABLE,
                    "not all members speak version %d: %s; upgrade or start them"
                            .formatted(newest, blocking));
        } else if (!changes.isAllowed()) {
            return Refused.BUSY;
        }
        return Steps.propose(
                changes,
                command,
                log.memberships().latest().withLogVersion(newest),
                new EngineEvent.LogVersionRaised(command.partition(), newest));
    }
}
