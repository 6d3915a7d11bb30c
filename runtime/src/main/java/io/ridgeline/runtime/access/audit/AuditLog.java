package io.ridgeline.runtime.access.audit;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.spi.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The audit records of this node. Thread-safe; no method blocks.
///
/// They are not replicated, and a full or stalled disk does not prevent an operation, because
/// operators must be able to act during exactly such faults (decision 26). A record that cannot be
/// stored goes to the log instead.
public final class AuditLog {
    private static final Logger LOG = Logger.getLogger(AuditLog.class);
    private static final long FILE_BYTES_MAX = 16 << 20;
    private static final int TEXT_LENGTH_MAX = 1_000;
    private static final int QUEUED_MAX = 1_000;
    private static final int DEFAULT_LIMIT = 100;
    private static final int LIMIT_MAX = 1_000;

    /// The time for which an answer waits for its record to be on disk.
    private static final long WRITE_WAIT_MILLIS = 1_000;

    private final NodeId node;
    private final AuditFile file;
    private final Executor writer = Threads.queue("audit", QUEUED_MAX);

    /// @param folder the data folder of the node
    public AuditLog(NodeId node, Path folder) {
        this.node = node;
        file = new AuditFile(folder, FILE_BYTES_MAX);
    }

    /// Records that the current call begins an operation, unless it is a dry run.
    ///
    /// @return the observer to answer with, which records the result
    public <R> StreamObserver<R> begin(Message request, StreamObserver<R> observer) {
        var dryRun = request.getDescriptorForType().findFieldByName("dry_run");
        if (dryRun != null && request.hasField(dryRun)) {
            return observer;
        }
        AuditedCall<R> call = new AuditedCall<>(request, _ -> true, observer);
        call.hasEffect = true;
        call.write("UNKNOWN", "", () -> {});
        return call;
    }

    /// {@return an observer that records the current call only if its response shows that it has
    /// changed something}
    public <R> StreamObserver<R> ifChanged(
            Message request, Predicate<R> showsChange, StreamObserver<R> observer) {
        return new AuditedCall<>(request, showsChange, observer);
    }

    /// Records an operation that has succeeded within a longer call.
    public void record(Message request, CallAccess caller) {
        CompletableFuture<?> _ =
                append(
                        UUID.randomUUID(),
                        describe(request, caller).toBuilder().setResult("OK").build());
    }

    private CompletableFuture<?> append(UUID id, AuditRecord record) {
        return submit(
                        () -> {
                            file.append(id, record);
                            return record;
                        })
                .orTimeout(WRITE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.warnf(
                                "this audit record may not be on disk (%s): %s",
                                failure, AuditFile.oneLine(record));
                    }
                });
    }

    private AuditRecord describe(Message request, CallAccess caller) {
        return AuditRecord.newBuilder()
                .setTimeMillis(System.currentTimeMillis())
                .setNode(node.name())
                .setUser(caller.userName())
                .setClientAddress(caller.address())
                .setOperation(request.getDescriptorForType().getName().replaceFirst("Request$", ""))
                .setRequest(shortened(fields(request)))
                .build();
    }

    /// The text format omits zeros, but 0 is a partition like any other.
    private static String fields(Message request) {
        var partition = request.getDescriptorForType().findFieldByName("partition");
        return ((partition != null && !request.hasField(partition) ? "partition: 0 " : "")
                        + AuditFile.oneLine(request))
                .strip();
    }

    /// {@return the selected records}
    ///
    /// @throws RefusedException if the limit is too high
    public CompletableFuture<List<AuditRecord>> list(
            ListAuditRecordsRequest request, CallAccess viewer) {
        if (Integer.compareUnsigned(request.getLimit(), LIMIT_MAX) > 0) {
            throw RefusedException.invalid("limit", "must be at most " + LIMIT_MAX);
        }
        Predicate<AuditRecord> matches =
                record ->
                        record.getTimeMillis() >= request.getSinceMillis()
                                && (request.getBeforeMillis() == 0
                                        || record.getTimeMillis() < request.getBeforeMillis())
                                && (request.getUser().isEmpty()
                                        || request.getUser().equals(record.getUser()));
        return submit(() ->
                file
                        .read(matches, request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit())
                        .stream()
                        .map(record -> shownTo(viewer, record))
                        .toList());
    }

    /// The request and the error of another user can name any stream.
    private static AuditRecord shownTo(CallAccess viewer, AuditRecord record) {
        return viewer.operatesAllStreams() || record.getUser().equals(viewer.userName())
                ? record
                : record.toBuilder().clearRequest().clearMessage().build();
    }

    private <T> CompletableFuture<T> submit(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            writer.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (Exception e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX));
    }

    private final class AuditedCall<R> implements StreamObserver<R> {
        private final UUID id = UUID.randomUUID();
        private final AuditRecord started;
        private final Predicate<R> showsChange;
        private final StreamObserver<R> observer;
        private boolean hasEffect;
        private @Nullable R response;

        AuditedCall(Message request, Predicate<R> showsChange, StreamObserver<R> observer) {
            this.showsChange = showsChange;
            this.observer = observer;
            started = describe(request, CallAccess.current());
        }

        @Override
        public void onNext(R value) {
            response = value;
            hasEffect |= showsChange.test(value);
        }

        @Override
        public void onCompleted() {
            write(
                    "OK",
                    "",
                    () -> {
                        observer.onNext(response);
                        observer.onCompleted();
                    });
        }

        @Override
        public void onError(Throwable error) {
            write(
                    Refusal.codeOf(error),
                    String.valueOf(Status.fromThrowable(error).getDescription()),
                    () -> observer.onError(error));
        }

        private void write(String result, String message, Runnable then) {
            if (!hasEffect) {
                then.run();
                return;
            }
            AuditRecord record =
                    started.toBuilder().setResult(result).setMessage(shortened(message)).build();
            CompletableFuture<?> _ = append(id, record).whenComplete((_, _) -> then.run());
        }
    }
}
