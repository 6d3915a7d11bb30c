package io.ridgeline.runtime.rank;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.spi.event.StreamKey;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Notices that ranks are in use although events were lost, which has changed them. Thread-safe.
///
/// Nothing records the time of a loss. So the first lookup after it stores its own time, as 8 bytes
/// of milliseconds since 1970, and nodes warn for a day from then.
final class RankChanges {
    private static final Duration WARNING_TIME = Duration.ofDays(1);

    private final NodeContext context;
    private volatile @Nullable FirstUse firstUse;

    private record FirstUse(StreamKey stream, long millis) {}

    RankChanges(NodeContext context) {
        this.context = context;
    }

    /// {@return whether a partition may lack events that were once acknowledged}
    static boolean hasLoss(PartitionView state) {
        Origin origin = state.origin();
        return state.historyOfLastLoss() > 0
                || (origin != null
                        && origin.ancestors().stream()
                                .anyMatch(
                                        each -> origin.endsEarly(each.cluster(), each.history())));
    }

    /// Notes a lookup after a loss. Blocks the first time.
    ///
    /// @param stream has another name after each loss
    void onLookup(StreamKey stream, ReadSnapshot snapshot) {
        FirstUse known = firstUse;
        if (known != null && known.stream.equals(stream)) {
            return;
        }
        List<InternalEvent> stored =
                snapshot.of(stream).read(0, 1).stream()
                        .filter(event -> event.data().size() == Long.BYTES)
                        .toList();
        long millis =
                stored.isEmpty()
                        ? context.wallClock().millis()
                        : stored.getFirst().data().asReadOnlyByteBuffer().getLong();
        firstUse = new FirstUse(stream, millis);
        if (stored.isEmpty()) {
            // The read must not fail for this. The warning only lasts longer after a restart.
            AppendResult _ =
                    RankMarkWriter.append(context, stream, 0, "$ranks-changed", List.of(millis))
                            .join();
        }
    }

    /// {@return whether the first lookup after the last loss was recent}
    boolean areRecent() {
        FirstUse known = firstUse;
        return known != null
                && context.wallClock().millis() - known.millis < WARNING_TIME.toMillis();
    }
}
