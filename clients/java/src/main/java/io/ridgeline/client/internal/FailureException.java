package io.ridgeline.client.internal;

/// A failed call, inside the client. Users get a `RidgelineException` instead.
public final class FailureException extends RuntimeException {
    private final Failure failure;

    public FailureException(Failure failure) {
        super(failure.message());
        this.failure = failure;
    }

    /// {@return the reason}
    public Failure failure() {
        return failure;
    }
}
