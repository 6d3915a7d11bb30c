package io.ridgeline.kurrentdb.call;

import com.google.protobuf.Parser;
import io.grpc.Status;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import org.jspecify.annotations.Nullable;

/// Holds one message at a time, for a handler that begins with the first message and fetches the
/// others itself. Thread-safe.
final class Inbox implements RequestHandler {
    private final FrontCall call;
    private final Runnable begin;

    // Guarded by this.
    private byte @Nullable [] received;
    private boolean hasReceived;
    private boolean isInputOver;
    private boolean isEnded;

    /// @param begin runs on the connection's thread once the first message can be taken
    Inbox(FrontCall call, Runnable begin) {
        this.call = call;
        this.begin = begin;
    }

    @Override
    public void onMessage(byte[] message) {
        boolean isFirst;
        synchronized (this) {
            isFirst = !hasReceived;
            hasReceived = true;
            received = message;
            call.requestMemory().take(message.length);
            notifyAll();
        }
        if (isFirst) {
            call.expectRestBy(null);
            begin.run();
        }
    }

    @Override
    public synchronized void onLastMessage() {
        if (!hasReceived) {
            throw new RefusedException(Refusal.missingRequest());
        }
        isInputOver = true;
        notifyAll();
    }

    @Override
    public synchronized void onEnded() {
        isEnded = true;
        remove();
        notifyAll();
    }

    /// {@return the next message; null once the client has sent all} Waits without a limit.
    <Q> @Nullable Q take(Parser<Q> parser) {
        byte[] message = await();
        if (message == null) {
            return null;
        }
        call.requestNext();
        return Require.parsed(parser, message);
    }

    private synchronized byte @Nullable [] await() {
        try {
            while (received == null && !isInputOver && !isEnded) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
        if (isEnded) {
            throw FrontCall.ended();
        }
        return remove();
    }

    private byte @Nullable [] remove() {
        byte[] message = received;
        received = null;
        if (message != null) {
            call.requestMemory().release(message.length);
        }
        return message;
    }
}
