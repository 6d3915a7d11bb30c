package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.ParkedStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects the part of a group's state that concerns one member.
record MemberShare(Group group, MemberState member) {
    /// The number of events to retry in one assignment.
    static final int RETRIES_MAX = 1_000;

    Assignment assignment() {
        return new Assignment(
                group.settings,
                group.origin,
                group.usesOrigin,
                group.replayUntil,
                ranges(parkedAboveCheckpoints()),
                parked(),
                group.replays,
                group.attempts(this::owns));
    }

    /// {@return the ranges that it has not released}
    List<Assignment.Range> ranges() {
        return ranges(Map.of());
    }

    private boolean owns(HashRange range) {
        return range.owner == member.session;
    }

    /// @param omitted further events to leave out
    private List<Assignment.Range> ranges(Map<HashRange, List<Long>> omitted) {
        List<Assignment.Range> owned = new ArrayList<>();
        for (int index = 0; index < group.ranges.size(); index++) {
            HashRange range = group.ranges.get(index);
            if (owns(range)) {
                owned.add(
                        new Assignment.Range(
                                index,
                                range.generation,
                                range.hold != HashRange.Hold.HELD,
                                range.after,
                                Stream.of(
                                                range.handled,
                                                group.skipped,
                                                omitted.getOrDefault(range, List.of()))
                                        .flatMap(List::stream)
                                        .distinct()
                                        .toList()));
            }
        }
        return owned;
    }

    /// A member needs them only when a range is new to it.
    private Map<HashRange, List<Long>> parkedAboveCheckpoints() {
        if (group.ranges.stream()
                .noneMatch(range -> owns(range) && range.generation > member.revision)) {
            return Map.of();
        }
        return group.parkedEvents().all().tailMap(group.checkpoint(), false).values().stream()
                .filter(event -> event.ordinal() > group.rangeOf(event).after)
                .collect(
                        Collectors.groupingBy(
                                group::rangeOf,
                                Collectors.mapping(ParkedStream::ordinal, Collectors.toList())));
    }

    private List<ParkedStream> parked() {
        if (!group.settings.isByEvent()) {
            return group.parked().all().values().stream()
                    .filter(each -> owns(group.rangeOf(each)))
                    .toList();
        }
        return group.parkedEvents()
                .retrying()
                .filter(each -> {
                    HashRange range = group.rangeOf(each);
                    return owns(range) && range.hold == HashRange.Hold.HELD;
                })
                .limit(RETRIES_MAX)
                .toList();
    }
}
