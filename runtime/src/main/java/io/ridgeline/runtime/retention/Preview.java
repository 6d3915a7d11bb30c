package io.ridgeline.runtime.retention;

import io.grpc.Deadline;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.RetentionPreview;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Counts the events that a rule would delete now. For one dry run.
final class Preview {

    private static final int NAMES_MAX = 10;
    private static final int CACHED_STREAMS_MAX = 10_000;

    private final LocalEvents events;
    private final RetentionRule rule;
    private final Predicate<String> follows;
    private final AgeLimit age;
    private final GroupHolds holds;
    private final Deadline deadline;
    private final Map<StreamKey, Long> nextVersions = new HashMap<>();
    private final RetentionPreview.Builder preview = RetentionPreview.newBuilder();

    /// @param follows tests the streams that would follow the rule
    Preview(LocalEvents events, RetentionRule rule, Predicate<String> follows, Deadline deadline) {
        this.deadline = deadline;
        this.events = events;
        this.rule = rule;
        this.follows = follows;
        age =
                new AgeLimit(
                        events::firstCommitMicros,
                        rule.getMaxAgeSeconds(),
                        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
        holds = rule.getIgnoreGroups() ? GroupHolds.NONE : GroupHolds.load(events);
    }

    /// {@return the result} Blocks.
    RetentionPreview count() {
        boolean isOver = events.readAfter(rule, -1, deadline::isExpired, this::add);
        return preview.setComplete(isOver || !deadline.isExpired()).build();
    }

    /// {@return whether later events can count, and there is time for them}
    private boolean add(RecordedEvent event) {
        boolean isExpired = rule.getMaxAgeSeconds() > 0 && age.isExpired(event);
        StreamKey stream = LocalEvents.streamOf(event);
        if (follows.test(event.getStream())
                && (isExpired || isSurplus(stream, event.getVersion()))) {
            String group = holds.holderOf(stream, event.getOrdinal());
            if (group == null) {
                preview.setEvents(preview.getEvents() + 1)
                        .setBytes(
                                preview.getBytes()
                                        + event.getData().size()
                                        + event.getMetadata().size());
                if (isWorthNaming(preview.getStreamsList(), event.getStream())) {
                    preview.addStreams(event.getStream());
                }
            } else {
                preview.setWaitingEvents(preview.getWaitingEvents() + 1);
                if (isWorthNaming(preview.getGroupsList(), group)) {
                    preview.addGroups(group);
                }
            }
        }
        return (isExpired || rule.getMaxCount() > 0) && !deadline.isExpired();
    }

    private static boolean isWorthNaming(List<String> names, String name) {
        return names.size() < NAMES_MAX && !names.contains(name);
    }

    private boolean isSurplus(StreamKey stream, long version) {
        if (nextVersions.size() == CACHED_STREAMS_MAX) {
            nextVersions.clear();
        }
        return rule.getMaxCount() > 0
                && version
                        < nextVersions.computeIfAbsent(
                                        stream, _ -> events.bounds(stream).getNextVersion())
                                - rule.getMaxCount();
    }
}
