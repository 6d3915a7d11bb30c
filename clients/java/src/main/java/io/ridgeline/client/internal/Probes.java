package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends the calls with which the client checks on nodes. They do not count as [OpenCalls].
final class Probes {
    private static final long TIMEOUT_SECONDS = 10;

    private final EventLoop loop;
    private final Nodes nodes;

    Probes(EventLoop loop, Nodes nodes) {
        this.loop = loop;
        this.nodes = nodes;
    }

    /// Asks one node once, and calls one of the consumers on the event loop.
    <Q, R> void ask(
            Node node,
            MethodDescriptor<Q, R> method,
            Q request,
            Consumer<R> onAnswer,
            Consumer<Status.Code> onFailure) {
        CallOptions options =
                CallOptions.DEFAULT
                        .withOption(OpenCalls.UNWATCHED, true)
                        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        ClientCalls.asyncUnaryCall(
                node.channel.newCall(method, options),
                request,
                new StreamObserver<R>() {
                    @Override
                    public void onNext(R answer) {
                        onLoop(() -> onAnswer.accept(answer));
                    }

                    @Override
                    public void onError(Throwable error) {
                        onLoop(() -> onFailure.accept(Status.fromThrowable(error).getCode()));
                    }

                    @Override
                    public void onCompleted() {
                        // The answer has been delivered by onNext.
                    }
                });
    }

    private void onLoop(Runnable task) {
        if (!nodes.isClosed()) {
            loop.execute(task);
        }
    }
}
