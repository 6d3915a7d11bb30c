package io.ridgeline.kurrentdb.read;

import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.runtime.wire.StoredEvent;

/// Sends the events of `$all` after a position, and then new ones, in the cluster order. With a
/// filter, checkpoints tell how far it has searched.
final class AllSubscription {
    private final FrontCall call;
    private final ReadOptions options;
    private final Confirmation confirmation;

    /// The ordinal after which to continue.
    private long passed;

    AllSubscription(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
        confirmation = new Confirmation(call);
        passed = options.from();
    }

    void run() {
        long given = passed;
        passed = call.store().retried(store -> store.safeStart(given), call.deadline());
        call.store().subscribe(this::rest, this::sendEvent, this::sendNotice);
    }

    private SubscribeRequest rest() {
        SubscribeRequest.AllSource.Builder all =
                SubscribeRequest.AllSource.newBuilder().setOrdered(true);
        if (passed == ReadOptions.END) {
            all.setEnd(SubscribeRequest.End.getDefaultInstance());
        } else if (passed >= 0) {
            all.setStart(OrderStart.newBuilder().setOrdinal(passed));
        }
        return SubscribeRequest.newBuilder()
                .setName(call.subscriberName())
                .setAll(all)
                .setFilter(options.filter())
                .setCheckpointEvents(options.hasFilter() ? options.checkpointEvents() : 0)
                .build();
    }

    private void sendEvent(StoredEvent event) {
        confirmation.sendOnce();
        call.send(options.toResponse(event));
        passed = event.ordinal();
    }

    private void sendNotice(SubscribeFrame frame) {
        confirmation.sendOnce();
        passed = frame.getCheckpointOrdinal();
        if (frame.hasCaughtUp()) {
            call.send(Notices.caughtUpInAll(passed));
        } else if (frame.hasCheckpoint() && options.hasFilter() && passed >= 0) {
            call.send(Notices.checkpoint(passed));
        }
    }
}
