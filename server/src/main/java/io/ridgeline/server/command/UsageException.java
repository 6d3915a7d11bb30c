package io.ridgeline.server.command;

/// Thrown for arguments that are not valid.
public final class UsageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /// @param message the invalid argument and the expected one
    public UsageException(String message) {
        super(message);
    }

    /// @param message the invalid argument and the expected one
    public UsageException(String message, Throwable cause) {
        super(message, cause);
    }
}
