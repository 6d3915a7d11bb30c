package io.ridgeline.simulation.checker;

/// A broken promise of the protocol.
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String promise;

    /// @param promise the name of the promise, such as "chosen entries survive"
    /// @param message what was found, and what was expected
    public Violation(String promise, String message) {
        super(promise + ": " + message);
        this.promise = promise;
    }

    /// {@return the name of the promise}
    public String promise() {
        return promise;
    }
}
