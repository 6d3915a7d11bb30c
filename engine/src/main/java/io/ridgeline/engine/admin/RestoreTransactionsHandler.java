package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.RestoreTransactions;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.Restore;
import io.ridgeline.engine.log.IdCheck;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Appends a page of a [Restore], without the transactions that the log has already (B2).
record RestoreTransactionsHandler(ReplicaLog log, ReplicaContext context, Restore restore) {
    @Nullable CommandResult handle(RestoreTransactions page) {
        Origin origin = log.memberships().latest().origin();
        if (origin == null || !origin.restoreId().equals(page.restoreId())) {
            return Steps.refuse(page, Kind.WRONG_STATE, Steps.NOT_RESERVED);
        }
        page.transactions().forEach(log.ancestry()::prefetch);
        IdCheck ids = new IdCheck(log);
        try {
            for (Transaction transaction : page.transactions()) {
                if (transaction.lastSequence() < log.nextSequence()) {
                    continue;
                }
                Refused obstacle = check(transaction, origin, ids);
                if (obstacle != null) {
                    return Steps.refuse(
                            page,
                            obstacle.kind(),
                            "cannot take event "
                                    + transaction.firstSequence()
                                    + ": "
                                    + obstacle.reason());
                }
                restore.append(transaction);
            }
        } catch (StorageException e) {
            onStorageFailure(page, e);
            return null;
        }
        restore.endPage(page.reply());
        return null;
    }

    /// {@return why a transaction cannot be the next one; null if it can}
    private @Nullable Refused check(Transaction transaction, Origin origin, IdCheck ids) {
        if (transaction.firstSequence() != log.nextSequence()) {
            return new Refused(
                    Kind.INVALID,
                    "the next sequence is %d; repeat the restore".formatted(log.nextSequence()));
        } else if (log.endEntry() != null && !transaction.isTrim()) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "it was split or merged too early; restore into a new cluster");
        } else if (transaction.lastSequence() > origin.lastSequence()) {
            return new Refused(
                    Kind.INVALID, "the restore ends at sequence " + origin.lastSequence());
        } else if (transaction.lengthBytes()
                > context.limits().transactionBytesMax()
                        + (transaction.commitTime() == 0 ? 0 : Transaction.COMMIT_TIME_BYTES)) {
            return new Refused(
                    Kind.INVALID,
                    "its transaction has %d bytes; raise ridgeline.limits.transaction-bytes, and repeat the restore"
                            .formatted(transaction.lengthBytes()));
        } else if (context.appendBytesFree() < transaction.lengthBytes() + Entry.HEADER_BYTES) {
            return new Refused(
                    Kind.DISK_FULL, "the disk is full; free some space, and repeat the restore");
        } else if (!(ids.check(transaction) instanceof IdCheck.Outcome.New)) {
            return new Refused(Kind.INVALID, "an event id is taken; verify the backup");
        } else if (restore.hasTakenVersion(transaction)) {
            return new Refused(Kind.INVALID, "a version is taken; verify the backup");
        }
        return null;
    }

    /// Replies by itself, because it may throw.
    private void onStorageFailure(AdminCommand command, StorageException failure) {
        command.reply().accept(new CommandResult.Unknown(String.valueOf(failure.getMessage())));
        if (failure.kind() == StorageException.Kind.DAMAGED) {
            log.ancestry().searchForDamage();
        } else if (failure.kind() != StorageException.Kind.FULL
                && failure.kind() != StorageException.Kind.TOO_LARGE) {
            throw failure;
        }
    }
}
