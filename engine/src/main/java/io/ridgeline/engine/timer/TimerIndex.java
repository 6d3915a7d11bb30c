package io.ridgeline.engine.timer;

import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Selection;
import java.util.List;

/// The tags by which the ordinary indexes of a storage find timers. Stored records depend on them.
public final class TimerIndex {
    /// Selects all records that set a timer.
    public static final Selection ALL = ofType(TimerStreams.SET);

    static final int MINUTES_PER_HOUR = 60;

    private static final long MICROS_PER_MINUTE = 60_000_000;

    private TimerIndex() {}

    static List<Tag> tagsOf(String stream, long dueMicros) {
        long minute = minuteOf(dueMicros);
        return List.of(streamTag(stream), minuteTag(minute), hourTag(minute));
    }

    /// {@return the query for the records that set the timers of a stream}
    public static Query ofStream(String stream) {
        return tagged(streamTag(stream));
    }

    /// {@return the number of whole minutes in a time since 1970}
    static long minuteOf(long micros) {
        return Math.floorDiv(micros, MICROS_PER_MINUTE);
    }

    static Selection dueInMinute(long minute) {
        return new Selection(List.of(), tagged(minuteTag(minute)));
    }

    static Selection dueInHourOf(long minute) {
        return new Selection(List.of(), tagged(hourTag(minute)));
    }

    static Selection ofType(String type) {
        return new Selection(
                List.of(), new Query(List.of(new Query.Item(List.of(type), List.of()))));
    }

    private static Query tagged(Tag tag) {
        return new Query(List.of(new Query.Item(List.of(), List.of(tag))));
    }

    private static Tag streamTag(String stream) {
        return new Tag("$timer", stream);
    }

    private static Tag minuteTag(long minute) {
        return new Tag("$minute", Long.toString(minute));
    }

    private static Tag hourTag(long minute) {
        return new Tag("$hour", Long.toString(minute / MINUTES_PER_HOUR));
    }
}
