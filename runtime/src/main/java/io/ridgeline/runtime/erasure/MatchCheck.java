package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.Map;

/// Refuses to erase a stream, key or event that has never existed. Its name is probably wrong, and
/// the caller would take the content for erased. Blocks.
///
/// @param logs those of all partitions
record MatchCheck(List<LogView> logs) {
    private static final int PAGE_NAMES = 100;

    /// @param timers the request's timers that are not erased yet
    /// @throws RefusedException if nothing matches
    void require(EraseRequest request, Selector timers) {
        Selector traces = Selector.ofTraces(request);
        if (traces == null
                || Require.readable(() ->
                        traces.findsAny(logs) || timers.findsAny(logs) || hadTimers(request))) {
            return;
        }
        String key = request.getPartitionKey();
        String under = key.isEmpty() ? "" : " under the partition key '" + key + "'";
        if (request.hasStream()) {
            throw notFound(
                    "stream '%s' has never had events or timers%s"
                            .formatted(request.getStream(), under),
                    "its name and its partition key",
                    Map.of("stream", request.getStream()));
        } else if (request.hasKey()) {
            throw notFound(
                    "partition key '%s' has no events".formatted(request.getKey()),
                    "its name",
                    Map.of("key", request.getKey()));
        }
        throw notFound("no event has this id" + under, "the id", Map.of());
    }

    /// An erased timer loses the tag that names its stream, so only the index of names has it.
    private boolean hadTimers(EraseRequest request) {
        String stream = request.getStream();
        String key = request.getPartitionKey().isEmpty() ? stream : request.getPartitionKey();
        return request.hasStream()
                && logs.stream()
                        .anyMatch(log ->
                                log.hasKey(key) && hadTimers(log, new StreamKey(key, stream)));
    }

    private static boolean hadTimers(LogView log, StreamKey subject) {
        String prefix = TimerStreams.of(subject, "").stream();
        for (StreamKey after = new StreamKey("", prefix); ; ) {
            List<StreamKey> page =
                    log.confirmed().streams(prefix, after, PAGE_NAMES).orElse(List.of());
            if (page.stream()
                    .anyMatch(each ->
                            each.equals(
                                    TimerStreams.of(
                                            subject, TimerStreams.nameOf(each.stream()))))) {
                return true;
            } else if (page.size() < PAGE_NAMES) {
                return false;
            }
            after = page.getLast();
        }
    }

    private static RefusedException notFound(
            String problem, String suspect, Map<String, String> metadata) {
        return RefusedException.of(
                ErrorCode.NOT_FOUND,
                problem + ", so nothing is erased; check " + suspect,
                metadata);
    }
}
