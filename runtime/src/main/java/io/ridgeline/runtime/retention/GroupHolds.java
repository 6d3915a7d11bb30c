package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/// Asks the leader of the consumer groups for the events that they have not handled.
final class GroupHolds {
    private static final int PARKED_MAX = 1_000;
    private static final int TIMEOUT_SECONDS = 10;

    private GroupHolds() {}

    /// {@return the holds of all groups, by their names} Blocks.
    ///
    /// @throws RefusedException if the groups have no leader
    static SortedMap<String, GroupHold> load(GroupService groups) {
        SortedMap<String, GroupHold> holds = new TreeMap<>();
        String token = "";
        do {
            ListGroupsResponse page =
                    ask(groups::list, ListGroupsRequest.newBuilder().setPageToken(token).build());
            page.getGroupsList()
                    .forEach(group -> holds.put(group.getName(), holdOf(group, groups)));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return holds;
    }

    private static <Q, R> R ask(BiFunction<Q, CallAccess, CompletableFuture<R>> query, Q request) {
        try {
            return query.apply(request, CallAccess.NODE)
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TimeoutException
                    ? RefusedException.of(
                            ErrorCode.TIMEOUT, "the leader of the groups has not answered")
                    : new RefusedException(UnaryResponses.refusal(e));
        }
    }

    /// A stream that is being retried lies behind the checkpoint at an unknown place, so its group
    /// then keeps everything that it selects.
    private static GroupHold holdOf(GroupStatus group, GroupService groups) {
        Map<StreamKey, Long> parked = new HashMap<>();
        boolean isKnown = group.getRetryingStreams() == 0;
        if (isKnown && group.getParkedStreams() > 0) {
            for (ParkedStream each :
                    ask(
                                    groups::listParked,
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
                    ask(
                            groups::get,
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
