package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ListParkedStreamsResponse;
import io.ridgeline.api.v1.ParkedSelection;
import io.ridgeline.api.v1.ParkedStreamsChange;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Lists the parked streams or events of a group, and lets them go on (G7). For the leader's
/// thread.
final class ParkedCommands {
    private static final int DEFAULT_LIMIT = 100;

    /// The number of events in the answer to a command.
    private static final int DESCRIBED_MAX = 1_000;

    /// No name contains a control character.
    private static final String SEPARATOR = "\n";

    private ParkedCommands() {}

    static ListParkedStreamsResponse list(Group group, ListParkedStreamsRequest request) {
        int limit = request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
        boolean isByEvent = group.settings().isByEvent();
        List<ParkedStream> page =
                after(group, request.getPageToken())
                        .filter(each -> each.isParked() || request.getIncludeRetrying())
                        .limit(limit + 1L)
                        .toList();
        ListParkedStreamsResponse.Builder response = ListParkedStreamsResponse.newBuilder();
        page.stream().limit(limit).forEach(stream -> response.addStreams(describe(stream)));
        if (page.size() > limit) {
            ParkedStream last = page.get(limit - 1);
            response.setNextPageToken(
                    isByEvent ? Long.toString(last.ordinal()) : tokenOf(last.stream()));
        }
        return response.build();
    }

    /// @param token empty for all
    private static Stream<ParkedStream> after(Group group, String token) {
        NavigableMap<StreamKey, ParkedStream> streams = group.parked().all();
        try {
            return group.settings().isByEvent()
                    ? group.parkedEvents()
                            .unhandledAfter(token.isEmpty() ? -1 : Long.parseLong(token))
                    : (token.isEmpty() ? streams : streams.tailMap(streamOf(token), false))
                            .values().stream();
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw RefusedException.invalid("page_token", "is not from an earlier page");
        }
    }

    private static String tokenOf(StreamKey stream) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(
                        (stream.partitionKey() + SEPARATOR + stream.stream())
                                .getBytes(StandardCharsets.UTF_8));
    }

    private static StreamKey streamOf(String token) {
        String[] names =
                new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8)
                        .split(SEPARATOR, -1);
        return new StreamKey(names[0], names[1]);
    }

    /// @param skips whether the failed events are left out
    static ParkedStreamsChange unpark(
            Group group, ParkedSelection selection, boolean skips, boolean isDryRun) {
        if (selection.getLimit() != 0 && !(selection.getAll() && group.settings().isByEvent())) {
            throw RefusedException.invalid(
                    "selection.limit", "is only for all events of a group by event");
        }
        Stream<ParkedStream> parked = after(group, "").filter(ParkedStream::isParked);
        List<ParkedStream> selected;
        if (selection.getAll()) {
            selected =
                    parked.limit(
                                    selection.getLimit() == 0
                                            ? Long.MAX_VALUE
                                            : Integer.toUnsignedLong(selection.getLimit()))
                            .toList();
        } else {
            Map<String, Map<String, NavigableMap<Long, ParkedStream>>> byName = new HashMap<>();
            parked.forEach(each ->
                    byName.computeIfAbsent(each.stream().stream(), _ -> new HashMap<>())
                            .computeIfAbsent(each.stream().partitionKey(), _ -> new TreeMap<>())
                            .put(each.version(), each));
            selected =
                    selection.getStreamsList().stream()
                            .distinct()
                            .flatMap(item ->
                                    find(
                                            group,
                                            byName.getOrDefault(item.getStream(), Map.of()),
                                            item)
                                            .stream())
                            .distinct()
                            .toList();
        }
        if (!isDryRun && !selected.isEmpty()) {
            group.unpark(selected, skips);
        }
        ParkedStreamsChange.Builder change = ParkedStreamsChange.newBuilder();
        selected.stream()
                .limit(DESCRIBED_MAX)
                .forEach(stream -> change.addStreams(describe(stream)));
        if (group.settings().isByEvent()) {
            change.setEvents(selected.size());
        }
        return change.build();
    }

    /// @param named those whose stream has the name of the item, by partition key and version
    private static Collection<ParkedStream> find(
            Group group,
            Map<String, NavigableMap<Long, ParkedStream>> named,
            ParkedSelection.Item item) {
        String key = item.getPartitionKey();
        if (key.isEmpty() && named.size() > 1) {
            throw RefusedException.invalid(
                    "selection.streams.partition_key",
                    "is needed, because stream %s is parked under %d keys"
                            .formatted(item.getStream(), named.size()));
        }
        NavigableMap<Long, ParkedStream> found =
                key.isEmpty() ? named.values().stream().findFirst().orElse(null) : named.get(key);
        if (found == null) {
            throw GroupRefusals.of(
                    ErrorCode.NOT_FOUND,
                    group.name(),
                    "stream %s is not parked in group %s"
                            .formatted(item.getStream(), group.name()));
        } else if (!item.hasVersion()) {
            return found.values();
        }
        ParkedStream event = found.get(item.getVersion());
        if (event == null) {
            throw GroupRefusals.of(
                    ErrorCode.NOT_FOUND,
                    group.name(),
                    "stream %s is parked at version %d, not at %d"
                            .formatted(item.getStream(), found.firstKey(), item.getVersion()));
        }
        return List.of(event);
    }

    private static io.ridgeline.api.v1.ParkedStream describe(ParkedStream parked) {
        StreamKey key = parked.stream();
        return io.ridgeline.api.v1.ParkedStream.newBuilder()
                .setStream(key.stream())
                .setPartitionKey(key.partitionKey().equals(key.stream()) ? "" : key.partitionKey())
                .setVersion(parked.version())
                .setOrdinal(parked.ordinal())
                .setError(parked.error())
                .setAttempts(parked.attempts())
                .setParkedMicros(parked.parkedMicros())
                .build();
    }
}
