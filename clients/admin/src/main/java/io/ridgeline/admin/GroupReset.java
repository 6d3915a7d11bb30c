package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.GroupChange;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import java.util.OptionalLong;

/// Moves the checkpoint of a consumer group, which forgets its parked streams.
///
/// @param before the group before the reset
/// @param eventsAfter the events to handle after it; empty if they could not be counted
public record GroupReset(GroupStatus before, GroupStart start, OptionalLong eventsAfter)
        implements OperationResult {
    /// Larger numbers of events are estimates.
    private static final int COUNTED_MAX = 1_000;

    /// {@return a reset that has not run yet}
    public static GroupReset plan(OperationContext context, String name, GroupStart start) {
        GroupChange change = context.groups().reset(name, start, true);
        return new GroupReset(change.status(), start, change.eventsAfterReset());
    }

    /// Makes the change, unless this is a dry run.
    public GroupReset run(OperationContext context) {
        return context.dryRun()
                ? this
                : new GroupReset(
                        before,
                        start,
                        context.groups().reset(before.name(), start, false).eventsAfterReset());
    }

    @Override
    public String describe() {
        return "group %s has %s to handle instead of %s, and forgets %s"
                .formatted(
                        before.name(),
                        events(eventsAfter),
                        events(before.lagEvents()),
                        Plurals.counted(
                                before.parkedStreams(), "parked " + GroupText.unit(before)));
    }

    private static String events(OptionalLong count) {
        if (count.isEmpty()) {
            return "an unknown number of events";
        }
        return (count.getAsLong() > COUNTED_MAX ? "about " : "")
                + Plurals.counted(count.getAsLong(), "event");
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields()
                .put("group", before.name())
                .put(
                        "lagEventsBefore",
                        before.lagEvents().isPresent() ? before.lagEvents().getAsLong() : null)
                .put("lagEventsAfter", eventsAfter.isPresent() ? eventsAfter.getAsLong() : null)
                .put("forgottenStreams", before.parkedStreams());
    }
}
