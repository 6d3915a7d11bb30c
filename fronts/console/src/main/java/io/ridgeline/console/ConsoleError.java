package io.ridgeline.console;

import io.ridgeline.admin.OperationException;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// A failed request, with a code and a message that names the next step.
final class ConsoleError extends RuntimeException {
    private static final Logger LOG = Logger.getLogger(ConsoleError.class);

    private final ErrorCode code;

    /// Null unless the failure tells whether the request may have had an effect.
    private final @Nullable Outcome outcome;

    /// The only key under which the stream of the request exists; null for other failures.
    private final @Nullable String key;

    ConsoleError(ErrorCode code, String message) {
        this(code, null, message, null);
    }

    private ConsoleError(
            ErrorCode code, @Nullable Outcome outcome, String message, @Nullable String key) {
        this.key = key;
        super(message, null, false, false);
        this.code = code;
        this.outcome = outcome;
    }

    static ConsoleError of(Throwable failure) {
        return switch (failure) {
            case ConsoleError error -> error;
            case RidgelineException refusal ->
                    new ConsoleError(
                            refusal.code(),
                            refusal.outcome(),
                            explain(refusal),
                            "1".equals(refusal.details().get("keys"))
                                    ? refusal.details().get("partition_key")
                                    : null);
            case OperationException refusal ->
                    new ConsoleError(refusal.code(), String.valueOf(refusal.getMessage()));
            case IllegalArgumentException invalid ->
                    new ConsoleError(
                            ErrorCode.INVALID_REQUEST, String.valueOf(invalid.getMessage()));
            default -> {
                LOG.error("internal error in the console", failure);
                yield new ConsoleError(
                        ErrorCode.INTERNAL,
                        Outcome.UNKNOWN,
                        "internal error; see the log of this node",
                        null);
            }
        };
    }

    /// Replaces the words that mean nothing to a user of the page.
    private static String explain(RidgelineException refusal) {
        String message = refusal.getMessage();
        return message.contains("Connection refused")
                ? "a node that this request needs is down, and no other has taken over; see the overview"
                : message.replaceFirst("^start\\.order:? ", "the time ");
    }

    ErrorCode code() {
        return code;
    }

    void send(HttpServerResponse response) {
        if (!response.headWritten()) {
            response.setStatusCode(status())
                    .putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
        }
        if (!response.ended()) {
            JsonFields json =
                    new JsonFields()
                            .put("error", code.name())
                            .put("message", getMessage())
                            .put("key", key);
            response.end((outcome == null ? json : json.put("outcome", outcome.name())) + "\n");
        }
    }

    private int status() {
        return switch (code) {
            case INVALID_REQUEST, TOO_LARGE, SCHEMA_MISMATCH -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case COMMAND_REFUSED,
                    WOULD_LOSE_REDUNDANCY,
                    HISTORY_MISMATCH,
                    VERSION_CONFLICT,
                    EVENT_ID_CONFLICT,
                    STREAM_DELETED ->
                    409;
            case INTERNAL, DAMAGED -> 500;
            default -> 503;
        };
    }
}
