package io.ridgeline.client.process;

/// The failure of a decision. Its message has no content of events, so the cluster may store it.
final class DecisionException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    DecisionException(String message) {
        super(message);
    }
}
