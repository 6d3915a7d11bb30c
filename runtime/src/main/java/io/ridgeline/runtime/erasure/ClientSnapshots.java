package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Selects the [snapshots of clients][SnapshotStreams] that can have erased content. Its methods
/// and selectors block.
///
/// A snapshot is appended only if its writer knows all notices of the stream, so one that follows
/// the last notice is clean.
///
/// @param logs those that can have the notices
record ClientSnapshots(List<LogView> logs) {
    /// {@return the snapshots of some streams from before their last erasure}
    ///
    /// @param beingErased those of the streams whose next erasure is about to be appended, which
    ///   makes all their snapshots outdated
    Selector outdated(Set<StreamKey> streams, Set<StreamKey> beingErased) {
        Map<StreamKey, Long> cleanFrom = new HashMap<>();
        beingErased.forEach(stream -> cleanFrom.put(stream, Long.MAX_VALUE));
        Selector all =
                Selector.inStreams(
                        streams.stream().map(SnapshotStreams::of).collect(Collectors.toSet()),
                        _ -> true);
        return new Selector(
                all.keys(),
                (transaction, event) -> {
                    StreamKey subject =
                            new StreamKey(
                                    transaction.partitionKey(),
                                    SnapshotStreams.subjectOf(event.stream()));
                    return transaction.commitTime()
                            < cleanFrom.computeIfAbsent(subject, this::timeOfLastNotice);
                },
                all.scan());
    }

    /// {@return its commit time; 0 if the stream has no notice}
    private long timeOfLastNotice(StreamKey stream) {
        StreamKey notices = new StreamKey(stream.partitionKey(), NoticeStreams.of(stream.stream()));
        return logs.stream()
                .filter(log -> log.hasKey(stream.partitionKey()))
                .flatMap(log -> log.confirmed().last(notices).stream())
                .mapToLong(entry -> entry.transaction().commitTime())
                .max()
                .orElse(0);
    }
}
