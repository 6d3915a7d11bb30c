package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ListParkedStreamsResponse;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.group.feed.GroupSelection;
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
    private static final int PAGE_SIZE = 1_000;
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

    /// Stores that a group loses the events of a stream from a version on. Blocks.
    ///
    /// @throws RefusedException if the groups have no leader
    static void addGap(GroupService groups, String group, StreamKey stream, long version) {
        String gap =
                "a forced trim has deleted events that it had not handled, beginning with version %d of stream %s"
                        .formatted(version, stream.stream());
        GroupChange _ = ask((text, _) -> groups.addGap(group, text), gap);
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

    /// Parked streams, and those that are being retried, lie behind the checkpoint. If their list
    /// may be incomplete, the group keeps everything that it selects.
    private static GroupHold holdOf(GroupStatus group, GroupService groups) {
        Map<StreamKey, Long> parked = behind(group) > 0 ? firstParked(group, groups) : Map.of();
        boolean isKnown = true;
        if (group.getDefinition().getMode() != GroupMode.GROUP_MODE_BY_EVENT && behind(group) > 0) {
            GroupStatus later =
                    ask(
                            groups::get,
                            GetGroupRequest.newBuilder().setGroup(group.getName()).build());
            isKnown = behind(group) == parked.size() && behind(later) == parked.size();
        }
        return new GroupHold(
                group.getName(),
                ByteBuffer.wrap(GroupSelection.eventsAndMode(group.getDefinition()).toByteArray()),
                GroupSelection.createdOrdinal(group.getCreatedMicros()),
                isKnown ? group.getCheckpointOrdinal() : -1,
                parked);
    }

    private static int behind(GroupStatus group) {
        return group.getParkedStreams() + group.getRetryingStreams();
    }

    /// {@return the ordinal of the first parked event of each stream} A trim cannot pass it.
    private static Map<StreamKey, Long> firstParked(GroupStatus group, GroupService groups) {
        Map<StreamKey, Long> parked = new HashMap<>();
        ListParkedStreamsRequest.Builder request =
                ListParkedStreamsRequest.newBuilder()
                        .setGroup(group.getName())
                        .setLimit(PAGE_SIZE)
                        .setIncludeRetrying(true);
        do {
            ListParkedStreamsResponse page = ask(groups::listParkedWithoutErrors, request.build());
            for (ParkedStream each : page.getStreamsList()) {
                parked.putIfAbsent(
                        new StreamKey(
                                each.getPartitionKey().isEmpty()
                                        ? each.getStream()
                                        : each.getPartitionKey(),
                                each.getStream()),
                        each.getOrdinal());
            }
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return parked;
    }
}
