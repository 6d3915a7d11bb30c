package io.ridgeline.client;

import io.ridgeline.api.forms.ErrorKinds;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the body of a [CommandTransaction] until it commits, is refused, or turns out to be a
/// repeat.
final class TransactionRun {
    /// A body that names other aggregates each time could miss turns for ever.
    private static final int RESTARTS_MAX = 3;

    private static final ConflictRetries RETRIES = ConflictRetries.DEFAULT;

    private final EventCalls client;
    private final @Nullable CommandId id;
    private final Consumer<CommandTransaction> body;

    TransactionRun(EventCalls client, @Nullable CommandId id, Consumer<CommandTransaction> body) {
        this.client = client;
        this.id = id;
        this.body = body;
    }

    CommandTransaction.Result run() {
        TransactionScope.requireNone();
        AddedMetadata metadata = client.metadata().forCommand(AddedMetadata.NONE);
        try (TransactionTurns turns = new TransactionTurns(client.connection().timeout())) {
            int restarts = 0;
            boolean usesCaches = true;
            for (int count = 1; ; turns.takeAll()) {
                TransactionAttempt attempt =
                        new TransactionAttempt(client, id, turns, metadata, usesCaches);
                RuntimeException refusal;
                try {
                    refusal = runBody(attempt);
                } catch (RidgelineException e) {
                    // An outdated state may have led the body to a call that cannot succeed.
                    if (ErrorKinds.isTemporary(e.code().name())
                            || attempt.areCachedStatesLatest()) {
                        throw e;
                    }
                    usesCaches = false;
                    continue;
                }
                if (turns.hasMissed() && restarts++ < RESTARTS_MAX) {
                    continue;
                }
                usesCaches = false;
                if (refusal == null && attempt.firstKey() != null) {
                    if (attempt.hasOutdatedState()) {
                        continue;
                    }
                    try {
                        return commit(attempt);
                    } catch (VersionConflictException | QueryConflictException e) {
                        if (e.outcome() == Outcome.UNKNOWN) {
                            throw e;
                        }
                        RETRIES.after(e, count++);
                    }
                } else if (count++ == RETRIES.attemptsMax() || attempt.isConsistent()) {
                    return withoutCommit(attempt, refusal);
                }
            }
        }
    }

    private @Nullable RuntimeException runBody(TransactionAttempt attempt) {
        TransactionScope.setRunning(true);
        try {
            body.accept(new CommandTransaction(attempt));
            return null;
        } catch (RidgelineException e) {
            throw e;
        } catch (RuntimeException e) {
            return e;
        } finally {
            TransactionScope.setRunning(false);
            attempt.close();
        }
    }

    private CommandTransaction.Result commit(TransactionAttempt attempt) {
        IntFunction<UUID> ids = attempt.ids();
        if (ids == null) {
            // The client itself may have sent the append twice.
            return resultOf(attempt.commit().events(), false);
        }
        // Ids are unique only within a key, and an earlier attempt may have begun with any other.
        // One
        // that is still under way either has the same first event as this one, or will conflict.
        boolean isRepeat =
                client.get(ids.apply(0), "").isPresent()
                        || isTakenUnseen(
                                attempt.streams().stream()
                                        .limit(1)
                                        .filter(first ->
                                                !first.partitionKey().equals(attempt.firstKey())),
                                ids);
        if (!isRepeat) {
            try {
                TransactionAttempt.Committed result = attempt.commit();
                if (!result.isRepeat()) {
                    return resultOf(result.events(), false);
                }
            } catch (EventIdConflictException e) {
                // An earlier attempt has taken effect with other events.
            }
        }
        return resultOf(CommandId.storedEvents(client, ids, ""), true);
    }

    /// A repeat decides on later states than the first attempt, and may find nothing to do.
    private CommandTransaction.Result withoutCommit(
            TransactionAttempt attempt, @Nullable RuntimeException refusal) {
        IntFunction<UUID> ids = attempt.ids();
        if (ids != null) {
            List<RecordedEvent> stored = CommandId.storedEvents(client, ids, "");
            if (!stored.isEmpty() || isTakenUnseen(attempt.streams().stream(), ids)) {
                return resultOf(stored, true);
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return new CommandTransaction.Result(List.of(), Position.START, false);
    }

    /// {@return whether the first attempt has stored only timers, or is trimmed}
    private boolean isTakenUnseen(Stream<Source.OneStream> streams, IntFunction<UUID> ids) {
        return id != null
                && streams.anyMatch(stream -> id.isTakenUnseen(client, stream, ids.apply(0)));
    }

    private CommandTransaction.Result resultOf(List<RecordedEvent> stored, boolean isRepeat) {
        return new CommandTransaction.Result(
                stored, AppendedEvents.positionOf(client, stored), isRepeat);
    }
}
