package io.ridgeline.engine.retention;

import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.Inputs;
import io.ridgeline.engine.retention.RetentionStore.PlannedTrim;
import io.ridgeline.engine.retention.RetentionStore.StreamView;
import io.ridgeline.spi.event.StreamKey;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides how far a stream is trimmed. Every deletion and every dry run of retention goes through
/// it.
public record TrimPlanner(Inputs inputs, RetentionClock.Reading time) {
    /// An event that is beyond its limits, but that a group has not handled. It keeps the later
    /// ones of its stream, too.
    ///
    /// @param isParked whether the group has parked the stream
    public record HeldEvent(String group, StreamKey stream, long ordinal, boolean isParked) {}

    /// Takes the events that are beyond their limits.
    public interface Visitor {
        /// Takes the next event.
        ///
        /// @param held this or an earlier event of the stream; null if the event can be deleted
        /// @return false to stop
        boolean visit(Event event, @Nullable HeldEvent held);
    }

    /// The decision for a stream.
    static final class Plan {
        @Nullable PlannedTrim trim;
        @Nullable HeldEvent held;
    }

    Plan plan(StreamKey stream) {
        StreamView view = inputs.streams().apply(stream);
        Plan plan = new Plan();
        Rule rule = inputs.rules().of(stream.stream());
        boolean ignoresGroups =
                rule != null
                        && rule.ignoresGroups()
                        && limitsOf(stream, view, rule).equals(rule.limits());
        forEachDue(
                stream,
                view,
                (event, held) -> {
                    plan.held = held;
                    if (held == null) {
                        plan.trim =
                                new PlannedTrim(
                                        stream,
                                        event.version(),
                                        event.ordinal(),
                                        view.nextMetadataVersion(),
                                        ignoresGroups);
                    }
                    return held == null;
                });
        return plan;
    }

    /// Visits the oldest events of a stream, as far as they are beyond its limits.
    public void forEachDue(StreamKey stream, StreamView view, Visitor visitor) {
        if (view.firstVersion() == Long.MAX_VALUE) {
            return;
        }
        Rule rule = inputs.rules().of(stream.stream());
        RetentionLimits limits = limitsOf(stream, view, rule);
        if (limits.keepsAll()) {
            return;
        }
        boolean ignoresGroups =
                rule != null && rule.ignoresGroups() && limits.equals(rule.limits());
        long firstKept = limits.maxCount() == 0 ? 0 : view.nextVersion() - limits.maxCount();
        view.read(
                new BiPredicate<>() {
                    private @Nullable HeldEvent held;

                    @Override
                    public boolean test(Event event, Predicate<GroupHold> selects) {
                        if (event.version() >= firstKept
                                && !time.isExpired(event.commitMicros(), limits.maxAgeSeconds())) {
                            return false;
                        }
                        if (held == null && !ignoresGroups) {
                            held = findHolder(event, selects);
                        }
                        return visitor.visit(event, held);
                    }
                });
    }

    private RetentionLimits limitsOf(StreamKey stream, StreamView view, @Nullable Rule rule) {
        if (rule != null && rule.overridesMetadata()) {
            return rule.limits();
        }
        StreamLimits own =
                MetadataLimits.inForce(view.metadata(), inputs.rules().fromMetadata().get(stream));
        return StreamLimits.apply(own, inputs.rules().limitsOf(stream.stream()));
    }

    /// A group holds back only the events that it selects (K4).
    private @Nullable HeldEvent findHolder(Event event, Predicate<GroupHold> selects) {
        for (GroupHold hold : inputs.holds().values()) {
            if (hold.isBefore(event.stream(), event.ordinal()) && selects.test(hold)) {
                return new HeldEvent(
                        hold.group(),
                        event.stream(),
                        event.ordinal(),
                        hold.parked().containsKey(event.stream()));
            }
        }
        return null;
    }
}
