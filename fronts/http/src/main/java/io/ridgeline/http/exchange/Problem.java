package io.ridgeline.http.exchange;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import org.jboss.logging.Logger;

/// A failed request, in the form of RFC 9457 with the error code of the gRPC API.
public final class Problem extends RuntimeException {
    private static final Logger LOG = Logger.getLogger(Problem.class);

    private final int status;
    private final transient Refusal refusal;

    /// Creates a problem with a more specific status than that of its code.
    public Problem(int status, Refusal refusal) {
        super(refusal.message(), null, false, false);
        this.status = status;
        this.refusal = refusal;
    }

    /// Creates a problem with the status of its code.
    public Problem(Refusal refusal) {
        this(statusOf(refusal.code()), refusal);
    }

    /// {@return the problem of a request that can never succeed}
    ///
    /// @param field the parameter, header or field that is wrong
    public static Problem invalid(String field, String cause) {
        return new Problem(Refusal.invalid(field, cause));
    }

    /// {@return the problem for any failure} Logs those that are bugs.
    public static Problem of(Throwable failure) {
        return switch (failure) {
            case Problem problem -> problem;
            case RefusedException refused -> new Problem(refused.refusal());
            default -> {
                LOG.error("internal error in the HTTP API", failure);
                yield new Problem(
                        Refusal.of(ErrorCode.INTERNAL, "internal error; see the log of this node"));
            }
        };
    }

    /// 503 means that nothing happened, and 504 that a write may have.
    private static int statusOf(ErrorCode code) {
        return switch (code) {
            case INVALID_REQUEST -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND, UNKNOWN_METHOD -> 404;
            case VERSION_CONFLICT,
                    QUERY_CONFLICT,
                    EVENT_ID_CONFLICT,
                    CONDITION_TOO_WIDE,
                    POSITION_INVALID,
                    HISTORY_MISMATCH,
                    UPGRADE_REQUIRED,
                    WRONG_CLUSTER,
                    COMMAND_REFUSED,
                    GROUP_BLOCKED,
                    SCHEMA_INCOMPATIBLE,
                    WOULD_LOSE_REDUNDANCY,
                    ASSIGNMENT_LOST ->
                    409;
            case STREAM_DELETED -> 410;
            case TOO_LARGE -> 413;
            case SCHEMA_MISMATCH -> 422;
            case OVERLOADED -> 429;
            case INTERNAL, DAMAGED, ERROR_CODE_UNSPECIFIED, UNRECOGNIZED -> 500;
            case NOT_COORDINATOR,
                    NOT_REPLICA,
                    NOT_READY,
                    LOCKED,
                    QUORUM_UNAVAILABLE,
                    CIRCUIT_OPEN ->
                    503;
            case TIMEOUT, INDETERMINATE -> 504;
            case STORAGE_FULL -> 507;
        };
    }

    /// {@return the error of the gRPC API}
    public Refusal refusal() {
        return refusal;
    }

    int status() {
        return status;
    }

    /// {@return whether the same request may succeed later} HTTP also has `Retry-After` for a full
    /// disk.
    boolean isTemporary() {
        return ErrorKinds.isTemporary(refusal.code().name())
                || refusal.code() == ErrorCode.STORAGE_FULL;
    }

    long retryAfterSeconds() {
        long millis = Long.parseLong(refusal.metadata().getOrDefault("retry_after_millis", "1"));
        return Math.max(1, Math.ceilDiv(millis, 1_000));
    }

    /// {@return the JSON, on one line} Without a `type`, the title must be that of the status.
    String json() {
        return new JsonFields()
                .put("status", status)
                .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                .put("code", refusal.code().name())
                .put("detail", refusal.message())
                .put("details", refusal.metadata())
                .toString();
    }
}
