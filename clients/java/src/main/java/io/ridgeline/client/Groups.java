package io.ridgeline.client;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdvanceGroupRequest;
import io.ridgeline.api.v1.ChangeGroupAccessRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ListParkedStreamsResponse;
import io.ridgeline.api.v1.ParkedStreamsChange;
import io.ridgeline.api.v1.PauseGroupRequest;
import io.ridgeline.api.v1.ResetGroupRequest;
import io.ridgeline.api.v1.ResumeGroupRequest;
import io.ridgeline.api.v1.RetryParkedStreamsRequest;
import io.ridgeline.api.v1.SkipParkedEventsRequest;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.client.internal.UnaryCalls;
import io.ridgeline.client.internal.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Lists and manages consumer groups: pauses, resets and deletes them, and retries or skips their
/// parked events. Thread-safe.
///
/// All methods block, and throw [RidgelineException], with [ErrorCode#NOT_FOUND] for an unknown
/// group. Unless a method says otherwise, changes need the role `operator`, and are audited.
public final class Groups {
    private final UnaryCalls calls;
    private final Nodes nodes;

    /// A page of the parked streams of a group.
    ///
    /// @param streams the streams, sorted by name; for a work queue, its parked events, sorted by
    ///   ordinal
    /// @param nextPageToken empty on the last page
    public record ParkedPage(List<ParkedStream> streams, String nextPageToken) {}

    /// The parked streams or events that a retry or a skip has affected.
    ///
    /// @param streams the streams as they were parked; for a work queue, the oldest 1,000 of the
    ///   affected events
    /// @param events the number of all affected events of a work queue; empty for other groups
    public record Unparked(List<ParkedStream> streams, OptionalInt events) {}

    Groups(UnaryCalls calls, Nodes nodes) {
        this.calls = calls;
        this.nodes = nodes;
    }

    /// {@return all groups to which the user has access, sorted by name}
    public List<GroupStatus> list() {
        List<GroupStatus> groups = new ArrayList<>();
        String token = "";
        do {
            ListGroupsResponse page =
                    ask(
                            ConsumerGroupsGrpc.getListGroupsMethod(),
                            ListGroupsRequest.newBuilder().setPageToken(token).build());
            page.getGroupsList().forEach(group -> groups.add(new GroupStatus(group)));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return groups;
    }

    /// {@return the status of a group, with its members}
    public GroupStatus status(String group) {
        return new GroupStatus(
                ask(
                        ConsumerGroupsGrpc.getGetGroupMethod(),
                        GetGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Replaces the labels of a group. Its owner and users with a grant need only the role
    /// `reader`.
    ///
    /// @param labels at least one
    public GroupChange setLabels(String group, Map<String, String> labels) {
        if (labels.isEmpty()) {
            throw new IllegalArgumentException("the labels of a group cannot be replaced by none");
        }
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getCreateGroupMethod(),
                        CreateGroupRequest.newBuilder()
                                .setGroup(group)
                                .setDefinition(
                                        status(group).definition().toBuilder()
                                                .clearLabels()
                                                .putAllLabels(labels))
                                .setExpectExisting(true)
                                .build()));
    }

    /// Moves the checkpoint of a group without members forward. A subscriber that stores its own
    /// checkpoint can use such a group to hold back retention, and to show its lag. Needs the same
    /// rights as joining the group, and is not audited.
    ///
    /// @param checkpoint from [EventHandler#onOpaqueCheckpoint], once it is stored for good. One at
    ///   or before the group's checkpoint changes nothing
    /// @throws RidgelineException with [ErrorCode#GROUP_BLOCKED] if the group is paused, or has
    ///   members or parked streams
    public GroupChange advance(String group, String checkpoint) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getAdvanceGroupMethod(),
                        AdvanceGroupRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setTo(OrderedPlace.atCheckpoint(checkpoint, false))
                                .build()));
    }

    /// Gives a group to a user. Members of other users need a grant from then on, and end within
    /// seconds without one.
    ///
    /// @param grants users who get a grant in the same step; earlier grants remain
    public GroupChange claim(String group, String owner, String... grants) {
        if (owner.isEmpty()) {
            throw new IllegalArgumentException("the owner of a group must not be empty");
        }
        return changeAccess(
                group,
                ChangeGroupAccessRequest.newBuilder()
                        .setOwner(Utf8.checked(owner))
                        .addAllGrant(checked(grants)));
    }

    /// Lets further users join, advance and change a group. Its owner needs only the role `reader`
    /// for this.
    public GroupChange grant(String group, String... users) {
        return changeAccess(
                group, ChangeGroupAccessRequest.newBuilder().addAllGrant(checked(users)));
    }

    /// Takes grants back, and ends the members of these users within seconds. The group's owner
    /// needs only the role `reader` for this.
    public GroupChange revoke(String group, String... users) {
        return changeAccess(
                group, ChangeGroupAccessRequest.newBuilder().addAllRevoke(checked(users)));
    }

    private static List<String> checked(String[] users) {
        return Stream.of(users).map(Utf8::checked).toList();
    }

    private GroupChange changeAccess(String group, ChangeGroupAccessRequest.Builder request) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getChangeGroupAccessMethod(),
                        request.setGroup(Utf8.checked(group)).build()));
    }

    /// Pauses the delivery of a group's events. Members stay connected, and finish the batches that
    /// they have.
    public GroupChange pause(String group) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getPauseGroupMethod(),
                        PauseGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Resumes the delivery of a paused group's events.
    public GroupChange resume(String group) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getResumeGroupMethod(),
                        ResumeGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Accepts the [gap][GroupStatus#gap] of a group, and ends its pause. Needs the role
    /// `operator`.
    public GroupChange acceptGap(String group) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getResumeGroupMethod(),
                        ResumeGroupRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setAcceptGap(true)
                                .build()));
    }

    /// Moves the checkpoint of a group to a new start, and forgets all its parked streams. Events
    /// that the group had passed arrive again as a [replay][Delivery#isReplay].
    ///
    /// @param dryRun whether to change nothing, and only count the events that the group would have
    ///   to handle
    public GroupChange reset(String group, GroupStart start, boolean dryRun) {
        return new GroupChange(
                once(
                        ConsumerGroupsGrpc.getResetGroupMethod(),
                        ResetGroupRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setStart(start.message)
                                .setDryRun(dryRun)
                                .build(),
                        dryRun));
    }

    /// Deletes a group, and ends its members. No event is deleted.
    ///
    /// @param dryRun whether to change nothing
    public GroupChange delete(String group, boolean dryRun) {
        return new GroupChange(
                once(
                        ConsumerGroupsGrpc.getDeleteGroupMethod(),
                        DeleteGroupRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setDryRun(dryRun)
                                .build(),
                        dryRun));
    }

    /// {@return a page of a group's parked streams}
    ///
    /// @param pageToken from the page before; empty for the first one
    /// @param limit the maximum size of the page, up to 1,000; 0 for 100. A group parks at most
    ///   1,000 streams, but a work queue can park more events
    public ParkedPage parked(String group, String pageToken, int limit) {
        ListParkedStreamsResponse page =
                ask(
                        ConsumerGroupsGrpc.getListParkedStreamsMethod(),
                        ListParkedStreamsRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setPageToken(Utf8.checked(pageToken))
                                .setLimit(limit)
                                .build());
        return new ParkedPage(
                page.getStreamsList().stream().map(ParkedStream::new).toList(),
                page.getNextPageToken());
    }

    /// Retries the failed events of parked streams, so that these streams continue. If a selected
    /// stream is not parked, the call fails, and nothing changes.
    ///
    /// @return the streams as they were parked
    public List<ParkedStream> retry(String group, ParkedSelection streams) {
        return retryAndCount(group, streams).streams();
    }

    /// Retries the failed events of parked streams, and also counts them in a work queue, where
    /// they may be too many to list. If a selected stream is not parked, the call fails, and
    /// nothing changes.
    public Unparked retryAndCount(String group, ParkedSelection streams) {
        return unparked(
                once(
                        ConsumerGroupsGrpc.getRetryParkedStreamsMethod(),
                        RetryParkedStreamsRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setSelection(streams.message)
                                .build(),
                        false));
    }

    /// Skips the failed events of parked streams, so that these streams continue. The skipped
    /// events are never handled. If a selected stream is not parked, the call fails, and nothing
    /// changes.
    ///
    /// @param dryRun whether to change nothing
    /// @return the streams as they were parked
    public List<ParkedStream> skip(String group, ParkedSelection streams, boolean dryRun) {
        return skipAndCount(group, streams, dryRun).streams();
    }

    /// Skips the failed events of parked streams, and also counts them in a work queue, where they
    /// may be too many to list. The skipped events are never handled. If a selected stream is not
    /// parked, the call fails, and nothing changes.
    public Unparked skipAndCount(String group, ParkedSelection streams, boolean dryRun) {
        return unparked(
                once(
                        ConsumerGroupsGrpc.getSkipParkedEventsMethod(),
                        SkipParkedEventsRequest.newBuilder()
                                .setGroup(Utf8.checked(group))
                                .setSelection(streams.message)
                                .setDryRun(dryRun)
                                .build(),
                        dryRun));
    }

    private static Unparked unparked(ParkedStreamsChange change) {
        return new Unparked(
                change.getStreamsList().stream().map(ParkedStream::new).toList(),
                change.hasEvents() ? OptionalInt.of(change.getEvents()) : OptionalInt.empty());
    }

    private <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) {
        return RidgelineException.await(calls.askAny(method, request));
    }

    private <Q, R> R change(MethodDescriptor<Q, R> method, Q request) {
        return RidgelineException.await(calls.command(method, request, NodeSelector.any(nodes)));
    }

    /// A second execution could skip another event, or replay events again.
    private <Q, R> R once(MethodDescriptor<Q, R> method, Q request, boolean dryRun) {
        return dryRun
                ? ask(method, request)
                : RidgelineException.await(
                        calls.command(method, request, NodeSelector.once(nodes)));
    }
}
