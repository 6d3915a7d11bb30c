package io.ridgeline.cli.load;

import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.input.InputEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Sends the transactions of an import, many at a time, and in order for each partition key.
///
/// It repeats a transaction that is late as long as others are answered, leaves out events that
/// exist already, and halves a refused transaction until it has found the event to blame.
///
/// One thread calls it; the answers arrive on the client's thread.
final class BatchSender {
    /// A dry run expects this version, so that the server checks everything, and writes nothing.
    static final Expect IMPOSSIBLE = Expect.version(Long.MAX_VALUE / 2);

    private static final Set<ErrorCode> ABOUT_AN_EVENT =
            Set.of(ErrorCode.INVALID_REQUEST, ErrorCode.TOO_LARGE, ErrorCode.SCHEMA_MISMATCH);
    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    private final RidgelineClient client;
    private final boolean mayBeResent;
    private final boolean expectsVersions;
    private final boolean keepsOrder;
    private final InputOrder order;
    private final @Nullable Refusals dryRun;
    private final SendWindow window;
    private final Map<String, CompletableFuture<Boolean>> lastOfKey = new ConcurrentHashMap<>();
    private final Set<InputEvent> resent = ConcurrentHashMap.newKeySet();
    private final AtomicLong stored = new AtomicLong();
    private final AtomicLong duplicates = new AtomicLong();
    private final AtomicReference<@Nullable Stopped> stopped = new AtomicReference<>();

    /// The failure that has ended an import.
    static final class Stopped extends RuntimeException {
        final transient Batch batch;
        final RuntimeException failure;

        Stopped(Batch batch, RuntimeException failure) {
            super(failure);
            this.batch = batch;
            this.failure = failure;
        }
    }

    /// @param dryRun collects the refusals of a dry run; null to append
    BatchSender(
            RidgelineClient client,
            Importer.Settings settings,
            boolean mayBeResent,
            InputOrder order,
            @Nullable Refusals dryRun) {
        this.order = order;
        this.keepsOrder = settings.order() != Importer.Order.PER_KEY;
        this.expectsVersions = settings.isExact();
        this.client = client;
        this.mayBeResent = mayBeResent;
        this.dryRun = dryRun;
        this.window = new SendWindow(settings.timeout());
    }

    /// {@return the number of events that the cluster has, or in a dry run would accept}
    long stored() {
        return stored.get();
    }

    /// {@return the number of those that it had before}
    long duplicates() {
        return duplicates.get();
    }

    /// {@return the events that existed with other metadata, in a set that the caller may clear}
    Set<InputEvent> resent() {
        return resent;
    }

    /// Sends a transaction after the earlier ones of its key. Waits while too many are in flight.
    ///
    /// @param isRepeat whether an earlier attempt may have taken effect
    /// @throws Stopped if an earlier one has failed
    void send(Batch batch, boolean isRepeat) throws InterruptedException {
        requireRunning();
        window.enter(batch.bytes());
        long enteredNanos = System.nanoTime();
        long storedBefore = stored.get();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> before =
                Objects.requireNonNullElse(lastOfKey.put(batch.partitionKey(), ended), DONE);
        var _ =
                before.thenCompose(_ -> store(batch, storedBefore, isRepeat))
                        .whenComplete((_, failed) -> {
                            if (failed != null) {
                                stop(batch, unwrap(failed));
                            }
                            boolean hasFollower = !lastOfKey.remove(batch.partitionKey(), ended);
                            window.leave(batch.bytes(), System.nanoTime() - enteredNanos);
                            if (hasFollower) {
                                // Another thread encodes it, so that the client's stays free.
                                var _ = ended.completeAsync(() -> true);
                            }
                        });
    }

    /// Counts a transaction that the cluster has.
    ///
    /// @param isRepeat whether an earlier attempt may have taken effect
    boolean onStored(Batch batch, AppendResult result, boolean isRepeat) {
        // In a first import, the duplicate is its own earlier attempt.
        boolean existed =
                result.isDuplicate()
                        && !(isRepeat && duplicates.get() == 0)
                        && !order.isOwnAttempt(result.lastOrdinal());
        if (keepsOrder && existed) {
            order.onExisting(result.lastOrdinal());
        } else if (keepsOrder) {
            order.onAdded(batch.lines().getFirst().number(), result.lastOrdinal());
        }
        return count(batch.lines().size(), existed);
    }

    /// Waits for all answers.
    void drain() throws InterruptedException {
        window.awaitEmpty();
    }

    /// @throws Stopped if a transaction has failed
    void requireRunning() {
        Stopped reason = stopped.get();
        if (reason != null) {
            throw reason;
        }
    }

    /// @param storedBefore the progress of the import when the wait for this answer began
    /// @param isRepeat whether an earlier attempt may have taken effect
    private CompletableFuture<Boolean> store(Batch batch, long storedBefore, boolean isRepeat) {
        if (stopped.get() != null) {
            return DONE;
        }
        Append append = batch.toAppend(client, expectsVersions);
        if (dryRun != null) {
            append.expect(IMPOSSIBLE);
        }
        return append.sendAsync()
                .thenApply(result -> onStored(batch, result, isRepeat))
                .exceptionallyCompose(
                        failed -> recover(batch, storedBefore, isRepeat, unwrap(failed)));
    }

    private CompletableFuture<Boolean> store(List<InputEvent> lines) {
        return store(Batch.of(lines), stored.get(), false);
    }

    private boolean count(int events, boolean existed) {
        stored.addAndGet(events);
        duplicates.addAndGet(existed ? events : 0);
        return true;
    }

    private CompletableFuture<Boolean> recover(
            Batch batch, long storedBefore, boolean isRepeat, RuntimeException failed) {
        if (!(failed instanceof RidgelineException failure)) {
            return CompletableFuture.failedFuture(failed);
        }
        List<InputEvent> lines = batch.lines();
        if (dryRun != null && failure.code() == ErrorCode.VERSION_CONFLICT) {
            count(lines.size(), false);
        } else if (failure.code() == ErrorCode.EVENT_ID_CONFLICT) {
            return lookUp(lines)
                    .thenCompose(found -> storeMissing(batch, found, failure))
                    .exceptionallyCompose(
                            lookup -> recover(batch, storedBefore, isRepeat, unwrap(lookup)));
        } else if (ErrorKinds.isTemporary(failure.code().name())
                && (stored.get() > storedBefore
                        || (!isRepeat && failure.outcome() == Outcome.UNKNOWN))) {
            // One try is free, since the first of many can be late just before all others succeed.
            return store(batch, stored.get(), true);
        } else if (!isAboutAnEvent(failure)) {
            stop(batch, failure);
        } else if (lines.size() == 1) {
            refuse(lines.getFirst(), failure);
        } else {
            int half = lines.size() / 2;
            return store(lines.subList(0, half))
                    .thenCompose(_ -> store(lines.subList(half, lines.size())));
        }
        return DONE;
    }

    static boolean isAboutAnEvent(RidgelineException failure) {
        return ABOUT_AN_EVENT.contains(failure.code())
                || (failure.code() == ErrorCode.PERMISSION_DENIED
                        && failure.details().containsKey("stream"));
    }

    private CompletableFuture<List<DuplicateCheck>> lookUp(List<InputEvent> lines) {
        List<CompletableFuture<DuplicateCheck>> answers =
                lines.stream()
                        .map(line ->
                                ClusterCalls.of(client)
                                        .getAsync(line.event().id(), line.partitionKey())
                                        .thenApply(found ->
                                                DuplicateCheck.of(line, found, mayBeResent)))
                        .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> answers.stream().map(CompletableFuture::join).toList());
    }

    /// Handles a transaction whose ids exist already, all or some.
    private CompletableFuture<Boolean> storeMissing(
            Batch batch, List<DuplicateCheck> found, RidgelineException conflict) {
        List<InputEvent> missing = new ArrayList<>();
        for (DuplicateCheck each : found) {
            if (keepsOrder && each.state() != DuplicateCheck.State.MISSING) {
                order.onExisting(each.ordinal());
                if (!missing.isEmpty()) {
                    order.onLate(missing.getFirst().number());
                }
            }
            switch (each.state()) {
                case MISSING -> missing.add(each.line());
                case OTHER -> refuse(each.line(), conflict);
                case SAME -> count(1, true);
                case RESENT -> {
                    resent.add(each.line());
                    count(1, true);
                }
            }
        }
        if (missing.size() == found.size()) {
            // The ids belong to trimmed events, which a lookup does not return.
            if (dryRun == null) {
                stop(batch, conflict);
            } else {
                missing.forEach(line -> refuse(line, conflict));
            }
            return DONE;
        }
        return missing.isEmpty() ? DONE : store(missing);
    }

    private void refuse(InputEvent line, RidgelineException failure) {
        if (dryRun == null) {
            stop(Batch.of(List.of(line)), failure);
        } else {
            dryRun.add(line.number(), failure.getMessage());
        }
    }

    private void stop(Batch batch, RuntimeException failure) {
        stopped.compareAndSet(null, new Stopped(batch, failure));
    }

    private static RuntimeException unwrap(Throwable failed) {
        Throwable cause =
                failed instanceof CompletionException && failed.getCause() != null
                        ? failed.getCause()
                        : failed;
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }
}
