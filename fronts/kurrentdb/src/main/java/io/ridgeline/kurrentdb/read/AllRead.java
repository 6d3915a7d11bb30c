package io.ridgeline.kurrentdb.read;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.wire.StoredEvent;

/// Reads `$all` in the cluster order. A position is the place before its event: a forward read
/// includes that event, and a backward read does not.
final class AllRead {
    private final FrontCall call;
    private final ReadOptions options;

    /// The ordinal after or before which to continue.
    private long passed;

    private long sent;

    AllRead(FrontCall call, ReadOptions options) {
        this.call = call;
        this.options = options;
        long from = Math.max(0, options.from());
        passed = options.isBackwards() || from == ReadOptions.END ? from : from - 1;
    }

    void run() {
        call.store().read(this::rest, this::send);
        boolean coversAll = passed == (options.isBackwards() ? ReadOptions.END : -1);
        if (coversAll && options.count() > 0 && !options.hasFilter()) {
            call.send(Notices.emptyStore(options.wantsIdsAsText()));
        }
    }

    private ScanRequest rest() {
        ReadAllRequest.Builder request =
                ReadAllRequest.newBuilder()
                        .setOrdered(true)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .setDirection(options.direction())
                        .setFilter(options.filter())
                        .setLimit(options.count() - sent);
        if (passed != (options.isBackwards() ? ReadOptions.END : -1)) {
            request.setStart(OrderStart.newBuilder().setOrdinal(passed));
        }
        return ScanRequest.of(request.build());
    }

    private void send(StoredEvent event) {
        call.send(options.toResponse(event));
        sent++;
        passed = event.ordinal();
    }
}
