package io.ridgeline.client;

import io.ridgeline.client.internal.Feed;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Tells the handler of an ordered subscription about stalled partitions. Leaves a node that keeps
/// reporting them, since it may be the only one that cannot reach them. For one thread.
final class StallReports {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Feed feed;
    private final EventHandler handler;
    private List<Integer> reported = List.of();

    /// Whether the current node has reported a stall, and since when.
    private boolean isNodeStalled;

    private long sinceNanos;

    StallReports(Feed feed, EventHandler handler) {
        this.feed = feed;
        this.handler = handler;
    }

    void onHeartbeat(List<Integer> stalled, long nowNanos) {
        if (stalled.isEmpty()) {
            // The next node needs seconds to notice the stall, so its silence means nothing.
            if (isNodeStalled) {
                onProgress();
            }
            return;
        }
        report(stalled);
        if (!isNodeStalled) {
            isNodeStalled = true;
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos >= PATIENCE_NANOS) {
            isNodeStalled = false;
            feed.changeNode();
        }
    }

    void onProgress() {
        isNodeStalled = false;
        report(List.of());
    }

    private void report(List<Integer> stalled) {
        if (!stalled.equals(reported)) {
            reported = List.copyOf(stalled);
            handler.onStalled(reported);
        }
    }
}
