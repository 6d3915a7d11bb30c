package io.ridgeline.engine.transaction;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.request.TransactionStep.Kind;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs two-phase commits with presumed abort (Mohan, Lindsay and Obermarck, 1986). There is one
/// driver on each node.
///
/// It stores nothing. If it is lost, the locks of its transactions become overdue, and the drivers
/// on their nodes [#resolve] them. Deterministic, and for one thread at a time.
public final class TransactionDriver {
    private static final long STEP_TIMEOUT_NANOS = 3_000_000_000L;
    private static final long FIRST_PAUSE_NANOS = 5_000_000;
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    /// The surroundings of a driver.
    public interface Host {
        /// {@return the time on the clock of the shards}
        long nowNanos();

        /// {@return the partition of a key}
        PartitionId partitionOf(String key);

        /// Passes a request to the shard of its partition on this node. The reply comes later, not
        /// during a task of the driver.
        void submit(ExecuteTransaction request);

        /// Runs a task of the driver, while no other one runs. Any thread may call this.
        void schedule(long delayNanos, Runnable task);
    }

    private final Host host;
    private final long id;

    /// The last answer that has told the epoch of each partition.
    private final Map<PartitionId, AppendResult.Aborted> epochs = new HashMap<>();

    private long attempts;

    /// @param id a random number
    public TransactionDriver(Host host, long id) {
        this.host = host;
        this.id = id;
    }

    /// Commits a transaction.
    ///
    /// @param reply called once, soon after the deadline at the latest
    public void start(
            MultiKeyTransaction transaction,
            long deadlineNanos,
            Consumer<TransactionResult> reply) {
        new Run(transaction, deadlineNanos, reply).beginAttempt();
    }

    /// Tries once to end an overdue lock as the deciding partition says (T7).
    public void resolve(KeyLock lock) {
        TransactionAttempt attempt = lock.attempt();
        signal(
                Kind.ASK,
                attempt,
                attempt.decidingKey(),
                decision -> {
                    if (decision instanceof AppendResult.Appended) {
                        signal(Kind.COMMIT, attempt, lock.key(), _ -> {});
                    } else if (decision instanceof AppendResult.Aborted
                            || decision instanceof AppendResult.Released) {
                        signal(Kind.ABORT, attempt, lock.key(), _ -> {});
                    }
                });
    }

    /// Sends a step without events once.
    private void signal(
            Kind kind, TransactionAttempt attempt, String key, Consumer<AppendResult> reply) {
        submit(
                new TransactionStep(kind, attempt),
                TransactionStep.withoutEvents(key, attempt.firstEventId()),
                List.of(),
                STEP_TIMEOUT_NANOS,
                reply);
    }

    private void submit(
            TransactionStep step,
            Transaction events,
            List<AppendCondition> conditions,
            long timeoutNanos,
            Consumer<AppendResult> reply) {
        host.submit(
                new ExecuteTransaction(
                        host.partitionOf(events.partitionKey()),
                        events,
                        conditions,
                        step,
                        host.nowNanos() + timeoutNanos,
                        0,
                        List.of(),
                        result -> host.schedule(0, () -> reply.accept(result))));
    }

    /// {@return whether repeating a step may give another result}
    private static boolean isTransient(AppendResult result) {
        return switch (result) {
            case AppendResult.NotCoordinator _,
                    AppendResult.QuorumUnavailable _,
                    AppendResult.Overloaded _,
                    AppendResult.Locked _,
                    AppendResult.Stopping _,
                    AppendResult.Stopped _,
                    AppendResult.Discarded _,
                    AppendResult.Indeterminate _ ->
                    true;
            case AppendResult.Appended _,
                    AppendResult.StepResult _,
                    AppendResult.VersionConflict _,
                    AppendResult.QueryConflict _,
                    AppendResult.StreamDeleted _,
                    AppendResult.EventIdConflict _,
                    AppendResult.ConditionTooWide _,
                    AppendResult.PositionInvalid _,
                    AppendResult.UpgradeRequired _,
                    AppendResult.StorageFull _,
                    AppendResult.TooLarge _,
                    AppendResult.UnknownPartition _ ->
                    false;
        };
    }

    /// One request of a client, over all of its attempts.
    private final class Run {
        private final MultiKeyTransaction transaction;
        private final Part deciding;
        private PartitionId decidingPartition;
        private final long deadlineNanos;
        private final Consumer<TransactionResult> reply;
        private final Map<String, AppendResult.Appended> results = new TreeMap<>();

        /// The parts that the current attempt may have locked.
        private final List<Part> locked = new ArrayList<>();

        /// Whether some of the events exist. The others must follow, so conditions do not matter
        /// any more.
        private boolean isCommitted;

        /// Whether the current attempt has sent DECIDE, so that only the deciding partition may
        /// abort it (T7).
        private boolean isDeciding;

        private boolean isAnswered;

        Run(
                MultiKeyTransaction transaction,
                long deadlineNanos,
                Consumer<TransactionResult> reply) {
            this.transaction = transaction;
            this.deciding = transaction.deciding();
            this.decidingPartition = host.partitionOf(deciding.key());
            this.deadlineNanos = deadlineNanos;
            this.reply = reply;
        }

        void beginAttempt() {
            AppendResult.Aborted known = epochs.get(decidingPartition);
            TransactionAttempt attempt =
                    transaction.attempt(
                            known == null ? 0 : known.history(),
                            known == null ? 0 : known.epoch(),
                            id,
                            attempts++);
            if (known == null && !isCommitted) {
                // The answer tells the epoch. Nothing is locked while the deciding partition is
                // unavailable.
                ask(attempt, null);
            } else {
                prepare(attempt, 0);
            }
        }

        private void prepare(TransactionAttempt attempt, int place) {
            if (place == transaction.prepared().size()) {
                decide(attempt);
                return;
            }
            Part part = transaction.prepared().get(place);
            locked.add(part);
            send(
                    Kind.PREPARE,
                    attempt,
                    part,
                    result -> {
                        if (result instanceof AppendResult.Appended appended) {
                            onAppended(part, appended);
                        } else if (!(result instanceof AppendResult.Prepared)) {
                            locked.remove(part);
                            ask(attempt, result);
                            return;
                        }
                        prepare(attempt, place + 1);
                    });
        }

        private void decide(TransactionAttempt attempt) {
            isDeciding = true;
            send(
                    Kind.DECIDE,
                    attempt,
                    deciding,
                    result -> {
                        if (result instanceof AppendResult.Appended appended) {
                            onAppended(deciding, appended);
                            commit(attempt);
                        } else if (result instanceof AppendResult.Aborted aborted) {
                            onAborted(attempt, aborted);
                            beginAttempt();
                        } else {
                            ask(attempt, result);
                        }
                    });
        }

        /// A refusal is reported only once the transaction is known not to have committed. A part
        /// with only conditions cannot recognise a retry (T8).
        ///
        /// @param refusal null to learn the epoch
        private void ask(TransactionAttempt attempt, @Nullable AppendResult refusal) {
            send(
                    Kind.ASK,
                    attempt,
                    deciding,
                    decision -> {
                        if (decision instanceof AppendResult.Aborted aborted) {
                            onAborted(attempt, aborted);
                            if (refusal == null) {
                                beginAttempt();
                            } else {
                                fail(attempt, refusal);
                            }
                        } else if (decision instanceof AppendResult.Appended && !isCommitted) {
                            isCommitted = true;
                            commit(attempt);
                        } else {
                            fail(
                                    attempt,
                                    refusal != null && decision instanceof AppendResult.Appended
                                            ? refusal
                                            : decision);
                        }
                    });
        }

        private void onAppended(Part part, AppendResult.Appended appended) {
            isCommitted = true;
            results.putIfAbsent(part.key(), appended);
            locked.remove(part);
        }

        private void onAborted(TransactionAttempt attempt, AppendResult.Aborted aborted) {
            // It may have been split or merged since.
            decidingPartition = aborted.partition();
            epochs.put(decidingPartition, aborted);
            isDeciding = false;
            abort(attempt);
        }

        private void abort(TransactionAttempt attempt) {
            locked.forEach(part -> signal(Kind.ABORT, attempt, part.key(), _ -> {}));
            locked.clear();
        }

        private void commit(TransactionAttempt attempt) {
            if (locked.isEmpty()) {
                finish();
                return;
            }
            for (Part part : List.copyOf(locked)) {
                send(
                        Kind.COMMIT,
                        attempt,
                        part,
                        result -> {
                            if (result instanceof AppendResult.Appended appended) {
                                onAppended(part, appended);
                            } else if (result instanceof AppendResult.Released) {
                                locked.remove(part);
                            } else {
                                fail(attempt, result);
                            }
                            if (locked.isEmpty()) {
                                finish();
                            }
                        });
            }
        }

        /// If another attempt has committed, one more collects its results. That one also adds the
        /// parts that a restore or a recovery has lost.
        private void finish() {
            if (transaction.parts().stream()
                    .allMatch(part -> !part.hasEvents() || results.containsKey(part.key()))) {
                answer(new TransactionResult.Committed(results));
            } else {
                beginAttempt();
            }
        }

        private void fail(TransactionAttempt attempt, AppendResult reason) {
            boolean mayHaveEffect = isCommitted || isDeciding;
            if (!mayHaveEffect) {
                abort(attempt);
            }
            answer(
                    new TransactionResult.Failed(
                            mayHaveEffect && !(reason instanceof AppendResult.EventIdConflict)
                                    ? timedOut(reason.partition())
                                    : reason));
        }

        private static AppendResult timedOut(PartitionId partition) {
            return new AppendResult.Indeterminate(
                    partition, AppendResult.Indeterminate.Cause.TIMEOUT);
        }

        private void answer(TransactionResult result) {
            if (!isAnswered) {
                isAnswered = true;
                reply.accept(result);
            }
        }

        private void send(
                Kind kind, TransactionAttempt attempt, Part part, Consumer<AppendResult> next) {
            repeat(new TransactionStep(kind, attempt), part, FIRST_PAUSE_NANOS, next);
        }

        /// Sends a step until it has a lasting result, or fails the request at its deadline.
        private void repeat(
                TransactionStep step, Part part, long pauseNanos, Consumer<AppendResult> next) {
            long leftNanos = deadlineNanos - host.nowNanos();
            if (leftNanos <= 0) {
                fail(step.attempt(), timedOut(host.partitionOf(part.key())));
                return;
            }
            boolean needsEvents = step.kind() == Kind.PREPARE || step.kind() == Kind.DECIDE;
            submit(
                    step,
                    // A retry in another span has another hash, so only its events identify it.
                    needsEvents || step.kind() == Kind.ASK
                            ? part.events().copy()
                            : TransactionStep.withoutEvents(
                                    part.key(), part.events().firstEvent().id()),
                    needsEvents && !isCommitted ? part.conditions() : List.of(),
                    Math.min(leftNanos, STEP_TIMEOUT_NANOS),
                    result -> {
                        boolean isFromEndedPartition =
                                step.kind() == Kind.ASK && result instanceof AppendResult.Released;
                        if (!isTransient(result) && !isFromEndedPartition) {
                            next.accept(result);
                            return;
                        }
                        if (!(result instanceof AppendResult.Locked)) {
                            epochs.remove(result.partition());
                        }
                        if (deadlineNanos - host.nowNanos() <= pauseNanos) {
                            fail(
                                    step.attempt(),
                                    isFromEndedPartition ? timedOut(result.partition()) : result);
                        } else {
                            host.schedule(
                                    pauseNanos,
                                    () ->
                                            repeat(
                                                    step,
                                                    part,
                                                    Math.min(2 * pauseNanos, PAUSE_NANOS_MAX),
                                                    next));
                        }
                    });
        }
    }
}
