package io.ridgeline.client;

/// Converts the state of an aggregate for its [snapshots][Aggregates.Builder#snapshots]. Must be
/// thread-safe.
///
/// @param <S> the type of the state
public interface SnapshotCodec<S> {
    /// {@return the state as bytes} They must fit into an event.
    byte[] encode(S state);

    /// {@return the state decoded from the bytes of a snapshot} It must equal the state that was
    /// passed to [#encode].
    S decode(byte[] bytes);
}
