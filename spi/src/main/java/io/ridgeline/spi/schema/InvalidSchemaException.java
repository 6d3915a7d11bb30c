package io.ridgeline.spi.schema;

/// A definition is not a valid schema. The user who registers it sees the message.
public final class InvalidSchemaException extends RuntimeException {
    /// Creates the exception.
    ///
    /// @param message the problem and its place in the definition
    public InvalidSchemaException(String message) {
        super(message);
    }

    /// Creates the exception for an error of a library.
    ///
    /// @param message the problem and its place in the definition
    /// @param cause the error
    public InvalidSchemaException(String message, Throwable cause) {
        super(message, cause);
    }
}
