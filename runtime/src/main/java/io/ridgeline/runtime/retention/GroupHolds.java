package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.runtime.access.StreamPrefixes;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The events that consumer groups have not handled yet, at one moment. Immutable.
///
/// A trim deletes the oldest events of a stream whatever their types, so a group counts for all
/// events of the streams that it may select.
record GroupHolds(List<Hold> holds) {
    static final GroupHolds NONE = new GroupHolds(List.of());

    private static final int PARKED_MAX = 1_000;

    /// @param checkpoint the ordinal up to which events are handled, unless their stream is parked
    /// @param parked the ordinal of the failed event of each parked stream
    record Hold(
            String group,
            GroupDefinition definition,
            long checkpoint,
            Map<StreamKey, Long> parked) {
        boolean keeps(StreamKey stream, long ordinal) {
            return ordinal > checkpoint
                    ? selects(stream)
                    : ordinal >= parked.getOrDefault(stream, Long.MAX_VALUE);
        }

        private boolean selects(StreamKey stream) {
            return (definition.getPartitionKey().isEmpty()
                            || definition.getPartitionKey().equals(stream.partitionKey()))
                    && (definition.getStream().isEmpty()
                            || definition.getStream().equals(stream.stream()))
                    && StreamPrefixes.match(
                            definition.getFilter().getStreamPrefixesList(), stream.stream());
        }
    }

    /// {@return the holds of all groups} Blocks.
    ///
    /// @throws RefusedException if the groups have no leader
    static GroupHolds load(LocalEvents events) {
        List<Hold> holds = new ArrayList<>();
        String token = "";
        do {
            ListGroupsResponse page =
                    events.ask(
                            ConsumerGroupsGrpc.getListGroupsMethod(),
                            ListGroupsRequest.newBuilder().setPageToken(token).build());
            page.getGroupsList().forEach(group -> holds.add(holdOf(group, events)));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return new GroupHolds(holds);
    }

    /// A stream that is being retried lies behind the checkpoint at an unknown place, so its group
    /// then keeps everything.
    private static Hold holdOf(GroupStatus group, LocalEvents events) {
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
        return new Hold(
                group.getName(),
                group.getDefinition(),
                isKnown ? group.getCheckpointOrdinal() : -1,
                parked);
    }

    /// {@return the name of a group that has not handled an event; null if there is none}
    @Nullable String holderOf(StreamKey stream, long ordinal) {
        for (Hold hold : holds) {
            if (hold.keeps(stream, ordinal)) {
                return hold.group();
            }
        }
        return null;
    }
}
