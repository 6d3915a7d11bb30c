package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.GroupStatus;

/// Deletes a consumer group, but none of its events.
///
/// @param group the group before its deletion
public record GroupDeletion(GroupStatus group) implements OperationResult {
    /// {@return a deletion that has not run yet}
    public static GroupDeletion plan(OperationContext context, String name) {
        return new GroupDeletion(context.groups().delete(name, true).status());
    }

    /// Deletes the group, unless this is a dry run.
    public GroupDeletion run(OperationContext context) {
        return context.dryRun()
                ? this
                : new GroupDeletion(context.groups().delete(group.name(), false).status());
    }

    @Override
    public String describe() {
        return "group %s ends with its checkpoint, %s and %s; its events stay"
                .formatted(
                        group.name(),
                        Plurals.counted(group.memberCount(), "member"),
                        Plurals.counted(group.parkedStreams(), "parked " + GroupText.unit(group)));
    }

    @Override
    public JsonFields toJson() {
        return GroupJson.summary(group);
    }
}
