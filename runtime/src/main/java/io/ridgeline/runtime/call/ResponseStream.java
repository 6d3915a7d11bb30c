package io.ridgeline.runtime.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.ridgeline.runtime.wire.EncodedMessage;

/// The messages that a [StreamingCall] sends. For the thread that runs its step, unless noted.
public final class ResponseStream {
    /// The size after which a step ends to check whether the client keeps up. The last event may
    /// exceed it.
    private static final int STEP_BYTES_MAX = 1 << 20;

    private final ServerCall<?, EncodedMessage> call;
    private boolean headersSent;

    /// The bytes that were sent since the client last had read everything.
    long unreadBytes;

    long stepBytes;

    ResponseStream(ServerCall<?, EncodedMessage> call) {
        this.call = call;
    }

    /// Sends a message.
    public void send(EncodedMessage message) {
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
        unreadBytes += message.length();
        stepBytes += message.length();
        call.sendMessage(message);
    }

    /// {@return whether the current step should end, even within a transaction}
    public boolean isStepFull() {
        return stepBytes >= STEP_BYTES_MAX;
    }

    /// {@return whether the connection accepts no more messages} Any thread may call it.
    public boolean isBlocked() {
        return !call.isReady();
    }
}
