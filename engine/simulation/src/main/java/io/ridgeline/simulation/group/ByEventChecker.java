package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks G2, G9, G15 and G16 for one run of a group by event.
final class ByEventChecker {
    private final List<SimSession> sessions = new ArrayList<>();
    private boolean hasChangedAffinity;

    /// Ranges change their meaning with the affinity, so two members may then have one event.
    void onAffinityChanging() {
        hasChangedAffinity = true;
    }

    /// @param open the events that are neither acknowledged nor skipped
    void requireNothingPassed(Group group, List<Delivered> open) {
        Group.Checkpoints checkpoints = group.checkpoints();
        for (Delivered event : open) {
            ParkedStream parked = group.parkedEvents().all().get(event.ordinal());
            if (parked == null
                    ? checkpoints.cover(event.stream(), event.version(), event.ordinal())
                    : parked.state() == ParkedStream.State.SKIPPING) {
                throw new Violation(
                        "checkpoints pass only handled events",
                        "group %s has passed %s; parked as %s"
                                .formatted(group.name(), event, parked));
            }
        }
    }

    void requireNotAwaitable(Group group, List<Delivered> open) {
        for (Delivered event : open) {
            if (!isParked(group, event) && group.hasHandled(event.ordinal())) {
                throw new Violation(
                        "awaited events are handled",
                        "group %s has not handled %s".formatted(group.name(), event));
            }
        }
    }

    private static boolean isParked(Group group, Delivered event) {
        ParkedStream parked = group.parkedEvents().all().get(event.ordinal());
        return parked != null && parked.isParked();
    }

    /// @param stored null if another run has replaced this one
    void onDelivered(SimSession session, Delivered event, @Nullable Group stored) {
        if (stored != null && isParked(stored, event)) {
            throw new Violation("parked events wait for an operator", session + " gets " + event);
        }
        sessions.removeIf(each -> each.equals(session) || !each.isRunning());
        if (stored != null && !hasChangedAffinity) {
            Predicate<Delivered> conflicts =
                    stored.settings().mode() == GroupSettings.Mode.BY_EVENT_PINNED
                            ? other -> other.stream().equals(event.stream())
                            : event::equals;
            for (SimSession other : sessions) {
                if (other.holds(conflicts)) {
                    throw new Violation(
                            "one member has an event, or a pinned stream",
                            "%s gets %s, while %s has not answered"
                                    .formatted(session, event, other));
                }
            }
        }
        sessions.add(session);
    }
}
