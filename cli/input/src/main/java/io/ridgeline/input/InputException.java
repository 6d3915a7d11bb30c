package io.ridgeline.input;

/// An invalid line.
public final class InputException extends RuntimeException {
    private final long line;
    private final boolean isFatal;
    private boolean isTooLarge;

    /// An error after which the source can go on with its next event.
    public InputException(long line, String message) {
        this(line, message, false);
    }

    private InputException(long line, String message, boolean isFatal) {
        super(message);
        this.line = line;
        this.isFatal = isFatal;
    }

    /// {@return an error after which the next event cannot be found}
    public static InputException fatal(long line, String message) {
        return new InputException(line, message, true);
    }

    /// {@return the error for an event that exceeds the [InputLimits]}
    static InputException tooLarge(long line, String message) {
        InputException error = fatal(line, message);
        error.isTooLarge = true;
        return error;
    }

    /// {@return whether an event exceeds the [InputLimits]}
    public boolean isTooLarge() {
        return isTooLarge;
    }

    /// {@return the line, or the place in another kind of source}
    public long line() {
        return line;
    }

    /// {@return whether the source cannot go on}
    public boolean isFatal() {
        return isFatal;
    }
}
