package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.ReplayMarks;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Works out the [ReplayMarks] of a group (G13).
final class Replays {
    /// Further streams lower the marks of their ranges instead, so that an event that was never
    /// handled is no replay.
    private static final int STREAMS_MAX = 2_000;

    private Replays() {}

    /// {@return the marks for everything that a group has passed so far}
    static ReplayMarks passedBy(Group group) {
        ReplayMarks before = group.replays;
        List<Long> ranges = new ArrayList<>();
        group.ranges.forEach(
                range -> ranges.add(Math.max(before.of(ranges.size()), range.clearUpTo())));
        Map<StreamKey, Long> streams = new LinkedHashMap<>();
        Set<Long> unhandled =
                group.settings.isByEvent() ? unhandledEvents(group, ranges) : Set.of();
        ownPositions(group)
                .forEach((stream, passed) -> {
                    int range = group.settings.rangeOf(stream);
                    long mark = Math.max(passed, before.of(range, stream));
                    if (streams.size() == STREAMS_MAX) {
                        ranges.set(range, Math.min(mark, ranges.get(range)));
                    } else if (mark != ranges.get(range)) {
                        streams.put(stream, mark);
                    }
                });
        boolean addsNothing =
                Stream.concat(ranges.stream(), streams.values().stream())
                        .allMatch(mark -> mark <= group.replayUntil);
        return addsNothing
                ? ReplayMarks.NONE
                : new ReplayMarks(List.copyOf(ranges), streams, unhandled);
    }

    /// {@return the events below the marks that were never handled} If there are too many, it
    /// lowers the marks instead.
    private static Set<Long> unhandledEvents(Group group, List<Long> marks) {
        ReplayMarks before = group.replays;
        Set<Long> unhandled = new LinkedHashSet<>();
        // The range of an earlier one is not stored, so only the lowest checkpoint proves progress.
        long checkpoint = group.checkpoint();
        before.unhandled().stream().filter(ordinal -> ordinal > checkpoint).forEach(unhandled::add);
        group.parkedEvents()
                .unhandledAfter(group.replayUntil)
                .forEach(event -> {
                    int range = group.settings.rangeOf(event.stream(), event.version());
                    boolean isNew =
                            event.ordinal() > before.of(range, event.stream(), event.ordinal());
                    if (isNew && unhandled.size() < STREAMS_MAX) {
                        unhandled.add(event.ordinal());
                    } else if (isNew) {
                        marks.set(range, Math.min(marks.get(range), event.after()));
                    }
                });
        return unhandled;
    }

    /// {@return the positions of the streams that may differ from their ranges, now or in the
    /// marks}
    private static Map<StreamKey, Long> ownPositions(Group group) {
        Map<StreamKey, Long> passed = new LinkedHashMap<>();
        if (group.settings.isByEvent()) {
            return passed;
        }
        for (StreamKey stream : group.replays.streams().keySet()) {
            passed.put(stream, group.ranges.get(group.settings.rangeOf(stream)).clearUpTo());
        }
        for (HashRange range : group.ranges) {
            range.attempts
                    .failures()
                    .forEach(each -> passed.put(each.stream(), each.ordinal() - 1));
        }
        group.parked().all().forEach((stream, parked) -> passed.put(stream, parked.after()));
        return passed;
    }

    /// {@return marks that hold in any range}
    static ReplayMarks lowered(ReplayMarks marks) {
        return marks.ranges().isEmpty()
                ? marks
                : new ReplayMarks(
                        Collections.nCopies(marks.ranges().size(), Collections.min(marks.ranges())),
                        marks.streams(),
                        marks.unhandled());
    }

    /// {@return whether a group has passed all its marks again}
    static boolean areOver(Group group) {
        if (group.replays.equals(ReplayMarks.NONE)) {
            return true;
        }
        long passed = group.passed();
        return Stream.concat(
                        group.replays.ranges().stream(), group.replays.streams().values().stream())
                .allMatch(mark -> mark <= passed);
    }
}
