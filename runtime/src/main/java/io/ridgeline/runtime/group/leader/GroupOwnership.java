package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.ChangeGroupAccessRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.group.GroupAccess;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.leader.LeaderRequest.Requester;
import io.ridgeline.runtime.refusal.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The leader's rules for the owners and grants of groups (decision 48). Methods throw
/// [RefusedException].
record GroupOwnership(NodeContext context, Requester requester) {
    /// Limits the leader's memory for the names of all groups to a few MiB.
    private static final int NAMES_BYTES_MAX = 2 << 10;

    /// Gives a new group to its creator. An operator creates groups for others, and a leader of the
    /// last release would drop the owner.
    void onCreated(Group group) {
        if (!requester.isOperator()
                && !requester.user().isEmpty()
                && GroupStream.logVersion(context) >= Protocol.GROUP_OWNERS) {
            group.setAccess(new GroupAccess(requester.user(), List.of()));
        }
    }

    /// Checks that the requester may take the events of a group.
    void requireMember(Group group) {
        if (!group.access().admits(requester.user())) {
            throw denied(group);
        }
    }

    /// Checks that the requester may change the settings of a group.
    void requireMemberOrOperator(Group group) {
        if (!requester.isOperator()) {
            requireMember(group);
        }
    }

    /// {@return whether the request has changed anything}
    boolean change(Group group, ChangeGroupAccessRequest request) {
        GroupAccess before = group.access();
        String owner = request.getOwner().isEmpty() ? before.owner() : request.getOwner();
        if (owner.isEmpty()) {
            throw GroupRefusals.of(
                    ErrorCode.COMMAND_REFUSED,
                    group.name(),
                    "group %1$s is open to all readers; run 'ridgeline group claim %1$s --owner USER' first"
                            .formatted(group.name()));
        } else if (!requester.isOperator() && !requester.user().equals(before.owner())) {
            throw denied(group);
        }
        GroupAccess after =
                new GroupAccess(
                        owner,
                        Stream.concat(before.grants().stream(), request.getGrantList().stream())
                                .filter(user -> !request.getRevokeList().contains(user))
                                .toList());
        if (request.getRevokeList().contains(owner)) {
            throw RefusedException.invalid(
                    "revoke",
                    "names the owner; give the group to another user with 'ridgeline group claim'");
        }
        GroupRefusals.requireAtMost(
                "bytes of the owner and all grants",
                (owner + String.join("", after.grants())).getBytes(StandardCharsets.UTF_8).length,
                NAMES_BYTES_MAX);
        if (after.equals(before)) {
            return false;
        }
        group.setAccess(after);
        return true;
    }

    /// The node of the caller words the error, and reports it.
    private static RefusedException denied(Group group) {
        return RefusedException.of(
                ErrorCode.PERMISSION_DENIED,
                "access denied",
                Map.of("group", group.name(), "owner", group.access().owner()));
    }
}
