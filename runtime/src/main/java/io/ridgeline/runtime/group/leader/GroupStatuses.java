package io.ridgeline.runtime.group.leader;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.GroupMemberStatus;
import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.MemberState;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.spi.event.Ordinals;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Describes groups for the API. For the leader's thread.
record GroupStatuses(NodeContext context, LagMonitor lags) {
    GroupStatus summary(Group group) {
        return describe(group).build();
    }

    GroupStatus withMembers(Group group) {
        GroupStatus.Builder status = describe(group);
        for (MemberState member : group.members()) {
            List<Assignment.Range> ranges = group.rangesOf(member);
            status.addMembersBuilder()
                    .mergeFrom(profileOf(member.activity()))
                    .setName(member.name())
                    .setNode(member.node() == null ? "" : member.node().name())
                    .setGeneration(
                            ranges.stream().mapToLong(Assignment.Range::generation).max().orElse(0))
                    .setShare((double) ranges.size() / group.settings().ranges())
                    .setEventsInFlight(member.activity().eventsInFlight())
                    .setBusyMillis(busyMillis(member))
                    .setHandledEvents(member.activity().handled());
        }
        return status.build();
    }

    static GroupMemberStatus profileOf(Report.Activity activity) {
        try {
            return GroupMemberStatus.parseFrom(activity.profile().duplicate());
        } catch (InvalidProtocolBufferException _) {
            // A defect of another node must not stop the leader.
            return GroupMemberStatus.getDefaultInstance();
        }
    }

    private GroupStatus.Builder describe(Group group) {
        GroupLag lag = lags.of(group);
        long checkpoint = group.checkpoint();
        GroupStatus.Builder status =
                GroupStatus.newBuilder()
                        .setName(group.name())
                        .setDefinition(GroupSelection.definitionOf(group.settings()))
                        .setRetries(retries(group.settings()))
                        .setState(state(group))
                        .setPauseReason(group.pauseReason())
                        .setGap(group.gap())
                        .setOwner(group.access().owner())
                        .addAllGrants(group.access().grants())
                        .setCreatedMicros(group.id())
                        .setCheckpointOrdinal(checkpoint)
                        .setCheckpointMicros(
                                Ordinals.isTimed(checkpoint) ? Ordinals.toMicros(checkpoint) : 0)
                        .setParkedStreams(group.parkedCount())
                        .setMemberCount(group.members().size())
                        .setBusyMillis(
                                group.members().stream()
                                        .mapToLong(GroupStatuses::busyMillis)
                                        .max()
                                        .orElse(0))
                        .setLeader(context.self().name())
                        .setHandledEvents(group.handledEvents())
                        .setFailedAttempts(group.failures());
        lag.describe(status, System.nanoTime(), Ordinals.toMicros(context.time().clock().now()));
        return status;
    }

    private static long busyMillis(MemberState member) {
        return TimeUnit.NANOSECONDS.toMillis(member.activity().busyNanos());
    }

    private static GroupState state(Group group) {
        if (!group.pauseReason().isEmpty()) {
            return GroupState.GROUP_STATE_PAUSED;
        }
        if (group.isStopped()) {
            return GroupState.GROUP_STATE_STOPPED;
        }
        return group.members().isEmpty()
                ? GroupState.GROUP_STATE_NO_MEMBERS
                : GroupState.GROUP_STATE_RUNNING;
    }

    static RetryPolicy retries(GroupSettings settings) {
        return RetryPolicy.newBuilder()
                .setAttempts(settings.attempts())
                .setBackoffMillis(settings.backoffMillis())
                .setParkedMax(settings.parkedMax())
                .build();
    }
}
