package io.ridgeline.kurrentdb.read;

import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.retention.ShownVersions;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.StreamKey;
import org.jspecify.annotations.Nullable;

/// Reads a stream, and tells an empty result from a stream that is missing or deleted. It hides the
/// events beyond `$maxCount` and `$maxAge` that are not trimmed yet.
final class StreamRead {
    private final FrontCall call;
    private final LocalStore store;
    private final ReadOptions options;
    private final StreamName stream;
    private final long from;

    /// The revision to continue with; -1 once a backward read has passed the first.
    private long next;

    private long sent;
    private long highestSent = -1;

    /// The maximum number of events to send.
    private long count;

    private boolean hasMetadata;
    private boolean hidesEvents;

    StreamRead(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
        store = call.store();
        stream = options.stream();
        from = Math.max(0, options.from());
        next = from;
        count = options.count();
    }

    void begin() {
        store.readUnlessMetadata(
                this::rest,
                this::send,
                () -> hasMetadata = true,
                () -> {
                    if (hasMetadata) {
                        call.fork(this::readWithinLimits);
                    } else {
                        onRead();
                    }
                });
    }

    private void readWithinLimits() {
        StreamKey key = new StreamKey(stream.partitionKey(), stream.name());
        long sentBefore = sent;
        ShownVersions earlier = null;
        // Retention may trim the whole range before it is read, if further events were appended.
        while (sent == sentBefore) {
            ShownVersions shown = store.retried(each -> each.shownVersions(key));
            if (shown.equals(earlier) || !read(shown)) {
                break;
            }
            earlier = shown;
        }
        onRead();
    }

    /// {@return whether the request includes any of these versions}
    private boolean read(ShownVersions shown) {
        hidesEvents = shown.hidesEvents();
        long start = sent == 0 ? from : next;
        next =
                options.isBackwards()
                        ? Math.min(start, shown.next() - 1)
                        : Math.max(start, shown.first());
        long available = options.isBackwards() ? next + 1 - shown.first() : shown.next() - next;
        count = Math.min(options.count(), sent + Math.max(0, available));
        boolean hasAny = count > sent;
        store.read(this::rest, this::send);
        return hasAny;
    }

    private void onRead() {
        boolean hasSeenLast = options.isBackwards() ? highestSent < from : sent < options.count();
        if (sent == 0) {
            store.withBounds(stream, this::finishEmpty);
        } else if (options.wantsRevisions() && !hasSeenLast) {
            store.withBounds(stream, bounds -> finish(bounds.getNextVersion() - 1));
        } else {
            finish(highestSent);
        }
    }

    private @Nullable ScanRequest rest() {
        if (sent == count || next < 0) {
            return null;
        }
        return ScanRequest.of(
                ReadStreamRequest.newBuilder()
                        .setStream(stream.name())
                        .setConsistency(Consistency.LINEARIZABLE)
                        .setDirection(options.direction())
                        .setFromVersion(next)
                        .setLimit(count - sent)
                        .build());
    }

    private void send(StoredEvent event) {
        long revision = event.content().version();
        if (sent == 0 && !options.isBackwards() && revision > from && options.wantsRevisions()) {
            call.send(ReadResp.newBuilder().setFirstStreamPosition(revision).build());
        }
        call.send(options.toResponse(event));
        sent++;
        highestSent = Math.max(highestSent, revision);
        next = options.isBackwards() ? revision - 1 : revision + 1;
    }

    private void finishEmpty(GetBoundsResponse bounds) {
        // The bounds are newer than the read, so they may include a stream that it has not found.
        boolean hasSearchedAll =
                options.count() > 0 && from == (options.isBackwards() ? ReadOptions.END : 0);
        if ((hasSearchedAll && !hidesEvents) || ExpectedRevision.NO_STREAM.holdsFor(bounds)) {
            call.send(Notices.streamNotFound(stream.name()));
            call.finish();
        } else {
            finish(bounds.getNextVersion() - 1);
        }
    }

    private void finish(long lastRevision) {
        if (options.wantsRevisions()) {
            call.send(Notices.lastRevision(lastRevision));
        }
        call.finish();
    }
}
