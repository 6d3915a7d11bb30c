package io.ridgeline.kurrentdb.read;

import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.link.LinkCursor;
import io.ridgeline.kurrentdb.link.LinkStream;
import io.ridgeline.runtime.wire.StoredEvent;

/// Reads the links of a category or type.
record LinkRead(FrontCall call, ReadOptions options, LinkStream stream) {
    private static final int EXTRA_COUNT_MAX = 1_000;

    void run() {
        long from = Math.max(0, options.from());
        if (options.isBackwards()) {
            LinkCursor cursor = LinkCursor.at(call, stream, sum(from, 1));
            cursor.readBackward(options.count(), this::send);
            finish(cursor, cursor.next() <= from);
        } else {
            LinkCursor cursor = LinkCursor.near(call, stream, from);
            boolean hasEnded =
                    cursor.readUpTo(
                            sum(from, options.count()),
                            (revision, event) -> {
                                if (revision >= from) {
                                    send(revision, event);
                                }
                            });
            finish(cursor, hasEnded);
        }
    }

    private static long sum(long revision, long count) {
        return revision + Math.min(count, ReadOptions.END - revision);
    }

    private void send(long revision, StoredEvent event) {
        call.send(options.toResponse(stream, revision, event));
    }

    /// Tells the last revision unless that needs a long count, which the first page of a large
    /// category should not wait for.
    private void finish(LinkCursor cursor, boolean hasEnded) {
        LinkCursor last = cursor;
        boolean isAtEnd = hasEnded;
        if (!isAtEnd && (options.wantsRevisions() || cursor.next() == 0)) {
            last = LinkCursor.near(call, stream, ReadOptions.END);
            isAtEnd = last.readUpTo(last.next() + EXTRA_COUNT_MAX, LinkCursor.IGNORE);
        }
        if (isAtEnd && last.next() == 0) {
            call.send(Notices.streamNotFound(stream.name()));
        } else if (isAtEnd && options.wantsRevisions()) {
            call.send(Notices.lastRevision(last.next() - 1));
        }
    }
}
