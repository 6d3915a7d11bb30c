package io.ridgeline.engine;

/// An impossible state, caused by a bug, or by a broken peer or disk. It stops the partition,
/// because wrong answers are worse than none.
public final class ProtocolViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isDivergence;

    /// @param message names the found and the expected value
    public ProtocolViolation(String message) {
        this(message, false);
    }

    private ProtocolViolation(String message, boolean isDivergence) {
        super(message);
        this.isDivergence = isDivergence;
    }

    /// {@return the same violation, as one that [#isDivergence]}
    public ProtocolViolation asDivergence() {
        return new ProtocolViolation(String.valueOf(getMessage()), true);
    }

    /// {@return whether the coordinator lacks entries that are confirmed here} Its quorum has then
    /// counted a replica that had forgotten them, such as an old copy of a volume (H20).
    public boolean isDivergence() {
        return isDivergence;
    }
}
