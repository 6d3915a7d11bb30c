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
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/// Lists the parked streams of a group, and lets them go on (G7). For the leader's thread.
final class ParkedCommands {
    private static final int DEFAULT_LIMIT = 100;

    /// No name contains a control character.
    private static final String SEPARATOR = "\n";

    private ParkedCommands() {}

    static ListParkedStreamsResponse list(Group group, ListParkedStreamsRequest request) {
        NavigableMap<StreamKey, ParkedStream> all = group.parked().all();
        int limit = request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
        List<ParkedStream> page =
                (request.getPageToken().isEmpty()
                                ? all
                                : all.tailMap(streamOf(request.getPageToken()), false))
                        .values().stream()
                                .filter(ParkedStream::isParked)
                                .limit(limit + 1L)
                                .toList();
        ListParkedStreamsResponse.Builder response = ListParkedStreamsResponse.newBuilder();
        page.stream().limit(limit).forEach(stream -> response.addStreams(describe(stream)));
        if (page.size() > limit) {
            StreamKey last = page.get(limit - 1).stream();
            response.setNextPageToken(
                    Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(
                                    (last.partitionKey() + SEPARATOR + last.stream())
                                            .getBytes(StandardCharsets.UTF_8)));
        }
        return response.build();
    }

    private static StreamKey streamOf(String token) {
        try {
            String[] names =
                    new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8)
                            .split(SEPARATOR, -1);
            return new StreamKey(names[0], names[1]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw RefusedException.invalid("page_token", "is not from an earlier page");
        }
    }

    /// @param skips whether the failed events are left out
    static ParkedStreamsChange unpark(
            Group group, ParkedSelection selection, boolean skips, boolean isDryRun) {
        List<ParkedStream> parked =
                group.parked().all().values().stream().filter(ParkedStream::isParked).toList();
        Map<String, List<ParkedStream>> byName =
                parked.stream().collect(Collectors.groupingBy(each -> each.stream().stream()));
        List<ParkedStream> selected =
                selection.getAll()
                        ? parked
                        : selection.getStreamsList().stream()
                                .map(item ->
                                        find(
                                                group,
                                                byName.getOrDefault(item.getStream(), List.of()),
                                                item))
                                .distinct()
                                .toList();
        if (!isDryRun && !selected.isEmpty()) {
            group.unpark(selected, skips);
        }
        ParkedStreamsChange.Builder change = ParkedStreamsChange.newBuilder();
        selected.forEach(stream -> change.addStreams(describe(stream)));
        return change.build();
    }

    private static ParkedStream find(
            Group group, List<ParkedStream> named, ParkedSelection.Item item) {
        List<ParkedStream> found =
                named.stream()
                        .filter(each ->
                                item.getPartitionKey().isEmpty()
                                        || item.getPartitionKey()
                                                .equals(each.stream().partitionKey()))
                        .toList();
        if (found.size() > 1) {
            throw RefusedException.invalid(
                    "selection.streams.partition_key",
                    "is needed, because stream %s is parked under %d keys"
                            .formatted(item.getStream(), found.size()));
        } else if (found.isEmpty()) {
            throw GroupRefusals.of(
                    ErrorCode.NOT_FOUND,
                    group.name(),
                    "stream %s is not parked in group %s"
                            .formatted(item.getStream(), group.name()));
        } else if (item.hasVersion() && item.getVersion() != found.getFirst().version()) {
            throw GroupRefusals.of(
                    ErrorCode.NOT_FOUND,
                    group.name(),
                    "stream %s is parked at version %d, not at %d"
                            .formatted(
                                    item.getStream(),
                                    found.getFirst().version(),
                                    item.getVersion()));
        }
        return found.getFirst();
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
