package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Map;

/// The errors of consumer groups.
public final class GroupRefusals {
    private GroupRefusals() {}

    /// Checks an unsigned field, or the length of one.
    public static void requireAtMost(String field, int value, int max) {
        if (Integer.compareUnsigned(value, max) > 0) {
            throw new RefusedException(
                    Refusal.of(
                            ErrorCode.TOO_LARGE,
                            "%s: %s exceeds the limit of %d"
                                    .formatted(field, Integer.toUnsignedString(value), max),
                            Map.of(
                                    "field",
                                    field,
                                    "limit",
                                    "fixed",
                                    "max",
                                    Integer.toString(max))));
        }
    }

    static RefusedException unknown(String group) {
        return of(
                ErrorCode.NOT_FOUND,
                group,
                "there is no group %s; 'ridgeline group list' shows all".formatted(group));
    }

    /// {@return the error for a member of an earlier group with this name}
    public static RefusedException replaced(String group) {
        return of(
                ErrorCode.NOT_FOUND,
                group,
                "group %s was deleted, and another one has its name; start the member again"
                        .formatted(group));
    }

    static RefusedException otherDefinition(
            String group, GroupSelection stored, GroupSelection wanted) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                group,
                "group %s exists with another definition (%s, not %s); use another name, or delete the group first"
                        .formatted(group, stored, wanted));
    }

    static RefusedException exists(String group) {
        return RefusedException.of(
                ErrorCode.COMMAND_REFUSED,
                "group %s exists; use another name, or delete it first".formatted(group),
                Map.of("group", group, "exists", "true"));
    }

    static RefusedException unfinishedUpgrade(String group, String feature) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                group,
                "cannot create group %s: the last release could not read %s; run 'ridgeline upgrade finish' first"
                        .formatted(group, feature));
    }

    static RefusedException cannotAdvance(Group group) {
        String obstacle =
                !group.pauseReason().isEmpty()
                        ? "is paused"
                        : group.members().isEmpty() ? "has parked streams" : "has members";
        return of(
                ErrorCode.GROUP_BLOCKED,
                group.name(),
                "cannot advance group %1$s, since it %2$s; see 'ridgeline group show %1$s'"
                        .formatted(group.name(), obstacle));
    }

    /// {@return the error while the leader may be a node that does not know a request}
    ///
    /// @param action such as `advance`
    public static RefusedException beforeUpgrade(String action, String group) {
        return of(
                ErrorCode.UPGRADE_REQUIRED,
                group,
                "cannot %s group %s; upgrade all nodes, and run 'ridgeline upgrade finish'"
                        .formatted(action, group));
    }

    static RefusedException tooManyGroups(String group) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                group,
                "cannot create group %s: the cluster has %d groups, which is the limit; delete unused ones"
                        .formatted(group, GroupLeader.GROUPS_MAX));
    }

    static RefusedException definitionsTooLarge(String group, long bytes, MemoryShare share) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                group,
                "the definition of group %s needs %d KiB of memory, but all groups together may use %d KiB and have taken %d KiB, and a user who is limited to streams gets half of the rest; simplify its filter, delete unused groups, or raise RIDGELINE_HEAP on all nodes"
                        .formatted(
                                group,
                                bytes >> 10,
                                share.limitBytes() >> 10,
                                share.usedBytes() >> 10));
    }

    /// {@return the error for a further member}
    public static RefusedException tooManyMembers(String group) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                group,
                "cannot join group %s: it has %d members, which is the limit"
                        .formatted(group, GroupLeader.MEMBERS_MAX));
    }

    /// {@return the error for a member that must join again}
    public static RefusedException assignmentLost(String group, String reason) {
        return of(
                ErrorCode.ASSIGNMENT_LOST,
                group,
                "this member was removed from group %s, because %s; join again"
                        .formatted(group, reason));
    }

    static RefusedException paused(Group group) {
        return of(
                ErrorCode.GROUP_BLOCKED,
                group.name(),
                "group %1$s is paused (%2$s); continue with 'ridgeline group resume %1$s'"
                        .formatted(group.name(), group.pauseReason()));
    }

    static RefusedException gap(Group group) {
        return of(
                ErrorCode.GROUP_BLOCKED,
                group.name(),
                "group %1$s has a gap: %2$s; repair what depends on them, and run 'ridgeline group resume %1$s --accept-gap'"
                        .formatted(group.name(), group.gap()));
    }

    static RefusedException stopped(Group group) {
        return of(
                ErrorCode.GROUP_BLOCKED,
                group.name(),
                "group %1$s has stopped at its limit of parked %2$s; see 'ridgeline group parked %1$s'"
                        .formatted(
                                group.name(), group.settings().isByEvent() ? "events" : "streams"));
    }

    static RefusedException parked(Group group, ParkedStream parked) {
        String stream = parked.stream().stream();
        return RefusedException.of(
                ErrorCode.GROUP_BLOCKED,
                "group %1$s has parked %4$s %2$s at version %3$d; see 'ridgeline group parked %1$s'"
                        .formatted(
                                group.name(),
                                stream,
                                parked.version(),
                                group.settings().isByEvent() ? "the event of stream" : "stream"),
                Map.of("group", group.name(), "stream", stream));
    }

    static RefusedException of(ErrorCode code, String group, String message) {
        return RefusedException.of(code, message, Map.of("group", group));
    }
}
