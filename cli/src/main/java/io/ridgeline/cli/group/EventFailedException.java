package io.ridgeline.cli.group;

/// A failed attempt that counts against an event.
final class EventFailedException extends Exception {
    private static final long serialVersionUID = 1;

    private final String code;
    private final String summary;

    /// @param code of the warning
    /// @param summary ends the warning, which begins with the attempt and the event
    /// @param reason stored by the group if it parks the event
    EventFailedException(String code, String summary, String reason) {
        super(reason, null, false, false);
        this.code = code;
        this.summary = summary;
    }

    String code() {
        return code;
    }

    String summary() {
        return summary;
    }

    /// The group stores this text, in which the name of the class would be noise.
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
