package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One `Consume` call of a member. Thread-safe.
public final class GroupCall {
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LEAVE_MILLIS = 2_000;

    final Node node;
    private final ClientCall<ConsumeRequest, List<byte[]>> call;
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile @Nullable Failure failure;

    /// Guarded by this.
    private boolean isOpen = true;

    /// Gets the messages of a call on the client's event loop, so it must not block.
    public interface Receiver {
        /// Takes an encoded `ConsumeResponse`. An exception ends the call for good.
        void onMessage(GroupCall call, byte[] message);
    }

    GroupCall(Node node) {
        this.node = node;
        node.channel.resetConnectBackoff();
        call = node.channel.newCall(GrpcMethods.CONSUME, CallOptions.DEFAULT);
    }

    synchronized void start(ConsumeRequest.Join join, Receiver receiver) {
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(List<byte[]> message) {

                        node.answered();
                        try {
                            receiver.onMessage(GroupCall.this, message.get(0));
                        } catch (RuntimeException e) {
                            cancel(
                                    Failure.of(
                                            ErrorCode.UNRECOGNIZED,
                                            Outcome.NOTHING_HAPPENED,
                                            "the server's answer is malformed: " + e.getMessage()));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end(Failure.of(status, trailers, false));
                    }
                },
                new Metadata());
        // The node sends no more batches than the member has asked for.
        call.request(Integer.MAX_VALUE);
        send(ConsumeRequest.newBuilder().setJoin(join));
    }

    /// Sends a message, unless the call has ended.
    public synchronized void send(ConsumeRequest.Builder message) {
        if (isOpen) {
            unlessClientIsClosed(() -> call.sendMessage(message.build()));
        }
    }

    /// {@return whether batches of this call may still be begun}
    public boolean isOpen() {
        return failure == null;
    }

    /// Sends heartbeats until the call ends. The [Watchdog] ends it if the node hangs.
    Failure keepAlive() throws InterruptedException {
        // The members of a process send at the same moments, which takes fewer packets.
        while (!ended.await(
                HEARTBEAT_NANOS - Math.floorMod(System.nanoTime(), HEARTBEAT_NANOS),
                TimeUnit.NANOSECONDS)) {
            send(ConsumeRequest.newBuilder());
        }
        return Objects.requireNonNull(failure);
    }

    /// Leaves the group after the answers so far.
    synchronized void halfClose() {
        if (isOpen) {
            unlessClientIsClosed(call::halfClose);
        }
        isOpen = false;
    }

    /// Leaves the group after the answers so far, and waits a moment until the node has them.
    void leave() throws InterruptedException {
        halfClose();
        try {
            boolean unused = ended.await(LEAVE_MILLIS, TimeUnit.MILLISECONDS);
        } finally {
            cancel(
                    Failure.of(
                            ErrorCode.CANCELLED,
                            Outcome.NOTHING_HAPPENED,
                            "the member was closed"));
        }
    }

    /// Ends the call at once.
    public synchronized void cancel(Failure reason) {
        end(reason);
        unlessClientIsClosed(() -> call.cancel(reason.message(), null));
    }

    private synchronized void end(Failure reason) {
        isOpen = false;
        if (failure == null) {
            failure = reason;
        }
        ended.countDown();
    }

    private static void unlessClientIsClosed(Runnable action) {
        try {
            action.run();
        } catch (RejectedExecutionException e) {
            // Closing the client has ended the call, too.
        }
    }
}
