package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Asks the leader of the consumer groups for the events that they have not handled.
final class GroupHolds {
    private static final int PARKED_MAX = 1_000;

    private GroupHolds() {}

    /// {@return the holds of all groups, by their names} Blocks.
    ///
    /// @throws RefusedException if the groups have no leader
    static SortedMap<String, GroupHold> load(LocalEvents events) {
        SortedMap<String, GroupHold> holds = new TreeMap<>();
        String token = "";
        do {
            ListGroupsResponse page =
                    events.ask(
                            ConsumerGroupsGrpc.getListGroupsMethod(),
                            ListGroupsRequest.newBuilder().setPageToken(token).build());
            page.getGroupsList()
                    .forEach(group -> holds.put(group.getName(), holdOf(group, events)));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return holds;
    }

    /// A stream that is being retried lies behind the checkpoint at an unknown place, so its group
    /// then keeps everything that it selects.
    private static GroupHold holdOf(GroupStatus group, LocalEvents events) {
        Map<StreamKey, Long> parked = new HashMap<>();
        boolean isKnown = group.getRetryingStreams() == 0;
        if (isKnown && group.getParkedStreams() > 0) {
            for (ParkedStream each :
                    events.ask(
                                    ConsumerGroupsGrpc.getListParkedStreamsMethod(),
                                    ListParkedStreamsRequest.newBuilder()
                                            .setGroup(group.getName())
                                            .setLimit(PARKED_MAX)
                                            .build())
                            .getStreamsList()) {
                parked.put(
                        new StreamKey(
                                each.getPartitionKey().isEmpty()
                                        ? each.getStream()
                                        : each.getPartitionKey(),
                                each.getStream()),
                        each.getOrdinal());
            }
            GroupStatus later =
                    events.ask(
                            ConsumerGroupsGrpc.getGetGroupMethod(),
                            GetGroupRequest.newBuilder().setGroup(group.getName()).build());
            isKnown =
                    later.getRetryingStreams() == 0
                            && later.getParkedStreams() == parked.size()
                            && group.getParkedStreams() == parked.size();
        }
        return new GroupHold(
                group.getName(),
                ByteBuffer.wrap(
                        group.getDefinition().toBuilder().clearLabels().build().toByteArray()),
                isKnown ? group.getCheckpointOrdinal() : -1,
                parked);
    }
}
