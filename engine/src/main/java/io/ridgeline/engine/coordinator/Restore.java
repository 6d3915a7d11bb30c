package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.IdCheck;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fills an empty partition with the transactions of a backup, unchanged.
///
/// One configuration entry begins the restore, and another one finishes it. Between them, clients
/// cannot append (B1), so the length of the log tells any coordinator where to continue (B2).
public final class Restore {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Replication replication;
    private final ConfigurationChanges changes;
    private final IdCheck ids;

    /// The reply for the only page in flight.
    private @Nullable Consumer<CommandResult> waiting;

    private long waitingIndex;

    /// Continues the restore that the log shows, if there is one.
    public Restore(
            ReplicaLog log,
            ReplicaContext context,
            Replication replication,
            ConfigurationChanges changes) {
        this.log = log;
        this.context = context;
        this.replication = replication;
        this.changes = changes;
        this.ids = new IdCheck(log);
    }

    /// {@return whether the appends of clients must be refused}
    public boolean isActive() {
        Origin origin = log.memberships().isEmpty() ? null : log.memberships().latest().origin();
        return origin != null && !origin.finished();
    }

    /// Executes a step.
    ///
    /// @param mayAppend whether the coordinator accepts writes at the moment
    public void onCommand(AdminCommand.RestoreStep step, boolean mayAppend) {
        if (!mayAppend || !changes.isAllowed() || waiting != null) {
            // Unlike a refusal, this makes the caller try again.
            step.reply().accept(new CommandResult.NotCoordinator(null));
            return;
        }
        Configuration latest = log.memberships().latest();
        switch (step) {
            case AdminCommand.BeginRestore begin -> begin(begin, latest);
            case AdminCommand.RestoreTransactions page -> append(page, latest.origin());
            case AdminCommand.FinishRestore finish -> finish(finish, latest);
        }
    }

    private void begin(AdminCommand.BeginRestore command, Configuration latest) {
        Origin origin = Origin.AWAITED.equals(latest.origin()) ? null : latest.origin();
        if (origin != null && origin.restoreId().equals(command.origin().restoreId())) {
            command.reply().accept(new CommandResult.Done());
        } else if (origin != null && !origin.finished()) {
            refuse(
                    command,
                    "is being restored from another backup or to another point; repeat that restore, or use a new cluster");
        } else if (origin != null
                || log.nextSequence() > 0
                || log.history() != 0
                || latest.endEntry() != null) {
            refuse(
                    command,
                    "has been used; restore into a new cluster, and keep clients away from it");
        } else if (latest.logVersion() < Protocol.RESTORES) {
            refuse(command, "has an old log version; finish the upgrade");
        } else if (command.dryRun()) {
            command.reply().accept(new CommandResult.Done());
        } else {
            changes.propose(
                    latest.restoring(command.origin(), command.skipped()),
                    command.reply(),
                    new EngineEvent.RestoreChanged(context.partition(), false));
        }
    }

    private void append(AdminCommand.RestoreTransactions page, @Nullable Origin origin) {
        if (origin == null || !origin.restoreId().equals(page.restoreId())) {
            refuse(page, "is not reserved for this restore; begin it first");
            return;
        }
        page.transactions().forEach(log.ancestry()::prefetch);
        try {
            for (Transaction transaction : page.transactions()) {
                if (transaction.lastSequence() < log.nextSequence()) {
                    continue;
                }
                String obstacle = obstacle(transaction, origin);
                if (!obstacle.isEmpty()) {
                    refuse(
                            page,
                            "cannot take event " + transaction.firstSequence() + ": " + obstacle);
                    return;
                }
                Entry entry =
                        Entry.of(
                                context.partition(),
                                new LogPosition(log.lastIndex() + 1, log.promised()),
                                transaction);
                log.append(entry);
                replication.add(entry);
                context.touch();
            }
        } catch (StorageException e) {
            onStorageFailure(page, e);
            return;
        }
        waiting = page.reply();
        waitingIndex = log.lastIndex();
        onConfirmed(log.watermark().index());
    }

    /// {@return why a transaction cannot be the next one; empty if it can}
    private String obstacle(Transaction transaction, Origin origin) {
        if (transaction.firstSequence() != log.nextSequence()) {
            return "the next sequence is %d; repeat the restore".formatted(log.nextSequence());
        } else if (log.endEntry() != null && !transaction.isTrim()) {
            return "it was split or merged too early; restore into a new cluster";
        } else if (transaction.lastSequence() > origin.lastSequence()) {
            return "the restore ends at sequence " + origin.lastSequence();
        } else if (transaction.lengthBytes() > context.limits().transactionBytesMax()) {
            return "its transaction has %d bytes; raise ridgeline.limits.transaction-bytes, and repeat the restore"
                    .formatted(transaction.lengthBytes());
        } else if (log.memberships().confirmed().logVersion() < Protocol.TRIMS
                && showsTrim(transaction)) {
            return "the log version does not allow trims; finish the upgrade, and repeat the restore";
        } else if (context.clientBytesFree() < transaction.lengthBytes() + Entry.HEADER_BYTES) {
            return "the disk is full; free some space, and repeat the restore";
        } else if (!(ids.check(transaction) instanceof IdCheck.Outcome.New)) {
            return "an event id is taken; verify the backup";
        }
        for (int i = 0; i < transaction.streams().size(); i++) {
            // Versions have gaps where the original cluster has given up damaged events.
            if (transaction.firstVersion(i) < log.ancestry().nextVersion(transaction, i)) {
                return "a version is taken; verify the backup";
            }
        }
        return "";
    }

    private static boolean showsTrim(Transaction transaction) {
        Events event = transaction.events();
        while (event.next()) {
            if (event.isPurged()) {
                return true;
            }
        }
        return transaction.isTrim();
    }

    private void onStorageFailure(AdminCommand command, StorageException failure) {
        command.reply().accept(new CommandResult.Unknown(String.valueOf(failure.getMessage())));
        if (failure.kind() == StorageException.Kind.DAMAGED) {
            log.ancestry().searchForDamage();
        } else if (failure.kind() != StorageException.Kind.FULL
                && failure.kind() != StorageException.Kind.TOO_LARGE) {
            throw failure;
        }
    }

    private void finish(AdminCommand.FinishRestore command, Configuration latest) {
        Origin origin = latest.origin();
        if (origin == null || !origin.restoreId().equals(command.restoreId())) {
            refuse(command, "is not reserved for this restore; begin it first");
        } else if (origin.finished()) {
            command.reply().accept(new CommandResult.Done());
        } else if (log.nextSequence() <= origin.lastSequence()) {
            refuse(command, "lacks events; repeat the restore");
        } else {
            changes.propose(
                    latest.restoring(origin.finishing(), latest.skipped()),
                    command.reply(),
                    new EngineEvent.RestoreChanged(context.partition(), true));
        }
    }

    private void refuse(AdminCommand command, String state) {
        command.reply()
                .accept(
                        new CommandResult.Refused(
                                Kind.WRONG_STATE,
                                "partition " + context.partition() + " " + state));
    }

    /// Answers the page in flight if it is confirmed.
    public void onConfirmed(long watermark) {
        if (waitingIndex <= watermark) {
            answer(new CommandResult.Done());
        }
    }

    /// The epoch has ended; the outcome of the page in flight is unknown.
    public void end(String reason) {
        answer(new CommandResult.Unknown(reason));
    }

    private void answer(CommandResult result) {
        Consumer<CommandResult> reply = waiting;
        waiting = null;
        if (reply != null) {
            reply.accept(result);
        }
    }
}
