package io.ridgeline.runtime.erasure;

import io.grpc.Deadline;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.event.StreamKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The progress of one call. Thread-safe.
final class Tally {
    private static final int EXAMPLES_MAX = 10;

    /// Further streams count once for each record, which limits the memory.
    private static final int DISTINCT_MAX = 100_000;

    private final Deadline deadline;
    private final Set<StreamKey> distinct = new LinkedHashSet<>();
    private List<String> partlyErased = List.of();
    private long events;
    private long streams;
    private boolean hasMore;
    private volatile boolean mayHaveEffect;

    Tally(Deadline deadline) {
        this.deadline = deadline;
    }

    synchronized void add(int eventCount, Set<StreamKey> ofStreams) {
        events += eventCount;
        for (StreamKey erased : ofStreams) {
            StreamKey stream =
                    new StreamKey(erased.partitionKey(), TimerStreams.subjectOf(erased.stream()));
            if (distinct.size() < DISTINCT_MAX
                    ? distinct.add(stream)
                    : !distinct.contains(stream)) {
                streams++;
            }
        }
    }

    /// {@return whether the caller must stop, and leave the rest to another call} Each call makes
    /// progress.
    synchronized boolean stopIfLate() {
        hasMore |= events > 0 && deadline.isExpired();
        return hasMore;
    }

    synchronized boolean hasMore() {
        return hasMore;
    }

    synchronized void setPartlyErased(List<String> names) {
        partlyErased = names;
    }

    void onEffect() {
        mayHaveEffect = true;
    }

    boolean mayHaveEffect() {
        return mayHaveEffect;
    }

    synchronized EraseResponse toResponse() {
        return EraseResponse.newBuilder()
                .setEvents(events)
                .setStreams(streams)
                .setHasMore(hasMore)
                .addAllPartlyErasedStreams(partlyErased)
                .addAllExampleStreams(
                        distinct.stream()
                                .map(StreamKey::stream)
                                .sorted()
                                .limit(EXAMPLES_MAX)
                                .toList())
                .build();
    }
}
