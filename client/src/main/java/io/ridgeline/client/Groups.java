package io.ridgeline.client;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdvanceGroupRequest;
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

/// The commands for consumer groups. Thread-safe.
///
/// All methods block, and throw [RidgelineException], with [ErrorCode#NOT_FOUND] for an unknown
/// group. Changes need the role `operator`, and are audited.
public final class Groups {
    private final UnaryCalls calls;
    private final Nodes nodes;

    /// Some parked streams.
    ///
    /// @param streams sorted by name; events are sorted by ordinal
    /// @param nextPageToken empty on the last page
    public record ParkedPage(List<ParkedStream> streams, String nextPageToken) {}

    /// The result of a retry or a skip.
    ///
    /// @param streams as they were parked; of the events of a group by event, the oldest 1,000
    /// @param events the number of all those events; empty for another group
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

    /// {@return one group, with its members}
    public GroupStatus status(String group) {
        return new GroupStatus(
                ask(
                        ConsumerGroupsGrpc.getGetGroupMethod(),
                        GetGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Replaces the labels of a group. Needs only the role `reader`.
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
    /// checkpoint thereby holds back retention, and shows its lag. Needs only the role `reader`,
    /// and is not audited.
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

    /// Stops the delivery of events. Members stay connected, and finish the batches that they have.
    public GroupChange pause(String group) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getPauseGroupMethod(),
                        PauseGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Ends a pause.
    public GroupChange resume(String group) {
        return new GroupChange(
                change(
                        ConsumerGroupsGrpc.getResumeGroupMethod(),
                        ResumeGroupRequest.newBuilder().setGroup(Utf8.checked(group)).build()));
    }

    /// Moves the checkpoint, and forgets all parked streams. Events that the group had passed
    /// arrive as a [replay][Delivery#isReplay].
    ///
    /// @param dryRun whether only to count the events that it would then have to handle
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

    /// {@return a page of the parked streams}
    ///
    /// @param pageToken from the page before; empty for the first one
    /// @param limit at most 1,000, which is also the most streams that a group can park; 0 for 100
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

    /// Continues parked streams with their failed events. If one is not parked, nothing changes.
    ///
    /// @return the streams as they were parked
    public List<ParkedStream> retry(String group, ParkedSelection streams) {
        return retryAndCount(group, streams).streams();
    }

    /// Like [#retry], but also counts the events of a group by event, which may be too many to
    /// list.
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

    /// Continues parked streams after their failed events, which are never handled. If one is not
    /// parked, nothing changes.
    ///
    /// @param dryRun whether to change nothing
    /// @return the streams as they were parked
    public List<ParkedStream> skip(String group, ParkedSelection streams, boolean dryRun) {
        return skipAndCount(group, streams, dryRun).streams();
    }

    /// Like [#skip], but also counts the events of a group by event, which may be too many to list.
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
        return RidgelineClient.await(calls.askAny(method, request));
    }

    private <Q, R> R change(MethodDescriptor<Q, R> method, Q request) {
        return RidgelineClient.await(
                calls.command(method, request, NodeSelector.any(nodes, false)));
    }

    /// A second execution could skip another event, or replay events again.
    private <Q, R> R once(MethodDescriptor<Q, R> method, Q request, boolean dryRun) {
        return dryRun
                ? ask(method, request)
                : RidgelineClient.await(calls.command(method, request, NodeSelector.once(nodes)));
    }
}
