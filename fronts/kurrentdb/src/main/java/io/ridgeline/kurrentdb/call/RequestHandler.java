package io.ridgeline.kurrentdb.call;

import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;

/// Takes the messages of a [FrontCall]. All methods run on the thread of its connection, and must
/// not block. If one throws, the call ends with that error.
public interface RequestHandler {
    /// Takes a message. The next one follows after [FrontCall#requestNext].
    void onMessage(byte[] message);

    /// The client has sent all messages.
    void onLastMessage();

    /// Another method has refused the request, or the rest of the request is late.
    default void onRefused(RefusedException refusal) {
        throw refusal;
    }

    /// {@return the error that ends the call at once, because a message that is still arriving is
    /// too large or too slow}
    default Refusal explain(Refusal early) {
        return early;
    }

    /// The call has ended, for any reason.
    void onEnded();
}
