package io.ridgeline.cli.output;

import io.ridgeline.client.RidgelineException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// An error that the user can fix, with a code, a message for people, and details for programs.
public final class UserError extends RuntimeException {
    private final String code;
    private final String message;
    private final transient Map<String, Object> details;

    /// An error with details.
    public UserError(String code, String message, Map<String, Object> details) {
        super(message);
        this.code = code;
        this.message = message;
        this.details = Collections.unmodifiableMap(new TreeMap<>(details));
    }

    /// {@return the error for a failed call}
    public static UserError of(RidgelineException failed) {
        return of(failed, failed.getMessage(), Map.of());
    }

    /// {@return the error for a failed call, with another message and further details}
    public static UserError of(
            RidgelineException failed, String message, Map<String, Object> more) {
        Map<String, Object> details = new TreeMap<>(failed.details());
        details.put("outcome", failed.outcome().name());
        details.putAll(more);
        return new UserError(failed.code().name(), message, details);
    }

    @Override
    public String getMessage() {
        return message;
    }

    public String code() {
        return code;
    }

    public Map<String, Object> details() {
        return details;
    }
}
