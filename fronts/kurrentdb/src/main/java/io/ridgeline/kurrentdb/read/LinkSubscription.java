package io.ridgeline.kurrentdb.read;

import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.link.LinkCursor;
import io.ridgeline.kurrentdb.link.LinkStream;

/// Sends the links of a category or type after a revision, and then new ones.
record LinkSubscription(FrontCall call, ReadOptions options, LinkStream stream) {
    void run() {
        long after = options.from();
        LinkCursor cursor =
                LinkCursor.at(call, stream, after == ReadOptions.END ? after : after + 1);
        long first = options.firstToSend(stream.name(), cursor.next() - 1);
        Confirmation confirmation = new Confirmation(call);
        cursor.subscribe(
                (revision, event) -> {
                    confirmation.sendOnce();
                    if (revision >= first) {
                        call.send(options.toResponse(stream, revision, event));
                    }
                },
                frame -> {
                    confirmation.sendOnce();
                    if (frame.hasCaughtUp()) {
                        call.send(Notices.caughtUpInStream(cursor.next() - 1));
                    }
                });
    }
}
