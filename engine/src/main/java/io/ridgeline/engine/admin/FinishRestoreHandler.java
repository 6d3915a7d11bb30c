package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.FinishRestore;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.Origin;
import org.jspecify.annotations.Nullable;

/// Opens a partition to clients once its `Restore` is complete.
record FinishRestoreHandler(ReplicaLog log, ConfigurationChanges changes) {
    @Nullable CommandResult handle(FinishRestore command) {
        Configuration latest = log.memberships().latest();
        Origin origin = latest.origin();
        if (origin == null || !origin.restoreId().equals(command.restoreId())) {
            return Steps.refuse(command, Kind.WRONG_STATE, Steps.NOT_RESERVED);
        } else if (origin.finished()) {
            return Steps.DONE;
        } else if (log.nextSequence() <= origin.lastSequence()) {
            return Steps.refuse(command, Kind.WRONG_STATE, "lacks events; repeat the restore");
        }
        return Steps.propose(
                changes,
                command,
                latest.restoring(origin.finishing(), latest.skipped()),
                new EngineEvent.RestoreChanged(command.partition(), true));
    }
}
