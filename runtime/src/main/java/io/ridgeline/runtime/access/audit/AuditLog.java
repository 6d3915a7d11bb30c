package io.ridgeline.runtime.access.audit;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Command;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.WallClock;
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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;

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
    private final Executor writer;
    private final WallClock clock;

    /// @param folder the data folder of the node
    public AuditLog(NodeId node, Path folder, WallClock clock, NodeThreads threads) {
        this.clock = clock;
        writer = threads.queue("audit", QUEUED_MAX);
        this.node = node;
        file = new AuditFile(folder, FILE_BYTES_MAX);
    }

    /// {@return a command that records its beginning and its result, unless it is a dry run}
    public <Q extends Message, R> Command<Q, R> audited(Command<Q, R> command) {
        return audited(command, request -> request);
    }

    /// {@return the same for requests with secrets or personal data}
    ///
    /// @param redact removes the parts of a request that the log must not have
    public <Q extends Message, R> Command<Q, R> audited(
            Command<Q, R> command, UnaryOperator<Q> redact) {
        return (request, caller) ->
                run(
                        operationOf(request),
                        redact.apply(request),
                        caller,
                        () -> command.run(request, caller));
    }

    /// {@return the same for a method whose request is not named after it}
    public <Q extends Message, R> Command<Q, R> auditedAs(
            MethodDescriptor<Q, R> method, Command<Q, R> command) {
        return (request, caller) ->
                run(
                        String.valueOf(method.getBareMethodName()),
                        request,
                        caller,
                        () -> command.run(request, caller));
    }

    private static String operationOf(Message request) {
        return request.getDescriptorForType().getName().replaceFirst("Request$", "");
    }

    private <R> CompletableFuture<R> run(
            String name,
            Message request,
            CallAccess caller,
            Supplier<CompletableFuture<R>> operation) {
        var dryRun = request.getDescriptorForType().findFieldByName("dry_run");
        if (dryRun != null && request.hasField(dryRun)) {
            return operation.get();
        }
        UUID id = UUID.randomUUID();
        AuditRecord started = describe(name, request, caller);
        CompletableFuture<?> _ = append(id, started, "UNKNOWN", "");
        return CompletableFuture.completedFuture(true)
                .thenCompose(_ -> operation.get())
                .exceptionallyCompose(failure -> {
                    Refusal refusal = UnaryResponses.refusal(failure);
                    return append(id, started, refusal.code().name(), refusal.message())
                            .thenCompose(_ ->
                                    CompletableFuture.failedFuture(new RefusedException(refusal)));
                })
                .thenCompose(response -> append(id, started, "OK", "").thenApply(_ -> response));
    }

    /// {@return a command that is recorded only if its response shows that it has changed
    /// something}
    public <Q extends Message, R> Command<Q, R> auditedIf(
            Predicate<R> showsChange, Command<Q, R> command) {
        return (request, caller) -> {
            AuditRecord started = describe(operationOf(request), request, caller);
            return command.run(request, caller)
                    .thenCompose(response ->
                            showsChange.test(response)
                                    ? append(UUID.randomUUID(), started, "OK", "")
                                            .thenApply(_ -> response)
                                    : CompletableFuture.completedFuture(response));
        };
    }

    /// Records an operation that has succeeded within a longer call.
    public void record(Message request, CallAccess caller) {
        CompletableFuture<?> _ =
                append(
                        UUID.randomUUID(),
                        describe(operationOf(request), request, caller),
                        "OK",
                        "");
    }

    /// {@return a future that never fails}
    private CompletableFuture<?> append(
            UUID id, AuditRecord started, String result, String message) {
        AuditRecord record =
                started.toBuilder().setResult(result).setMessage(shortened(message)).build();
        return submit(
                        () -> {
                            file.append(id, record);
                            return record;
                        })
                .orTimeout(WRITE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    LOG.warnf(
                            "this audit record may not be on disk (%s): %s",
                            failure, AuditFile.oneLine(record));
                    return record;
                });
    }

    private AuditRecord describe(String operation, Message request, CallAccess caller) {
        return AuditRecord.newBuilder()
                .setTimeMillis(clock.millis())
                .setNode(node.name())
                .setUser(caller.userName())
                .setClientAddress(caller.address())
                .setOperation(operation)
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
}
