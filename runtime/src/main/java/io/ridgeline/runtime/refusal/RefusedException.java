package io.ridgeline.runtime.refusal;

import io.ridgeline.api.v1.ErrorCode;
import java.util.Map;

/// Thrown to end the processing of a request with an error for its client.
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    /// @param refusal the error for the client
    public RefusedException(Refusal refusal) {
        // Without a stack trace: mistakes of clients are frequent, and the trace would not help
        // them.
        super(refusal.message(), null, false, false);
        this.refusal = refusal;
    }

    /// {@return the error for the client}
    public Refusal refusal() {
        return refusal;
    }

    /// {@return the exception for [Refusal#invalid]}
    public static RefusedException invalid(String field, String problem) {
        return new RefusedException(Refusal.invalid(field, problem));
    }

    /// {@return the exception for an error without metadata}
    public static RefusedException of(ErrorCode code, String message) {
        return of(code, message, Map.of());
    }

    /// {@return the exception for an error with metadata}
    public static RefusedException of(
            ErrorCode code, String message, Map<String, String> metadata) {
        return new RefusedException(Refusal.of(code, message, metadata));
    }
}
