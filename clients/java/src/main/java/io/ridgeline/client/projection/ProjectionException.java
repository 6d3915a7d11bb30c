package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import org.jspecify.annotations.Nullable;

/// An operation on a projection has failed. The message names the projection, its version, and the
/// next step.
public final class ProjectionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    ProjectionException(ErrorCode code, String message) {
        this(code, message, null);
    }

    ProjectionException(ErrorCode code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    static ProjectionException interrupted() {
        Thread.currentThread().interrupt();
        return new ProjectionException(ErrorCode.CANCELLED, "interrupted while waiting");
    }

    /// Returns the reason for the failure. Besides the error codes of the projection's consumer
    /// group, these occur:
    ///
    /// | code | meaning |
    /// | --- | --- |
    /// | `HISTORY_MISMATCH` | the projection's tables contain events that the cluster has lost |
    /// | `COMMAND_REFUSED` | a rebuild would lack trimmed events, the group belongs to another database, or a version cannot be retired |
    /// | `GROUP_BLOCKED` | the group is stopped, paused or not running, or the stream is parked |
    /// | `TIMEOUT` | the wait has timed out |
    /// | `UNAVAILABLE` | the projection's database is down |
    /// | `INVALID_REQUEST` | the database has refused a statement |
    ///
    /// @return the code
    public ErrorCode code() {
        return code;
    }
}
