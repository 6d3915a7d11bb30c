package io.ridgeline.runtime.group.leader;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.AdvanceGroupRequest;
import io.ridgeline.api.v1.ChangeGroupAccessRequest;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.PauseGroupRequest;
import io.ridgeline.api.v1.ResetGroupRequest;
import io.ridgeline.api.v1.ResumeGroupRequest;
import io.ridgeline.api.v1.RetryParkedStreamsRequest;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.api.v1.SkipParkedEventsRequest;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.runtime.access.FairShare;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.wire.PrefixParser;
import java.util.Objects;

/// Carries out one request on the leader's state. For the leader's thread; throws
/// [RefusedException].
final class GroupCommands {
    private static final int PAGE_BYTES = 1 << 20;
    private static final RetryPolicy EXCLUSIVE_RETRIES =
            RetryPolicy.newBuilder().setAttempts(8).setBackoffMillis(100).setParkedMax(1).build();
    private static final RetryPolicy SHARED_RETRIES =
            EXCLUSIVE_RETRIES.toBuilder().setParkedMax(1_000).build();

    private static final RetryPolicy BY_EVENT_RETRIES =
            EXCLUSIVE_RETRIES.toBuilder().setParkedMax(GroupLeader.PARKED_EVENTS_MAX).build();

    private final GroupLeader leader;
    private final GroupStatuses statuses;
    private final DefinitionMemory definitions;
    private final LeaderRequest request;
    private final GroupOwnership ownership;
    private long groupId;

    GroupCommands(
            GroupLeader leader,
            GroupStatuses statuses,
            DefinitionMemory definitions,
            LeaderRequest request) {
        this.leader = leader;
        this.statuses = statuses;
        this.definitions = definitions;
        this.request = request;
        ownership = new GroupOwnership(statuses.context(), request.requester());
    }

    /// {@return the answer to any request but `AWAIT`}
    LeaderRequest.Answer run() {
        MessageLite response =
                switch (request.kind()) {
                    case CREATE -> create(request.as(CreateGroupRequest.parser()));
                    case LIST -> list(request.as(ListGroupsRequest.parser()));
                    case GET ->
                            statuses.withMembers(
                                    group(request.as(GetGroupRequest.parser()).getGroup()));
                    case PAUSE ->
                            setPaused(
                                    group(request.as(PauseGroupRequest.parser()).getGroup()), true);
                    case RESUME -> resume(request.as(ResumeGroupRequest.parser()));
                    case GAP -> addGap(request.as(GroupStatus.parser()));
                    case ACCESS -> {
                        ChangeGroupAccessRequest wanted =
                                request.as(ChangeGroupAccessRequest.parser());
                        Group group = group(wanted.getGroup());
                        yield change(group, ownership.change(group, wanted));
                    }
                    case RESET -> reset(request.as(ResetGroupRequest.parser()));
                    case ADVANCE -> advance(request.as(AdvanceGroupRequest.parser()));
                    case DELETE -> delete(request.as(DeleteGroupRequest.parser()));
                    case LIST_PARKED -> {
                        ListParkedStreamsRequest list =
                                request.as(ListParkedStreamsRequest.parser());
                        yield ParkedCommands.list(group(list.getGroup()), list);
                    }
                    case RETRY -> {
                        RetryParkedStreamsRequest retry =
                                request.as(RetryParkedStreamsRequest.parser());
                        yield ParkedCommands.unpark(
                                group(retry.getGroup()), retry.getSelection(), false, false);
                    }
                    case SKIP -> {
                        SkipParkedEventsRequest skip = request.as(SkipParkedEventsRequest.parser());
                        yield ParkedCommands.unpark(
                                group(skip.getGroup()),
                                skip.getSelection(),
                                true,
                                skip.getDryRun());
                    }
                    case AWAIT -> throw new IllegalStateException("the answer comes later");
                };
        return LeaderRequest.Answer.of(groupId, response);
    }

    /// {@return a group to which the caller has access}
    Group group(String name) {
        Group group = leader.groups().get(name);
        if (group == null) {
            throw GroupRefusals.unknown(name);
        }
        requireAccess(name, statuses.lags().of(group).selection);
        groupId = group.id();
        return group;
    }

    private boolean isAccessible(Group group) {
        return statuses.lags().of(group).selection.isWithin(request.prefixes());
    }

    /// The node of the caller knows the user, and words the error.
    private void requireAccess(String name, GroupSelection selection) {
        if (!selection.isWithin(request.prefixes())) {
            throw GroupRefusals.of(ErrorCode.PERMISSION_DENIED, name, "access denied");
        }
    }

    private GroupChange create(CreateGroupRequest create) {
        GroupSelection wanted = selectionOf(create);
        if (leader.groups().containsKey(create.getGroup())) {
            Group group = group(create.getGroup());
            if (create.hasExpectExisting() && !create.getExpectExisting()) {
                throw GroupRefusals.exists(group.name());
            }
            return update(group, create, wanted);
        }
        requireAccess(create.getGroup(), wanted);
        GroupOrigin origin = request.origin();
        if (origin == null || create.getExpectExisting()) {
            throw GroupRefusals.unknown(create.getGroup());
        }
        if (leader.groups().size() >= GroupLeader.GROUPS_MAX) {
            throw GroupRefusals.tooManyGroups(create.getGroup());
        } else if (!request.prefixes().isEmpty()) {
            FairShare.requireRoom(
                    "groups",
                    leader.groups().values().stream().filter(this::isAccessible).count(),
                    GroupLeader.GROUPS_MAX - leader.groups().size());
        }
        if (wanted.definition().getFilter().getStreamPrefixesList().stream()
                        .anyMatch(Prefixes::hasAnyTenant)
                && GroupStream.logVersion(statuses.context()) < Protocol.ANY_TENANT) {
            throw GroupRefusals.unfinishedUpgrade(create.getGroup(), "a prefix for all tenants");
        }
        RetryPolicy retries = merged(defaults(wanted), create, wanted);
        reserve(create.getGroup(), wanted);
        Group group =
                leader.create(
                        create.getGroup(),
                        wanted.settings(retries),
                        origin.after(),
                        origin.places());
        ownership.onCreated(group);
        groupId = group.id();
        return change(group, true);
    }

    /// A request that repeats the stored prefixes of a group means these, even with a `*`.
    private GroupSelection selectionOf(CreateGroupRequest create) {
        GroupDefinition given = create.getDefinition();
        GroupSelection literal = GroupSelection.of(given);
        Group existing = leader.groups().get(create.getGroup());
        return existing != null
                        && literal.hasSameEventsAndMode(statuses.lags().of(existing).selection)
                ? literal
                : GroupSelection.of(
                        given.toBuilder().setFilter(PrefixParser.parse(given.getFilter())).build());
    }

    private void reserve(String group, GroupSelection selection) {
        definitions.reserve(
                group,
                selection,
                request.prefixes().isEmpty()
                        ? null
                        : leader.groups().values().stream()
                                .filter(this::isAccessible)
                                .map(Group::name)
                                .toList());
    }

    private static RetryPolicy defaults(GroupSelection selection) {
        return switch (selection.definition().getMode()) {
            case GROUP_MODE_BY_EVENT -> BY_EVENT_RETRIES;
            case GROUP_MODE_SHARED -> SHARED_RETRIES;
            case GROUP_MODE_EXCLUSIVE, GROUP_MODE_UNSPECIFIED, UNRECOGNIZED -> EXCLUSIVE_RETRIES;
        };
    }

    private static RetryPolicy merged(
            RetryPolicy before, CreateGroupRequest create, GroupSelection selection) {
        GroupRefusals.requireAtMost(
                "retries.parked_max",
                create.getRetries().getParkedMax(),
                (selection.isByEvent() ? BY_EVENT_RETRIES : SHARED_RETRIES).getParkedMax());
        return before.toBuilder()
                .mergeFrom(create.getRetries())
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private GroupChange update(Group group, CreateGroupRequest create, GroupSelection wanted) {
        GroupSelection stored = GroupSelection.of(group.settings());
        boolean hasOtherAffinity =
                stored.definition().getAffinity() != wanted.definition().getAffinity();
        if (create.hasDefinition()
                && (!stored.hasSameEventsAndMode(wanted)
                        || (hasOtherAffinity && !create.getExpectExisting()))) {
            throw GroupRefusals.otherDefinition(group.name(), stored, wanted);
        }
        RetryPolicy before = GroupStatuses.retries(group.settings());
        RetryPolicy after = merged(before, create, stored);
        GroupSelection updated =
                create.hasDefinition() ? stored.updatedBy(wanted, group.name()) : stored;
        boolean isChanged =
                !updated.definition().equals(stored.definition()) || !after.equals(before);
        if (isChanged) {
            ownership.requireMemberOrOperator(group);
            reserve(group.name(), updated);
            group.setSettings(updated.settings(after));
        }
        return change(group, isChanged);
    }

    private ListGroupsResponse list(ListGroupsRequest list) {
        ListGroupsResponse.Builder page = ListGroupsResponse.newBuilder();
        int bytes = 0;
        for (Group group : leader.groups().tailMap(list.getPageToken(), false).values()) {
            if (isAccessible(group)) {
                GroupStatus status = statuses.summary(group);
                page.addGroups(status);
                bytes += status.getSerializedSize();
                if (bytes > PAGE_BYTES) {
                    return page.setNextPageToken(group.name()).build();
                }
            }
        }
        return page.build();
    }

    private GroupChange setPaused(Group group, boolean isPaused) {
        boolean changes = group.pauseReason().isEmpty() == isPaused;
        if (changes && isPaused) {
            group.pause(LeaderLoop.PAUSED_BY_OPERATOR);
        } else if (changes) {
            group.resume();
        }
        return change(group, changes);
    }

    private GroupChange resume(ResumeGroupRequest resume) {
        Group group = group(resume.getGroup());
        boolean accepts = resume.getAcceptGap() && !group.gap().isEmpty();
        if (accepts) {
            group.setGap("");
        }
        return change(group, setPaused(group, false).getChanged() || accepts);
    }

    /// @param wanted has the name of the group, and the gap
    private GroupChange addGap(GroupStatus wanted) {
        Group group = group(wanted.getName());
        boolean isFirst = group.gap().isEmpty();
        if (isFirst) {
            group.setGap(wanted.getGap());
        }
        return change(group, isFirst);
    }

    private GroupChange reset(ResetGroupRequest reset) {
        Group group = group(reset.getGroup());
        if (!reset.getDryRun()) {
            GroupOrigin origin = Objects.requireNonNull(request.origin());
            group.reset(origin.after(), origin.places());
        }
        return change(group, !reset.getDryRun());
    }

    private GroupChange advance(AdvanceGroupRequest advance) {
        Group group = group(advance.getGroup());
        ownership.requireMember(group);
        long before = group.checkpoint();
        if (!group.advance(Objects.requireNonNull(request.origin()).after())) {
            throw GroupRefusals.cannotAdvance(group);
        }
        return change(group, group.checkpoint() > before);
    }

    private GroupChange delete(DeleteGroupRequest delete) {
        Group group = group(delete.getGroup());
        GroupChange change = change(group, !delete.getDryRun());
        if (!delete.getDryRun()) {
            leader.delete(group);
            definitions.release(group.name());
        }
        return change;
    }

    private GroupChange change(Group group, boolean isChanged) {
        return GroupChange.newBuilder()
                .setStatus(statuses.withMembers(group))
                .setChanged(isChanged)
                .build();
    }
}
