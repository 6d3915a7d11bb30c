package io.ridgeline.api.forms;

/// The names of the system that clients need to know. The engine defines them, and needs a newer
/// Java than the client; `ReservedNamesTest` checks that they agree.
public final class ReservedNames {
    /// Begins every reserved stream, type and key.
    public static final String PREFIX = "$";

    /// Precedes the name of a stream in the name of its metadata stream.
    public static final String METADATA_PREFIX = "$$";

    /// Precedes the name of a stream in the name of the stream with its notices of erasures.
    public static final String NOTICE_PREFIX = "$erased/";

    /// Precedes the name of a stream in the name of the stream with its snapshots.
    public static final String SNAPSHOT_PREFIX = "$snapshot/";

    /// Begins the name of the hidden stream of a timer, which goes on with `STREAM/NAME`.
    public static final String TIMER_PREFIX = "$timer/";

    /// The stream with the errors of the parked events of all groups.
    public static final String PARKED_ERRORS = "$groups/errors";

    /// The stream with the requests for erasures, and its partition key.
    public static final String ERASURE_REQUESTS = "$erasure-requests";

    /// The type of snapshots.
    public static final String SNAPSHOT_TYPE = "$snapshot";

    /// The type of the events of a metadata stream.
    public static final String METADATA_TYPE = "$metadata";

    /// The type of the notices of erasures.
    public static final String NOTICE_TYPE = "$erasure";

    /// The type of the placeholders for skipped and erased events.
    public static final String SKIPPED_TYPE = "$skipped";

    /// The type of the placeholders for events that a recovery has given up.
    public static final String GIVEN_UP_TYPE = "$given-up";

    /// The type of the placeholders for trimmed events, which members of groups can ask for.
    public static final String TRIMMED_TYPE = "$trimmed";

    /// The type of the trimmed events with which an import keeps the versions of a stream.
    public static final String TRIMMED_BEFORE_IMPORT_TYPE = "TrimmedBeforeImport";

    /// The type with which exports mark a pending timer.
    public static final String TIMER_TYPE = "$timer";

    /// The label in which the group of a projection has the name of that.
    public static final String PROJECTION_LABEL = "projection";

    /// The type of the event that ends each decision of a process.
    public static final String PROCESS_DECIDED_TYPE = "ProcessInputDecided";

    /// The key of the tag in which the event of a process's timer has the name of that process.
    public static final String PROCESS_TIMER_TAG = "process-timer";

    private ReservedNames() {}
}
