package io.ridgeline.runtime.append;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.AppendResponseWriter;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An `Append` call.
final class AppendCall extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], EncodedMessage> call;
    private final AppendDependencies dependencies;
    private final long deadlineNanos;
    private final CallAccess access = CallAccess.current();
    private byte @Nullable [] message;
    private @Nullable PendingAppend pending;

    AppendCall(
            ServerCall<byte[], EncodedMessage> call,
            AppendDependencies dependencies,
            long deadlineNanos) {
        this.call = call;
        this.dependencies = dependencies;
        this.deadlineNanos = deadlineNanos;
    }

    AppendCall start() {
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
        return this;
    }

    @Override
    public void onMessage(byte[] received) {
        if (message != null) {
            close(Refusal.invalid("message", "the call has more than one request"));
            return;
        }
        message = received;
    }

    @Override
    public void onHalfClose() {
        byte[] received = message;
        if (received == null) {
            close(Refusal.missingRequest());
            return;
        }
        ParsedAppend parsed;
        try {
            parsed =
                    AppendRequestParser.parseRequest(
                            received, dependencies.limits(), System.currentTimeMillis() * 1_000);
        } catch (MalformedProtoException e) {
            close(Refusal.invalid("message", "is not an AppendRequest: " + e.getMessage()));
            return;
        }
        List<ParsedAppend> appends = List.of(parsed);
        if (dependencies.check().isNeeded(appends)) {
            CallFailure.endOnFailure(
                    call, dependencies.check().check(appends).thenAccept(this::submit));
        } else {
            submit(appends);
        }
    }

    private void submit(List<ParsedAppend> appends) {
        AppendRouter.RoutedAppends routed =
                dependencies.router().route(appends, access, deadlineNanos, this::answer);
        pending = routed.appends().getFirst();
        boolean isRefused = routed.hasRefusals();
        routed.submit();
        if (isRefused) {
            answer();
        }
    }

    private void answer() {
        PendingAppend answered = pending;
        if (answered == null) {
            return;
        }
        try {
            Refusal refusal = answered.refusal();
            AppendResult result = answered.result();
            if (refusal != null) {
                close(refusal);
            } else if (result instanceof AppendResult.Appended appended) {
                ProtoOutput out = new ProtoOutput(64);
                AppendResponseWriter.writeResponse(out, appended);
                Partition forwarded = answered.forwardedPartition();
                if (forwarded != null) {
                    AppendResponseWriter.writeResponseCoordinator(
                            out, CoordinatorHint.of(forwarded, dependencies.addresses()));
                }
                call.sendHeaders(new Metadata());
                call.sendMessage(out.toMessage());
                call.close(Status.OK, new Metadata());
            } else if (result != null) {
                close(AppendRefusals.of(result, dependencies.addresses()));
            } else {
                close(Refusal.of(ErrorCode.INTERNAL, "internal error: the append has no result"));
            }
        } catch (RuntimeException e) {
            CallFailure.end(call, e);
        }
    }

    private void close(Refusal refusal) {
        refusal.end(call::close);
    }
}
