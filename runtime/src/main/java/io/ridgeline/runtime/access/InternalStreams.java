package io.ridgeline.runtime.access;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.timer.ProgressRecords;
import java.util.Set;

/// The streams that nodes keep for themselves in the partitions of clients. Clients can neither
/// append to them nor see their events.
public final class InternalStreams {
    /// The stream of the schema registry, and its partition key.
    public static final String SCHEMAS = "$schemas";

    /// The stream of the consumer groups, and its partition key.
    public static final String GROUPS = "$groups";

    /// The stream with the errors of parked streams, under the key of the groups.
    public static final String PARKED_ERRORS = ReservedNames.PARKED_ERRORS;

    /// The stream of the rules of retention, and its partition key.
    public static final String RETENTION = "$retention";

    /// The stream with the progress of retention, under the key of the rules.
    public static final String RETENTION_PROGRESS = "$retention/progress";

    /// The stream with the ids of erasures, and its partition key.
    public static final String ERASURE_REQUESTS = ReservedNames.ERASURE_REQUESTS;

    /// The stream that records when operators have resumed timers, and its partition key.
    public static final String TIMERS = "$timers";

    /// The partition key of the streams with marks of ranks.
    public static final String RANKS = "$ranks";

    /// The beginning of the names of these streams.
    public static final String RANKS_PREFIX = "$ranks/";

    private static final Set<String> NAMES =
            Set.of(
                    SCHEMAS,
                    GROUPS,
                    PARKED_ERRORS,
                    RETENTION,
                    RETENTION_PROGRESS,
                    ERASURE_REQUESTS,
                    TIMERS,
                    ProgressRecords.STREAM,
                    RANKS);

    private InternalStreams() {}

    /// {@return whether a stream is one of these}
    public static boolean contains(String stream) {
        return SystemNames.isReserved(stream)
                && (NAMES.contains(stream)
                        || stream.startsWith(RANKS_PREFIX)
                        || TimerStreams.contains(stream));
    }

    /// {@return whether lists of streams and exports leave a stream out}
    public static boolean isUnlisted(String stream) {
        return contains(stream)
                || NoticeStreams.contains(stream)
                || SnapshotStreams.contains(stream);
    }
}
