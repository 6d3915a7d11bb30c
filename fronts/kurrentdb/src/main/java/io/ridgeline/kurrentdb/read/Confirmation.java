package io.ridgeline.kurrentdb.read;

import io.ridgeline.kurrentdb.call.FrontCall;

/// The first message of a subscription. It is sent only once the store has begun to deliver, so
/// that a client gets an error instead if that fails.
final class Confirmation {
    private final FrontCall call;
    private boolean isSent;

    Confirmation(FrontCall call) {
        this.call = call;
    }

    void sendOnce() {
        if (!isSent) {
            isSent = true;
            call.send(Notices.confirmation());
        }
    }
}
