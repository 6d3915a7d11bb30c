package io.ridgeline.client.projection;

/// A row is not as a session has left it.
final class DisplacedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    DisplacedException() {
        super("another instance has taken over its streams, or the database was restored");
    }
}
