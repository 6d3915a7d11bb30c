package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.BeginRestore;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.Origin;
import org.jspecify.annotations.Nullable;

/// Reserves an unused partition for a `Restore` (B1).
record BeginRestoreHandler(ReplicaLog log, ConfigurationChanges changes) {
    @Nullable CommandResult handle(BeginRestore command) {
        Configuration latest = log.memberships().latest();
        Origin origin = Origin.AWAITED.equals(latest.origin()) ? null : latest.origin();
        if (origin != null && origin.restoreId().equals(command.origin().restoreId())) {
            return Steps.DONE;
        } else if (origin != null && !origin.finished()) {
            return Steps.refuse(
                    command,
                    Kind.WRONG_STATE,
                    "is being restored from another backup or to another point; repeat that restore, or use a new cluster");
        } else if (origin != null
                || log.nextSequence() > 0
                || log.promises().history() != 0
                || latest.endEntry() != null) {
            return Steps.refuse(
                    command,
                    Kind.WRONG_STATE,
                    "has been used; check that the command is connected to a new, empty cluster, and keep clients away from it. To repeat a restore, name the same backup, time or position");
        } else if (command.dryRun()) {
            return Steps.DONE;
        }
        return Steps.propose(
                changes,
                command,
                latest.restoring(command.origin(), command.skipped()),
                new EngineEvent.RestoreChanged(command.partition(), false));
    }
}
