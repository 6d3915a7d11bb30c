package io.ridgeline.client.internal;

import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.ReportProgressResponse;
import io.ridgeline.client.Position;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Tells a node once a second how far a subscriber has come, if it has moved. The node cannot see
/// that by itself, because the connection buffers thousands of events.
final class ProgressReporter {
    private static final long TIMEOUT_SECONDS = 5;

    private final Node node;
    private final Supplier<Position> handled;
    private volatile Position reported = Position.START;
    private volatile boolean stopped;

    ProgressReporter(Node node, Supplier<Position> handled) {
        this.node = node;
        this.handled = handled;
    }

    void start(long progressId) {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> report(progressId));
    }

    void stop() {
        stopped = true;
    }

    private void report(long progressId) {
        if (stopped) {
            return;
        }
        Position position = handled.get();
        if (position.equals(reported)) {
            start(progressId);
            return;
        }
        EventStoreGrpc.newStub(node.channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .reportProgress(
                        ReportProgressRequest.newBuilder()
                                .setProgressId(progressId)
                                .setPosition(position.toMessage())
                                .build(),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(ReportProgressResponse response) {
                                reported = position;
                            }

                            @Override
                            public void onError(Throwable error) {
                                start(progressId);
                            }

                            @Override
                            public void onCompleted() {
                                start(progressId);
                            }
                        });
    }
}
