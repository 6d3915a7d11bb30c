package io.ridgeline.kurrentdb.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The responses of a read or subscription of the node's own API. Each is requested only when it is
/// needed, so a client that stalls is a slow reader to the node.
final class Responses<R> implements AutoCloseable {
    private final FrontCall outer;
    private final ClientCall<?, R> inner;

    /// At most one response, and then the end.
    private final BlockingQueue<Signal<R>> signals = new LinkedBlockingQueue<>();

    private volatile boolean isClosed;
    private long count;

    /// @param response null at the end
    /// @param failure null unless the call has failed
    private record Signal<R>(@Nullable R response, @Nullable StatusRuntimeException failure) {}

    <Q> Responses(FrontCall outer, Channel channel, MethodDescriptor<Q, R> method, Q request) {
        this.outer = outer;
        ClientCall<Q, R> started = channel.newCall(method, CallOptions.DEFAULT);
        inner = started;
        started.start(new Listener(), new Metadata());
        started.sendMessage(request);
        started.halfClose();
    }

    /// Waits for the next response, and keeps no reference to it.
    ///
    /// @return false at the end
    /// @throws RefusedException if the call has failed
    boolean passNext(Consumer<R> consumer) {
        inner.request(1);
        Signal<R> signal;
        try {
            signal = signals.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
        if (signal.failure() != null) {
            throw new RefusedException(Refusal.from(signal.failure()));
        } else if (signal.response() == null) {
            return false;
        }
        count++;
        consumer.accept(signal.response());
        return true;
    }

    /// {@return the number of responses so far}
    long count() {
        return count;
    }

    @Override
    public void close() {
        isClosed = true;
        inner.cancel("the client needs no more responses", null);
    }

    private final class Listener extends ClientCall.Listener<R> {
        @Override
        public void onMessage(R response) {
            signals.add(new Signal<>(response, null));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            StatusRuntimeException failure =
                    status.isOk() ? null : status.asRuntimeException(trailers);
            if (failure != null && !isClosed && !Refusal.isRefusal(failure)) {
                // The node has reset a slow reader. An error would queue behind the unread events.
                outer.reset();
            }
            signals.add(new Signal<>(null, failure));
        }
    }
}
