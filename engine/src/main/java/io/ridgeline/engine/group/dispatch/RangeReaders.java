package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the events of a member's ranges into its queue.
///
/// Ranges that arrive later get a reader of their own, so that the others need not wait for them
/// (G5). A reader that catches up with another one takes over its ranges.
final class RangeReaders {
    private static final int READERS_MAX = 4;

    private final Supplier<GroupSettings> settings;
    private final @Nullable OwnedRange[] ranges;
    private final DeliveryQueue queue;
    private final Parking parking;
    private final Dispatcher.Feeds feeds;
    private final BooleanSupplier hasRoom;
    private final List<Reader> readers = new ArrayList<>();
    private long events;
    private int turn;
    private boolean hasMore;

    /// @param settings the present ones, since the affinity can change
    /// @param ranges the member's ranges by index, which the caller changes
    RangeReaders(
            Supplier<GroupSettings> settings,
            @Nullable OwnedRange[] ranges,
            DeliveryQueue queue,
            Parking parking,
            Dispatcher.Feeds feeds,
            BooleanSupplier hasRoom) {
        this.settings = settings;
        this.ranges = ranges;
        this.queue = queue;
        this.parking = parking;
        this.feeds = feeds;
        this.hasRoom = hasRoom;
    }

    /// {@return the number of events that were read or passed}
    long events() {
        return events;
    }

    /// {@return whether the last [#read] has left events}
    boolean hasMore() {
        return hasMore;
    }

    /// Begins to read ranges at their floors.
    void add(List<OwnedRange> added) {
        Reader reader =
                new Reader(added.stream().mapToLong(range -> range.floor).min().orElseThrow());
        added.forEach(range -> range.moveTo(reader.cursor));
        readers.add(reader);
        hasMore = true;
        if (readers.size() > READERS_MAX) {
            readers.sort(Comparator.comparingLong(each -> each.cursor.position));
            readers.getFirst().takeOver(readers.get(1));
        }
    }

    /// Closes the readers whose ranges have all left.
    void closeUnused() {
        for (Reader reader : List.copyOf(readers)) {
            if (reader.ranges().findAny().isEmpty()) {
                reader.close();
            }
        }
    }

    /// {@return whether more events may be due at once}
    boolean read() {
        hasMore = false;
        List<Reader> order = new ArrayList<>(readers);
        // Each reader in turn is the first to use the room in the queue.
        Collections.rotate(order, turn++);
        for (Reader reader : order) {
            if (readers.contains(reader)) {
                hasMore |= !hasRoom.getAsBoolean() || reader.read();
            }
        }
        return hasMore;
    }

    private final class Reader implements EventFeed.Sink {
        final OwnedRange.Cursor cursor;
        private final EventFeed feed;

        Reader(long after) {
            cursor = new OwnedRange.Cursor(after);
            feed = feeds.open(after, List.of());
        }

        Stream<OwnedRange> ranges() {
            return Arrays.stream(ranges)
                    .filter(Objects::nonNull)
                    .filter(range -> cursor.equals(range.cursor));
        }

        boolean read() {
            List<OwnedRange> withGoals = ranges().filter(OwnedRange::lacksGoal).toList();
            long goal = withGoals.stream().mapToLong(range -> range.goal).max().orElse(-1);
            LogMerge.Pause pause = feed.read(this, Math.max(goal, parking.goal()));
            takeOverUpTo(feed.reached());
            for (OwnedRange range : withGoals) {
                if (range.goal <= feed.reached()) {
                    range.floor = Math.max(range.floor, range.goal);
                    events++;
                }
            }
            parking.onReached(cursor, feed.reached());
            return pause == LogMerge.Pause.YIELDED;
        }

        @Override
        public boolean accept(
                StreamKey stream, long version, long ordinal, Supplier<byte[]> payload) {
            takeOverUpTo(ordinal - 1);
            cursor.position = ordinal;
            events++;
            OwnedRange range = ranges[settings.get().rangeOf(stream, version)];
            if (range != null
                    && cursor.equals(range.cursor)
                    && ordinal > range.floor
                    && !range.omits(ordinal)
                    && !parking.omits(stream, ordinal)) {
                queue.add(new PendingEvent(range, stream, version, ordinal, payload.get(), false));
                return hasRoom.getAsBoolean();
            }
            return true;
        }

        /// @param reached no event lies between the cursor and this ordinal
        private void takeOverUpTo(long reached) {
            for (int i = readers.size() - 1; i >= 0; i--) {
                Reader other = readers.get(i);
                if (!other.equals(this)
                        && other.cursor.position >= cursor.position
                        && other.cursor.position <= reached) {
                    takeOver(other);
                }
            }
        }

        /// @param other a reader that is not behind this one
        void takeOver(Reader other) {
            other.ranges().forEach(range -> range.moveTo(cursor));
            other.close();
        }

        void close() {
            readers.remove(this);
            feed.close();
        }
    }
}
