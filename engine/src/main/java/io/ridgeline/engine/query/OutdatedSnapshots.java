package io.ridgeline.engine.query;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the [snapshots of clients][SnapshotStreams] that may contain a skipped event (S3).
///
/// The order in the log does not tell: a state that was built before a skip can be stored after it.
/// So the metadata of a snapshot says how many skipped events of the stream its writer knew.
final class OutdatedSnapshots {
    private static final Pattern KNOWN_SKIPS =
            Pattern.compile("\"skippedEvents\"\\s*+:\\s*+\"?([0-9]{1,9})");

    private OutdatedSnapshots() {}

    /// {@return whether the stream of a snapshot has more skipped events than its writer knew}
    ///
    /// @param skipped those of the snapshot's partition and of its ancestors
    static boolean contains(String partitionKey, Events snapshot, List<SkippedEvents> skipped) {
        StreamKey subject =
                new StreamKey(partitionKey, SnapshotStreams.subjectOf(snapshot.stream()));
        long count = skipped.stream().mapToLong(each -> each.countIn(subject)).sum();
        return count > 0 && count > knownSkips(snapshot);
    }

    private static int knownSkips(Events snapshot) {
        Matcher member =
                KNOWN_SKIPS.matcher(
                        StandardCharsets.ISO_8859_1.decode(snapshot.metadata().duplicate()));
        return member.find() ? Integer.parseInt(member.group(1)) : 0;
    }
}
