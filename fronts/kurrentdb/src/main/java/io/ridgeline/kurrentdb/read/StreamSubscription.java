package io.ridgeline.kurrentdb.read;

import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.wire.StoredEvent;

/// Sends the events of a stream after a revision, and then new ones.
final class StreamSubscription {
    private final FrontCall call;
    private final ReadOptions options;
    private final Confirmation confirmation;
    private final StreamName stream;

    /// The revision after which to continue.
    private long passed;

    /// The first revision to send.
    private long first;

    StreamSubscription(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
        confirmation = new Confirmation(call);
        stream = options.stream();
    }

    void run() {
        LocalStore store = call.store();
        long last = store.bounds(stream, call.deadline()).getNextVersion() - 1;
        first = options.firstToSend(stream.name(), last);
        passed = Math.min(first - 1, last);
        store.subscribe(this::rest, this::sendEvent, this::sendNotice);
    }

    private SubscribeRequest rest() {
        return SubscribeRequest.newBuilder()
                .setName(call.subscriberName())
                .setStream(
                        SubscribeRequest.StreamSource.newBuilder()
                                .setStream(stream.name())
                                .setPartitionKey(stream.partitionKey())
                                .setFromVersion(passed + 1))
                .build();
    }

    private void sendEvent(StoredEvent event) {
        confirmation.sendOnce();
        passed = event.content().version();
        if (passed >= first) {
            call.send(options.toResponse(event));
        }
    }

    private void sendNotice(SubscribeFrame frame) {
        confirmation.sendOnce();
        if (frame.hasCaughtUp()) {
            call.send(Notices.caughtUpInStream(passed));
        }
    }
}
