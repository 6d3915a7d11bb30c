package io.ridgeline.it.limits;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A member of a group that sends heartbeats, and either parks every batch or answers none.
final class RawMember implements StreamObserver<ConsumeResponse>, AutoCloseable {
    private final CompletableFuture<Boolean> assigned = new CompletableFuture<>();
    private final AtomicInteger batches = new AtomicInteger();
    private final @Nullable String error;
    private final StreamObserver<ConsumeRequest> requests;
    private boolean isClosed;

    /// @param error parks the batches; null to leave them in flight
    RawMember(Channel channel, ConsumeRequest.Join.Builder join, @Nullable String error) {
        this.error = error;
        requests = ConsumerGroupsGrpc.newStub(channel).consume(this);
        send(ConsumeRequest.newBuilder().setJoin(join).build());
        sendHeartbeats();
    }

    private void sendHeartbeats() {
        if (send(ConsumeRequest.getDefaultInstance())) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::sendHeartbeats);
        }
    }

    private synchronized boolean send(ConsumeRequest request) {
        if (!isClosed) {
            requests.onNext(request);
        }
        return !isClosed;
    }

    /// Blocks until the leader has admitted the member, and fails if it refuses.
    void awaitAssignment() {
        Boolean _ = assigned.orTimeout(1, TimeUnit.MINUTES).join();
    }

    int batches() {
        return batches.get();
    }

    @Override
    public void onNext(ConsumeResponse response) {
        if (response.hasAssigned()) {
            assigned.complete(true);
        } else if (response.hasBatch()) {
            batches.incrementAndGet();
            if (error != null) {
                ConsumeRequest.Builder answer = ConsumeRequest.newBuilder();
                answer.getAckBuilder()
                        .setBatch(response.getBatch().getId())
                        .setGeneration(response.getBatch().getGeneration())
                        .setError(error)
                        .setPark(true);
                send(answer.build());
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        assigned.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            requests.onCompleted();
        }
    }
}
