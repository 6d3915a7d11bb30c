package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.GroupChange;
import io.ridgeline.client.GroupStatus;

/// Pauses a consumer group, or ends its pause.
///
/// @param pauses false to resume
/// @param changes false if the group was in the wanted state already
public record GroupPause(GroupStatus group, boolean pauses, boolean changes)
        implements OperationResult {
    /// Makes the change, unless this is a dry run.
    public static GroupPause run(OperationContext context, String name, boolean pauses) {
        if (context.dryRun()) {
            GroupStatus group = context.groups().status(name);
            return new GroupPause(
                    group, pauses, pauses != (group.state() == GroupStatus.State.PAUSED));
        }
        GroupChange change = pauses ? context.groups().pause(name) : context.groups().resume(name);
        return new GroupPause(change.status(), pauses, change.isChanged());
    }

    /// Resumes a group, and accepts the events that it has lost.
    public static GroupPause acceptGap(OperationContext context, String name) {
        if (context.dryRun()) {
            GroupStatus group = context.groups().status(name);
            return new GroupPause(
                    group,
                    false,
                    !group.gap().isEmpty() || group.state() == GroupStatus.State.PAUSED);
        }
        GroupChange change = context.groups().acceptGap(name);
        return new GroupPause(change.status(), false, change.isChanged());
    }

    @Override
    public String describe() {
        String effect;
        if (pauses) {
            effect =
                    changes
                            ? "delivers no further events; its members stay connected"
                            : "is paused already";
        } else if (group.state() == GroupStatus.State.STOPPED) {
            effect = "stays stopped until a parked stream is retried or skipped";
        } else {
            effect = changes ? "delivers events again" : "is not paused";
        }
        if (!pauses && !group.gap().isEmpty()) {
            effect +=
                    "; it has a gap until 'ridgeline group resume "
                            + group.name()
                            + " --accept-gap'";
        }
        return "group " + group.name() + " " + effect;
    }

    @Override
    public JsonFields toJson() {
        return GroupJson.summary(group).put("changed", changes);
    }
}
