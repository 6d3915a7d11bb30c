package io.ridgeline.runtime.append;

import io.grpc.ServerCall;
import io.grpc.stub.StreamObserver;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;

/// The entry point for appends: it begins their calls. Thread-safe.
public final class AppendService {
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
                        context.addresses());
    }

    /// {@return the listener for an `Append` call}
    public ServerCall.Listener<byte[]> append(
            ServerCall<byte[], EncodedMessage> call, long callDeadlineNanos) {
        return new AppendCall(call, dependencies, callDeadlineNanos).start();
    }

    /// {@return the listener for an `AppendStream` call}
    public ServerCall.Listener<byte[]> appendStream(
            ServerCall<byte[], EncodedMessage> call, long callDeadlineNanos) {
        return new AppendStreamCall(call, dependencies, unreadResponses, callDeadlineNanos).start();
    }

    /// Answers an `AppendAcross` call.
    public void appendAcross(
            byte[] message, long callDeadlineNanos, StreamObserver<EncodedMessage> response) {
        new AppendAcrossCall(dependencies, context, admission, driver, response)
                .start(message, callDeadlineNanos);
    }

    /// Parses an `AppendRequest` that another feature submits, with the checks of an `Append` call.
    ///
    /// @throws RefusedException if it is invalid, or not permitted
    public ParsedAppend parse(byte[] message, CallAccess caller) {
        ParsedAppend append =
                AppendRequestParser.parseRequest(
                        message, dependencies.limits(), System.currentTimeMillis() * 1_000);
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
