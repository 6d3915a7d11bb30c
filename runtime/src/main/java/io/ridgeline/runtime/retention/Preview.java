package io.ridgeline.runtime.retention;

import io.grpc.Deadline;
import io.ridgeline.api.v1.RetentionPreview;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.Inputs;
import io.ridgeline.engine.retention.Rule;
import io.ridgeline.engine.retention.TrimPlanner;
import io.ridgeline.engine.retention.TrimPlanner.HeldEvent;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Counts the events that retention would delete after a change of the rules. For one dry run.
final class Preview {
    private static final int NAMES_MAX = 10;
    private static final int REMEMBERED_STREAMS_MAX = 10_000;

    private final ClusterStore store;
    private final TrimPlanner planner;
    private final Deadline deadline;
    private final Set<StreamKey> seen = new HashSet<>();
    private final RetentionPreview.Builder preview = RetentionPreview.newBuilder();

    /// @param changed the rules after the change
    Preview(ClusterStore store, RuleSet changed, RetentionClock.Reading time, Deadline deadline) {
        this.store = store;
        this.deadline = deadline;
        Inputs present = store.load();
        planner =
                new TrimPlanner(
                        new Inputs(changed.forEngine(), false, present.holds(), present.streams()),
                        time);
    }

    /// {@return the result for the streams of a rule, without those of longer ones} Blocks.
    ///
    /// @param like the rule that is set or removed
    /// @param hasEnded tells that no stream has anything to delete from an event on
    RetentionPreview count(RetentionRule like, Predicate<Event> hasEnded) {
        store.scanUntil(
                like.getPrefix(),
                deadline::isExpired,
                event -> {
                    if (hasEnded.test(event)) {
                        return false;
                    }
                    if (follows(event.stream().stream(), like)) {
                        addStream(event);
                    }
                    return !deadline.isExpired();
                });
        return preview.setComplete(!deadline.isExpired()).build();
    }

    private boolean follows(String stream, RetentionRule like) {
        Rule rule = planner.inputs().rules().of(stream);
        return RuleSet.covers(like, stream)
                && (rule == null
                        || like.getWholeName()
                        || (!rule.isWholeName()
                                && rule.prefix().length() <= like.getPrefix().length()));
    }

    private void addStream(Event event) {
        if (seen.size() == REMEMBERED_STREAMS_MAX) {
            seen.clear();
        }
        if (seen.add(event.stream())) {
            // A stream that begins before this event was counted, and forgotten since.
            planner.forEachDue(
                    event.stream(),
                    planner.inputs().streams().apply(event.stream()),
                    (due, held) -> due.version() >= event.version() && add(due, held));
        }
    }

    private boolean add(Event event, @Nullable HeldEvent held) {
        if (held == null) {
            preview.setEvents(preview.getEvents() + 1).setBytes(preview.getBytes() + event.bytes());
            if (isWorthNaming(preview.getStreamsList(), event.stream().stream())) {
                preview.addStreams(event.stream().stream());
            }
        } else {
            preview.setWaitingEvents(preview.getWaitingEvents() + 1);
            if (isWorthNaming(preview.getGroupsList(), held.group())) {
                preview.addGroups(held.group());
            }
        }
        return !deadline.isExpired();
    }

    private static boolean isWorthNaming(List<String> names, String name) {
        return names.size() < NAMES_MAX && !names.contains(name);
    }
}
