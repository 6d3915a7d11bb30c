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
    private final StreamName stream;

    /// The revision after which to continue.
    private long passed;

    private boolean isConfirmed;

    StreamSubscription(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
        stream = options.stream();
    }

    void run() {
        LocalStore store = call.store();
        long last = store.bounds(stream, call.deadline()).getNextVersion() - 1;
        passed = options.from() == ReadOptions.END ? last : options.from();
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

    private void confirmOnce() {
        if (!isConfirmed) {
            isConfirmed = true;
            call.send(Notices.confirmation());
        }
    }

    private void sendEvent(StoredEvent event) {
        confirmOnce();
        call.send(options.toResponse(event));
        passed = event.content().version();
    }

    private void sendNotice(SubscribeFrame frame) {
        confirmOnce();
        if (frame.hasCaughtUp()) {
            call.send(Notices.caughtUpInStream(passed));
        }
    }
}
