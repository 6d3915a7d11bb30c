package io.ridgeline.runtime.append;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.AppendInOrderResponse;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.AppendResponseWriter;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The entry point for appends. Thread-safe.
public final class AppendService {
    /// The usual size of an `AppendResponse`.
    private static final int RESPONSE_BYTES = 64;

    private final NodeContext context;
    private final UnreadResponses unreadResponses;
    private final AdmissionControl admission;
    private final AppendDependencies dependencies;
    private final DriverHost driver;

    /// @param remoteNodes the nodes that appends are forwarded to
    /// @param unreadResponses shared by all calls of the node
    /// @param memory the memory for appends that are not answered yet
    public AppendService(
            NodeContext context,
            RidgelineConfig config,
            RemoteNodes remoteNodes,
            UnreadResponses unreadResponses,
            AppendCheck check,
            MemoryShare memory) {
        this.context = context;
        this.unreadResponses = unreadResponses;
        admission = new AdmissionControl(memory);
        driver = new DriverHost(context);
        dependencies =
                new AppendDependencies(
                        AppendLimits.of(config),
                        config.limits().callAppends(),
                        config.limits().callBytes().asLongValue(),
                        check,
                        new AppendRouter(context, remoteNodes, admission),
                        context.addresses(),
                        context.wallClock(),
                        context.time().clock()::agreedMicros);
    }

    /// Checks an `AppendRequest`, and passes it to its shard.
    ///
    /// @param result gets the `AppendResponse`, or a [RefusedException]
    /// @return completes once a later append cannot overtake it
    /// @throws RefusedException if it is malformed
    public CompletableFuture<?> submit(
            byte[] message,
            CallAccess caller,
            long deadlineNanos,
            TraceHeaders trace,
            CompletableFuture<EncodedMessage> result) {
        List<ParsedAppend> parsed;
        try {
            parsed =
                    List.of(
                            AppendRequestParser.parseRequest(
                                    message, dependencies.limits(), dependencies.arrival(trace)));
        } catch (MalformedProtoException e) {
            throw RefusedException.invalid("message", "is not an AppendRequest: " + e.getMessage());
        }
        return dependencies
                .check()
                .checkIfNeeded(parsed, caller)
                .thenAccept(checked -> route(checked, caller, deadlineNanos, result));
    }

    private void route(
            List<ParsedAppend> appends,
            CallAccess caller,
            long deadlineNanos,
            CompletableFuture<EncodedMessage> result) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        AppendRouter.RoutedAppends routed =
                dependencies
                        .router()
                        .route(appends, caller, deadlineNanos, () -> answered.complete(true));
        PendingAppend append = routed.appends().getFirst();
        CompletableFuture<?> _ =
                answered.thenRun(() -> answer(append, result))
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            }
                        });
        if (routed.hasRefusals()) {
            answered.complete(true);
        } else {
            routed.submit();
        }
    }

    private void answer(PendingAppend append, CompletableFuture<EncodedMessage> result) {
        AppendResult.Appended appended = append.appended();
        if (appended != null) {
            ProtoOutput out = new ProtoOutput(RESPONSE_BYTES);
            writeResponse(out, append, appended);
            result.complete(out.toMessage());
        } else {
            result.completeExceptionally(
                    new RefusedException(append.failure(dependencies.addresses())));
        }
    }

    private void writeResponse(
            ProtoOutput out, PendingAppend append, AppendResult.Appended appended) {
        AppendResponseWriter.writeResponse(out, appended);
        Partition forwarded = append.forwardedPartition();
        if (forwarded != null) {
            AppendResponseWriter.writeResponseCoordinator(
                    out, CoordinatorHint.of(forwarded, dependencies.addresses()));
        }
    }

    /// {@return the response to an `AppendInOrderRequest`}
    ///
    /// @throws RefusedException if it is malformed
    public CompletableFuture<EncodedMessage> appendInOrder(
            byte[] message, CallAccess caller, long deadlineNanos, TraceHeaders trace) {
        return dependencies
                .check()
                .checkIfNeeded(
                        dependencies.parseList(message, "AppendInOrderRequest", trace), caller)
                .thenCompose(checked ->
                        dependencies.router().submitInOrder(checked, caller, deadlineNanos))
                .thenApply(this::responseInOrder);
    }

    private EncodedMessage responseInOrder(List<PendingAppend> appends) {
        if (appends.getFirst().appended() == null) {
            throw new RefusedException(appends.getFirst().failure(dependencies.addresses()));
        }
        ProtoOutput out = new ProtoOutput(RESPONSE_BYTES * appends.size());
        for (PendingAppend append : appends) {
            AppendResult.Appended appended = append.appended();
            if (appended == null) {
                break;
            }
            int begun = out.begin(AppendInOrderResponse.RESULTS_FIELD_NUMBER, RESPONSE_BYTES);
            writeResponse(out, append, appended);
            out.end(begun, RESPONSE_BYTES);
        }
        return out.toMessage();
    }

    /// {@return the listener for an `AppendStream` call}
    public ServerCall.Listener<byte[]> appendStream(
            ServerCall<byte[], EncodedMessage> call, long callDeadlineNanos) {
        return new AppendStreamCall(call, dependencies, unreadResponses, callDeadlineNanos).start();
    }

    /// {@return the response to an `AppendAcrossRequest`}
    ///
    /// @throws RefusedException if it is malformed
    public CompletableFuture<EncodedMessage> appendAcross(
            byte[] message, CallAccess caller, long deadlineNanos, TraceHeaders trace) {
        return new AppendAcross(dependencies, context, admission, driver, caller)
                .start(message, deadlineNanos, trace);
    }

    /// Parses an `AppendRequest` that another feature submits, with the checks of an `Append` call.
    ///
    /// @throws RefusedException if it is invalid, or not permitted
    public ParsedAppend parse(byte[] message, CallAccess caller) {
        ParsedAppend append =
                AppendRequestParser.parseRequest(
                        message, dependencies.limits(), dependencies.arrival(TraceHeaders.NONE));
        Refusal refusal =
                append.transaction() == null
                        ? append.refusal()
                        : dependencies.router().check(append, append.transaction(), caller);
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
        return append;
    }

    /// Adds a partition, so that its overdue locks are resolved. Called before its shard starts.
    public void addPartition(Partition partition) {
        partition.setLockResolver(driver::resolve);
    }

    /// {@return the number of appends that wait for a shard or for their confirmation}
    public int pendingAppends() {
        return admission.appends();
    }

    /// {@return the bytes of the [#pendingAppends]}
    public long pendingBytes() {
        return admission.bytes();
    }
}
