package io.ridgeline.admin;

import io.ridgeline.client.ErrorCode;

/// An operation that cannot run or did not finish, with a message that names the next step.
public final class OperationException extends RuntimeException {
    private final ErrorCode code;

    /// Creates an error of any kind.
    public OperationException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    /// {@return the error for an operation that has changed nothing}
    static OperationException refused(String message) {
        return new OperationException(ErrorCode.COMMAND_REFUSED, message);
    }

    /// {@return the kind of error}
    public ErrorCode code() {
        return code;
    }
}
