package io.ridgeline.engine.shard;

import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.spi.Incarnation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// The time of the current input, and the work for which replicas wait: timers, the end of the
/// turn, the next sync, and pages to be served.
final class ReplicaScheduler {
    private static final long PAGES_PER_TURN_MAX = 64;

    private final TimerQueue<HostedReplica> timers = new TimerQueue<>(HostedReplica::timerAt);
    private final Queue<PageRequest> pageRequests = new ArrayDeque<>();
    private List<HostedReplica> touched = new ArrayList<>();
    private List<HostedReplica> awaitingSync = new ArrayList<>();
    private long now;

    private record PageRequest(
            HostedReplica hosted, Incarnation sender, PartitionSyncRequest request) {}

    long now() {
        return now;
    }

    void setNow(long nowNanos) {
        now = nowNanos;
    }

    /// Sets the only timer of a replica.
    void wake(HostedReplica hosted, long atNanos) {
        timers.add(hosted, atNanos);
    }

    /// {@return the time of the next timer; the largest number if there is none}
    long nextTimerNanos() {
        return timers.nextNanos();
    }

    void runTimers() {
        timers.runDue(now, HostedReplica::onTimer);
    }

    void touch(HostedReplica hosted) {
        touched.add(hosted);
    }

    void endTurn() {
        List<HostedReplica> turn = touched;
        touched = new ArrayList<>();
        for (int i = 0; i < turn.size(); i++) {
            turn.get(i).endTurn();
        }
    }

    void awaitSync(HostedReplica hosted) {
        awaitingSync.add(hosted);
    }

    boolean awaitsSync() {
        return !awaitingSync.isEmpty();
    }

    /// @param whole whether nothing was written to the bucket since the sync began
    void onSynced(boolean whole) {
        List<HostedReplica> synced = awaitingSync;
        awaitingSync = new ArrayList<>();
        for (int i = 0; i < synced.size(); i++) {
            synced.get(i).call(replica -> replica.onSynced(whole));
        }
    }

    /// Queues a request for a page, in place of the sender's last one.
    void queuePage(HostedReplica hosted, Incarnation sender, PartitionSyncRequest request) {
        pageRequests.removeIf(page -> page.hosted() == hosted && page.sender().equals(sender));
        pageRequests.add(new PageRequest(hosted, sender, request));
    }

    void dropPages(HostedReplica hosted) {
        pageRequests.removeIf(page -> page.hosted() == hosted);
    }

    boolean hasPages() {
        return !pageRequests.isEmpty();
    }

    void servePages(long bytesMax) {
        long bytes = 0;
        for (int served = 0;
                hasPages() && bytes < bytesMax && served < PAGES_PER_TURN_MAX;
                served++) {
            PageRequest page = pageRequests.remove();
            try {
                bytes += page.hosted().replica.servePage(page.sender(), page.request());
            } catch (RuntimeException e) {
                page.hosted().onFailure(e);
            }
        }
    }
}
