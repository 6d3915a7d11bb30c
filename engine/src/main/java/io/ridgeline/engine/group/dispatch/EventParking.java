package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parked events of a member of a group by event (G16).
///
/// Only the leader has all of them. This class keeps those that the leader has assigned for a
/// retry, and the *outcomes* that it has not stored yet: an event was parked, or its retry is over.
final class EventParking implements Parking, EventFeed.Sink {
    /// Bounds the size of a report.
    private static final int OUTCOMES_MAX = 1_000;

    private record Retry(OwnedRange range, ParkedStream state) {}

    /// @param change the value of [#changes] since which it is reported
    private record Outcome(OwnedRange range, ParkedStream state, long change) {}

    private final DeliveryQueue queue;
    private final Dispatcher.Feeds feeds;
    private final BooleanSupplier hasRoom;

    // By ordinal. An event is in at most one of them.
    private final NavigableMap<Long, Retry> unread = new TreeMap<>();
    private final NavigableMap<Long, Retry> queued = new TreeMap<>();
    private final NavigableMap<Long, Outcome> outcomes = new TreeMap<>();

    private @Nullable EventFeed feed;
    private int parkedCount;
    private long changes;

    /// @param hasRoom tells whether the queue takes further retried events
    EventParking(DeliveryQueue queue, Dispatcher.Feeds feeds, BooleanSupplier hasRoom) {
        this.queue = queue;
        this.feeds = feeds;
        this.hasRoom = hasRoom;
    }

    /// Assignments repeat a retry until the leader has its outcome.
    @Override
    public void onAssigned(OwnedRange range, ParkedStream state, boolean isNew) {
        long ordinal = state.ordinal();
        Outcome earlier = outcomes.get(ordinal);
        if (unread.containsKey(ordinal)
                || queued.containsKey(ordinal)
                || (earlier != null && earlier.state.revision() == state.revision())) {
            return;
        }
        outcomes.remove(ordinal);
        parkedCount -= earlier != null && earlier.state.isParked() ? 1 : 0;
        unread.put(ordinal, new Retry(range, state));
        close();
    }

    @Override
    public void park(PendingEvent event, ParkedStream state) {
        queue.dropFirst(event);
        Retry retry = queued.remove(event.ordinal);
        record(event.range, retry == null ? state : state.inRevision(retry.state.revision()));
    }

    @Override
    public void onHandled(PendingEvent event) {
        Retry retry = event.isCatchUp ? queued.remove(event.ordinal) : null;
        if (retry != null) {
            finish(retry);
        }
    }

    private void finish(Retry retry) {
        record(
                retry.range,
                retry.state.continued(ParkedStream.State.SKIPPING, retry.state.revision()));
    }

    private void record(OwnedRange range, ParkedStream state) {
        outcomes.put(state.ordinal(), new Outcome(range, state, ++changes));
        parkedCount += state.isParked() ? 1 : 0;
    }

    @Override
    public void removeAll(OwnedRange range) {
        unread.values().removeIf(each -> each.range.equals(range));
        queued.values().removeIf(each -> each.range.equals(range));
        outcomes.values().removeIf(each -> each.range.equals(range));
        countParked();
    }

    @Override
    public List<ParkedStream> states() {
        return outcomes.values().stream().map(Outcome::state).toList();
    }

    @Override
    public long changes() {
        return changes;
    }

    @Override
    public void onConfirmed(long confirmed) {
        if (outcomes.values().removeIf(each -> each.change <= confirmed)) {
            countParked();
        }
    }

    private void countParked() {
        parkedCount =
                (int) outcomes.values().stream().filter(each -> each.state.isParked()).count();
    }

    @Override
    public boolean isFull(int parkedMax) {
        return parkedCount >= parkedMax || outcomes.size() >= OUTCOMES_MAX;
    }

    @Override
    public long caughtUpTo() {
        return Math.min(before(unread), before(queued));
    }

    private static long before(NavigableMap<Long, Retry> retries) {
        return retries.isEmpty() ? Long.MAX_VALUE : retries.firstKey() - 1;
    }

    @Override
    public boolean isBehind() {
        return !unread.isEmpty();
    }

    @Override
    public LogMerge.Pause read() {
        unread.values().removeIf(each -> each.range.isRevoked);
        LogMerge.Pause pause = LogMerge.Pause.YIELDED;
        if (isBehind() && hasRoom.getAsBoolean()) {
            EventFeed open = feed != null ? feed : feeds.open(before(unread), unreadStreams());
            feed = open;
            pause = open.read(this, unread.lastKey());
            finishUpTo(open.reached());
        }
        if (isBehind()) {
            return pause;
        }
        close();
        return LogMerge.Pause.DRAINED;
    }

    private List<StreamKey> unreadStreams() {
        return unread.values().stream().map(each -> each.state.stream()).distinct().toList();
    }

    /// Events that the feed has passed without finding them are trimmed or erased.
    private void finishUpTo(long reached) {
        while (before(unread) < reached) {
            finish(unread.pollFirstEntry().getValue());
        }
    }

    @Override
    public boolean accept(StreamKey stream, long version, long ordinal, Supplier<byte[]> payload) {
        Retry retry = unread.remove(ordinal);
        if (retry != null) {
            queued.put(ordinal, retry);
            queue.add(new PendingEvent(retry.range, stream, version, ordinal, payload.get(), true));
        }
        return isBehind() && hasRoom.getAsBoolean();
    }

    @Override
    public void close() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
