package io.ridgeline.kurrentdb.read;

import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.event.ClusterOrder;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.kurrentdb.link.LinkCursor;
import io.ridgeline.kurrentdb.link.LinkStream;

/// Sends the events after a revision or position, and then new ones. Serves one call, with one of
/// its methods.
final class CatchUpSubscription {
    private final FrontCall call;
    private final ReadOptions options;
    private boolean isConfirmed;

    /// The revision or ordinal after which to continue. Links have their cursor instead.
    private long passed;

    CatchUpSubscription(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
    }

    void toStream() {
        StreamName stream = options.stream();
        LocalStore store = call.store();
        long last = store.bounds(stream, call.deadline()).getNextVersion() - 1;
        long first = options.firstToSend(stream.name(), last);
        passed = Math.min(first - 1, last);
        store.subscribe(
                () -> restOf(stream),
                event -> {
                    confirmOnce();
                    passed = event.content().version();
                    if (passed >= first) {
                        call.send(options.toResponse(event));
                    }
                },
                frame -> sendNoticeInStream(frame, passed));
    }

    private SubscribeRequest restOf(StreamName stream) {
        return SubscribeRequest.newBuilder()
                .setName(call.subscriberName())
                .setStream(
                        SubscribeRequest.StreamSource.newBuilder()
                                .setStream(stream.name())
                                .setFromVersion(passed + 1))
                .build();
    }

    /// Follows the links of a category or type.
    void toLinks(LinkStream stream) {
        long after = options.from();
        LinkCursor cursor =
                LinkCursor.at(call, stream, after == ReadOptions.END ? after : after + 1);
        long first = options.firstToSend(stream.name(), cursor.next() - 1);
        cursor.subscribe(
                (revision, event) -> {
                    confirmOnce();
                    if (revision >= first) {
                        call.send(options.toResponse(stream, revision, event));
                    }
                },
                frame -> sendNoticeInStream(frame, cursor.next() - 1));
    }

    private void sendNoticeInStream(SubscribeFrame frame, long revision) {
        confirmOnce();
        if (frame.hasCaughtUp()) {
            call.send(Notices.caughtUpInStream(revision));
        }
    }

    /// Follows `$all` in the cluster order. With a filter, checkpoints tell how far it has
    /// searched.
    void toAll() {
        passed = call.store().retried(store -> store.safeStart(options.from()));
        call.store()
                .subscribe(
                        this::restOfAll,
                        event -> {
                            confirmOnce();
                            call.send(options.toResponse(event));
                            passed = event.ordinal();
                        },
                        this::sendNoticeInAll);
    }

    private SubscribeRequest restOfAll() {
        return ClusterOrder.subscription(call.subscriberName(), options.filter(), passed)
                .setCheckpointEvents(options.hasFilter() ? options.checkpointEvents() : 0)
                .build();
    }

    private void sendNoticeInAll(SubscribeFrame frame) {
        confirmOnce();
        passed = frame.getCheckpointOrdinal();
        if (frame.hasCaughtUp()) {
            call.send(Notices.caughtUpInAll(passed));
        } else if (frame.hasCheckpoint() && options.hasFilter() && passed >= 0) {
            call.send(Notices.checkpoint(passed));
        }
    }

    /// Sends the first message only once the store has begun to deliver, so that a client gets an
    /// error instead if that fails.
    private void confirmOnce() {
        if (!isConfirmed) {
            isConfirmed = true;
            call.send(Notices.confirmation());
        }
    }
}
