package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.replica.Coordinator;
import io.ridgeline.engine.replica.PartitionReplica;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The steps that several handlers share.
final class Steps {
    static final CommandResult DONE = new CommandResult.Done();

    static final String NOT_RESERVED = "is not reserved for this restore; begin it first";

    private Steps() {}

    /// Runs a handler if the replica coordinates and knows its configuration.
    static @Nullable CommandResult onCoordinator(
            PartitionReplica replica, Function<Coordinator, @Nullable CommandResult> handler) {
        if (!(replica.role() instanceof Coordinator coordinator)) {
            return new CommandResult.NotCoordinator(replica.coordinator());
        }
        return replica.log().memberships().isEmpty()
                ? new Refused(Kind.CATCHING_UP, "the configuration is being repaired")
                : handler.apply(coordinator);
    }

    /// Runs a handler if the coordinator may append, and no other step is in flight. Otherwise the
    /// result is no refusal, so that the caller tries again for as long as it takes.
    static @Nullable CommandResult asRestoreStep(
            PartitionReplica replica, Function<Coordinator, @Nullable CommandResult> handler) {
        return onCoordinator(
                replica,
                role ->
                        role.admission().isOpen()
                                        && role.changes().isAllowed()
                                        && !role.restore().hasPageInFlight()
                                ? handler.apply(role)
                                : new CommandResult.NotCoordinator(null));
    }

    /// Appends the configuration for a command, which is answered once that is confirmed.
    static @Nullable Refused propose(
            ConfigurationChanges changes,
            AdminCommand command,
            Configuration next,
            EngineEvent event) {
        if (!changes.hasSpace(next.encode())) {
            return Refused.DISK_FULL;
        }
        changes.append(next, command.reply(), event);
        return null;
    }

    /// {@return a refusal that begins with the partition}
    static Refused refuse(AdminCommand command, Kind kind, String state) {
        return new Refused(kind, "partition " + command.partition() + " " + state);
    }
}
