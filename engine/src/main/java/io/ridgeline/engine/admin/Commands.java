package io.ridgeline.engine.admin;

import static io.ridgeline.engine.admin.Steps.asRestoreStep;
import static io.ridgeline.engine.admin.Steps.onCoordinator;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.BeginRestore;
import io.ridgeline.engine.command.AdminCommand.ChangeQuorum;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica;
import io.ridgeline.engine.command.AdminCommand.FinishRestore;
import io.ridgeline.engine.command.AdminCommand.FinishUpgrade;
import io.ridgeline.engine.command.AdminCommand.RecoveryCommand;
import io.ridgeline.engine.command.AdminCommand.Rejoin;
import io.ridgeline.engine.command.AdminCommand.RestoreTransactions;
import io.ridgeline.engine.command.AdminCommand.SkipEvent;
import io.ridgeline.engine.command.AdminCommand.SyncReplica;
import io.ridgeline.engine.command.AdminCommand.TransferCoordinator;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.replica.ReplicaHost;
import org.jspecify.annotations.Nullable;

/// Passes each command to its handler, with the parts of the replica that the handler needs.
///
/// A handler returns the result, or null if it has started something that replies later.
public final class Commands {
    private Commands() {}

    /// Executes a command on a replica.
    public static void execute(AdminCommand command, PartitionReplica replica) {
        CommandResult result = onReplica(command, replica);
        if (result != null) {
            command.reply().accept(result);
        }
    }

    private static @Nullable CommandResult onReplica(
            AdminCommand command, PartitionReplica replica) {
        ReplicaLog log = replica.log();
        ReplicaHost host = replica.host();
        return switch (command) {
            case SyncReplica _ -> new SyncReplicaHandler(replica).handle();
            case RecoveryCommand recover -> new RecoverHandler(replica, log, host).handle(recover);
            case Rejoin rejoin -> new RejoinHandler(replica, log, host).handle(rejoin);
            case TransferCoordinator transfer ->
                    new TransferHandler(replica, log, host).handle(transfer);
            case ChangeQuorum change ->
                    onCoordinator(
                            replica,
                            role ->
                                    new ChangeQuorumHandler(
                                                    log, host, role.changes(), role.replication())
                                            .handle(change));
            case SkipEvent skip ->
                    onCoordinator(
                            replica,
                            role -> new SkipEventHandler(log, role.changes()).handle(skip));
            case FinishUpgrade finish ->
                    onCoordinator(
                            replica,
                            role ->
                                    new FinishUpgradeHandler(log, role.changes(), role.upgrade())
                                            .handle(finish));
            case ChangeReplica change ->
                    onCoordinator(
                            replica,
                            role ->
                                    new ChangeReplicaHandler(
                                                    log,
                                                    host,
                                                    role.changes(),
                                                    role.replication(),
                                                    role.failback())
                                            .handle(change));
            case BeginRestore begin ->
                    asRestoreStep(
                            replica,
                            role -> new BeginRestoreHandler(log, role.changes()).handle(begin));
            case RestoreTransactions page ->
                    asRestoreStep(
                            replica,
                            role ->
                                    new RestoreTransactionsHandler(log, host, role.restore())
                                            .handle(page));
            case FinishRestore finish ->
                    asRestoreStep(
                            replica,
                            role -> new FinishRestoreHandler(log, role.changes()).handle(finish));
        };
    }
}
