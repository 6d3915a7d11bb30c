package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parked streams of a member's ranges. The ranges pass their events without keeping them.
/// After a retry, one feed reads them again, until each stream has *joined* its range (G6).
final class Backlogs implements Parking, EventFeed.Sink {
    /// The leader stores these streams with the parked ones, so they must leave room for those.
    private static final int SET_ASIDE_MAX = 256;

    private static final class Backlog {
        final OwnedRange range;
        ParkedStream state;

        /// No event up to this ordinal is left to read.
        long floor;

        boolean isJoined;

        Backlog(OwnedRange range, ParkedStream state) {
            this.range = range;
            this.state = state;
            floor = state.after();
        }
    }

    private final DeliveryQueue queue;
    private final Dispatcher.Feeds feeds;
    private final BooleanSupplier hasRoom;
    private final Map<StreamKey, Backlog> all = new LinkedHashMap<>();

    /// The streams that the feed reads.
    private final Map<StreamKey, Backlog> behind = new LinkedHashMap<>();

    /// The streams that wait for their next attempt outside the queue.
    private final Map<StreamKey, Backlog> aside = new LinkedHashMap<>();

    private final Set<Backlog> joined = new LinkedHashSet<>();
    private @Nullable EventFeed feed;
    private int parkedCount;
    private long changes;

    /// @param hasRoom tells whether the queue takes further events of these streams
    Backlogs(DeliveryQueue queue, Dispatcher.Feeds feeds, BooleanSupplier hasRoom) {
        this.queue = queue;
        this.feeds = feeds;
        this.hasRoom = hasRoom;
    }

    @Override
    public List<ParkedStream> states() {
        return all.values().stream().map(backlog -> backlog.state).toList();
    }

    @Override
    public long changes() {
        return changes;
    }

    @Override
    public boolean isFull(int parkedMax) {
        return parkedCount >= parkedMax;
    }

    @Override
    public long caughtUpTo() {
        return all.values().stream()
                .filter(backlog -> !backlog.state.isParked())
                .mapToLong(backlog -> backlog.state.after())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public boolean isBehind() {
        return !behind.isEmpty();
    }

    @Override
    public void onAssigned(OwnedRange range, ParkedStream state, boolean isNew) {
        // Otherwise the state here is at least as new.
        if (isNew) {
            put(range, state);
        }
    }

    @Override
    public void park(PendingEvent event, ParkedStream state) {
        queue.drop(other -> other.stream.equals(event.stream));
        put(event.range, state);
    }

    @Override
    public void setAside(PendingEvent event, ParkedStream state) {
        if (aside.size() < SET_ASIDE_MAX || all.containsKey(event.stream)) {
            queue.drop(other -> other.stream.equals(event.stream));
            event.payload = new byte[0];
            remove(event.stream);
            Backlog backlog = new Backlog(event.range, state);
            all.put(event.stream, backlog);
            aside.put(event.stream, backlog);
        }
    }

    @Override
    public boolean wake() {
        if (aside.isEmpty()) {
            return false;
        }
        List<StreamKey> due =
                aside.keySet().stream().filter(each -> !queue.isDelayed(each)).toList();
        for (StreamKey stream : due) {
            behind.put(stream, Objects.requireNonNull(aside.remove(stream)));
            close();
        }
        return !due.isEmpty();
    }

    /// Sets the state of a stream that has no events in the queue.
    private void put(OwnedRange range, ParkedStream state) {
        remove(state.stream());
        Backlog backlog = new Backlog(range, state);
        all.put(state.stream(), backlog);
        if (state.isParked()) {
            parkedCount++;
        } else {
            behind.put(state.stream(), backlog);
            close();
        }
    }

    private void remove(StreamKey stream) {
        Backlog before = all.remove(stream);
        behind.remove(stream);
        aside.remove(stream);
        if (before != null) {
            joined.remove(before);
            parkedCount -= before.state.isParked() ? 1 : 0;
        }
        changes++;
    }

    @Override
    public void removeAll(OwnedRange range) {
        all.values().stream()
                .filter(backlog -> backlog.range.equals(range))
                .map(backlog -> backlog.state.stream())
                .toList()
                .forEach(this::remove);
    }

    @Override
    public void onResumed(OwnedRange range, long after) {
        for (Backlog backlog : List.copyOf(all.values())) {
            ParkedStream state = backlog.state;
            if (backlog.range.equals(range) && (!state.isParked() || state.after() != after)) {
                if (state.state() == ParkedStream.State.SKIPPING) {
                    range.omit(state.ordinal());
                }
                remove(state.stream());
            }
        }
    }

    @Override
    public void onCommand(OwnedRange range, ParkedStream state) {
        Backlog known = all.get(state.stream());
        if (known != null && known.state.isParked() && known.state.ordinal() == state.ordinal()) {
            put(range, state);
        } else {
            // The next report replaces the leader's state.
            changes++;
        }
    }

    @Override
    public boolean omits(StreamKey stream, long ordinal) {
        Backlog backlog = all.isEmpty() ? null : all.get(stream);
        return backlog != null && (!backlog.isJoined || ordinal <= backlog.floor);
    }

    @Override
    public void onHandled(PendingEvent event) {
        Backlog backlog = all.isEmpty() ? null : all.get(event.stream);
        if (backlog != null) {
            backlog.state = backlog.state.handled(event.version, event.ordinal);
            changes++;
        }
    }

    @Override
    public LogMerge.Pause read() {
        behind.values().removeIf(backlog -> backlog.range.isRevoked);
        joinUpTo(-1);
        if (behind.isEmpty()) {
            return LogMerge.Pause.DRAINED;
        }
        if (!hasRoom.getAsBoolean()) {
            return LogMerge.Pause.YIELDED;
        }
        EventFeed open =
                feed != null
                        ? feed
                        : feeds.open(
                                behind.values().stream()
                                        .mapToLong(backlog -> backlog.floor)
                                        .min()
                                        .orElseThrow(),
                                List.copyOf(behind.keySet()));
        feed = open;
        long goal =
                behind.values().stream()
                        .mapToLong(backlog -> backlog.range.position())
                        .max()
                        .orElseThrow();
        LogMerge.Pause pause = open.read(this, goal);
        joinUpTo(open.reached());
        return behind.isEmpty() ? LogMerge.Pause.DRAINED : pause;
    }

    @Override
    public boolean accept(StreamKey stream, long version, long ordinal, Supplier<byte[]> payload) {
        Backlog backlog = behind.get(stream);
        if (backlog != null && ordinal > backlog.range.position()) {
            join(backlog);
        } else if (backlog != null && ordinal > backlog.floor) {
            backlog.floor = ordinal;
            queue.add(
                    new PendingEvent(backlog.range, stream, version, ordinal, payload.get(), true));
        }
        return !behind.isEmpty() && hasRoom.getAsBoolean();
    }

    private void joinUpTo(long reached) {
        if (!behind.isEmpty()) {
            behind.values().stream()
                    .filter(backlog -> Math.max(reached, backlog.floor) >= backlog.range.position())
                    .toList()
                    .forEach(this::join);
        }
        if (behind.isEmpty()) {
            close();
        }
    }

    private void join(Backlog backlog) {
        behind.remove(backlog.state.stream());
        joined.add(backlog);
        backlog.isJoined = true;
        backlog.floor = Math.max(backlog.floor, backlog.range.position());
        changes++;
    }

    /// {@return the ordinal that ranges must reach before their joined streams are forgotten; −1
    /// for none}
    @Override
    public long goal() {
        long goal = -1;
        for (Backlog backlog : joined) {
            goal = Math.max(goal, backlog.floor);
        }
        return goal;
    }

    /// Lets ranges reach that ordinal although they have no event there, as after a trim.
    @Override
    public void onReached(OwnedRange.Cursor cursor, long reached) {
        for (Backlog backlog : joined) {
            if (cursor.equals(backlog.range.cursor)
                    && backlog.floor <= reached
                    && backlog.floor > backlog.range.position()) {
                backlog.range.floor = backlog.floor;
                changes++;
            }
        }
    }

    /// Forgets the streams that the checkpoints of their ranges describe again.
    @Override
    public void forgetCaughtUp(Set<StreamKey> unfinished) {
        joined.stream()
                .filter(backlog -> backlog.range.checkpoint >= backlog.floor)
                .map(backlog -> backlog.state.stream())
                .filter(stream -> !unfinished.contains(stream))
                .toList()
                .forEach(this::remove);
    }

    @Override
    public void close() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
