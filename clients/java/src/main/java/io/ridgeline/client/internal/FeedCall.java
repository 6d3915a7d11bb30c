package io.ridgeline.client.internal;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.Position;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One call of a feed. Queues the messages that arrive, and requests more only when they are taken.
/// The callbacks run on the client's event loop.
final class FeedCall extends ClientCall.Listener<List<byte[]>> implements FeedAttempt {
    private static final int AHEAD_MESSAGES = 6;
    private static final int MORE_MESSAGES = AHEAD_MESSAGES / 2;

    private final Node node;
    private final Message request;
    private final ClientCall<Message, List<byte[]>> call;

    private final LinkedBlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
    private final ProgressReporter reporter;
    private int taken;
    private boolean cancelled;

    /// The end of a call.
    record Ended(Status status, Metadata trailers) {}

    /// @param handled the position of a subscriber
    FeedCall(Node node, Message request, CallOptions options, Supplier<Position> handled) {
        this.reporter = new ProgressReporter(node, handled);
        this.node = node;
        this.request = request;

        node.channel.resetConnectBackoff();
        call = node.channel.newCall(GrpcMethods.feedOf(request), options);
    }

    /// Sends the request, unless the call was cancelled.
    synchronized void start() {
        if (!cancelled) {
            call.start(this, new Metadata());
            call.request(AHEAD_MESSAGES);
            call.sendMessage(request);
            call.halfClose();
            if (request instanceof SubscribeRequest subscribe && subscribe.getProgressId() != 0) {
                reporter.start(subscribe.getProgressId());
            }
        }
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public synchronized void cancel() {
        cancelled = true;
        reporter.stop();
        try {
            call.cancel("closed by the reader", null);
        } catch (RejectedExecutionException e) {
            // The client was closed, which has ended the call, too.
        }
        arrived.add(new Ended(Status.CANCELLED, new Metadata()));
    }

    /// {@return a message or [Ended]; null after the timeout}
    @Override
    public @Nullable Object take(long timeoutNanos) throws InterruptedException {
        return taken(arrived.poll(timeoutNanos, TimeUnit.NANOSECONDS));
    }

    private @Nullable Object taken(@Nullable Object next) {
        if (next instanceof byte[]) {
            node.answered();
            // Several at once, because each request may wake the event loop.
            if (++taken == MORE_MESSAGES) {
                taken = 0;
                call.request(MORE_MESSAGES);
            }
        }
        return next;
    }

    @Override
    public void onMessage(List<byte[]> message) {
        arrived.add(message.get(0));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        reporter.stop();
        arrived.add(new Ended(status, trailers));
    }
}
