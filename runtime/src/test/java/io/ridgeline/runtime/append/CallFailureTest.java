package io.ridgeline.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.TestConfig;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.call.CallFailure;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.RecordingServerCall;
import io.ridgeline.spi.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// If an answer cannot be written, the call must end, so that its client does not wait forever.
@NullMarked
class CallFailureTest {
    private static final AppendRequest REQUEST = AppendRequest.getDefaultInstance();

    private final Call call = new Call();
    private final NodeContext node =
            new NodeContext(
                    new NodeId("a"),
                    WallClock.SYSTEM,
                    new NodeThreads(),
                    () -> null,
                    new Addresses(_ -> ""));
    private final AppendDependencies dependencies =
            new AppendDependencies(
                    new AppendLimits(1_000, 1_000, 10, 100, 10, 1_000, 1_000),
                    10,
                    1_000,
                    new NoCheck(),
                    new AppendRouter(
                            node,
                            new RemoteNodes(TestConfig.faultTolerance(Map.of())),
                            new AdmissionControl(new MemoryShare(1_000))),
                    node.addresses(),
                    WallClock.SYSTEM,
                    WallClock.SYSTEM::micros);

    private Context context = Context.ROOT;

    @BeforeEach
    void allowEverything() {
        context = CallAccess.UNLIMITED.attachedTo(Context.current()).attach();
    }

    @AfterEach
    void detach() {
        Context.current().detach(context);
    }

    @Test
    void aFailedStepEndsItsCall() {
        call.failed = true;
        CallFailure.endOnFailure(
                call,
                CompletableFuture.failedFuture(new IllegalArgumentException("cannot be written")));

        assertThat(call.closed).extracting(Status::getCode).containsExactly(Status.Code.INTERNAL);
    }

    @Test
    void anInternalErrorEndsAnAppendStreamCall() {
        var listener =
                new AppendStreamCall(
                                call,
                                dependencies,
                                new UnreadResponses(new MemoryShare(1_000)),
                                Long.MAX_VALUE)
                        .start();
        listener.onMessage(
                AppendStreamRequest.newBuilder().addAppends(REQUEST).build().toByteArray());

        assertThat(call.closed).extracting(Status::getCode).containsExactly(Status.Code.INTERNAL);
    }

    @Test
    void aCancelledCallIsNotClosedAgain() {
        call.cancelled = true;
        call.failed = true;
        CallFailure.end(call, new IllegalArgumentException("cannot be written"));

        assertThat(call.closed).isEmpty();
    }

    @Test
    void onlyTheStoppedServerMayThrowWithoutAnInternalError() {
        call.failed = true;
        failWithIndexOutOfBoundsIn("io.vertx.grpc.VertxServer$ActualServer");
        assertThat(call.closed).isEmpty();

        failWithIndexOutOfBoundsIn(AppendStreamCall.class.getName());
        assertThat(call.closed).extracting(Status::getCode).containsExactly(Status.Code.INTERNAL);
    }

    private void failWithIndexOutOfBoundsIn(String className) {
        var failure = new IndexOutOfBoundsException("Index 0 out of bounds for length 0");
        failure.setStackTrace(
                new StackTraceElement[] {
                    new StackTraceElement("java.util.ArrayList", "get", null, 1),
                    new StackTraceElement(className, "run", null, 1)
                });
        CallFailure.endOnFailure(call, CompletableFuture.failedFuture(failure));
    }

    /// A call that fails at its first answer.
    private static final class Call extends RecordingServerCall<byte[]> {
        boolean cancelled;
        boolean failed;

        private void failOnce() {
            if (!failed) {
                failed = true;
                throw new IllegalArgumentException("cannot be written");
            }
        }

        @Override
        public void sendMessage(EncodedMessage message) {
            failOnce();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            failOnce();
            super.close(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    private static final class NoCheck implements AppendCheck {
        @Override
        public boolean isNeeded(List<ParsedAppend> appends) {
            return false;
        }

        @Override
        public CompletableFuture<List<ParsedAppend>> check(
                List<ParsedAppend> appends, CallAccess caller) {
            throw new AssertionError("unexpected check");
        }
    }
}
