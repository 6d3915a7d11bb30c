package io.ridgeline.spi.schema;

/// Thrown if a definition is not a valid schema. The message is shown to the user.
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
