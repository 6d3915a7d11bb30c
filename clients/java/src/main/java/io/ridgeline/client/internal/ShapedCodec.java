package io.ridgeline.client.internal;

import io.ridgeline.client.SnapshotCodec;

/// A codec that knows the declared components of its state.
///
/// @param <S> the type of the state
public interface ShapedCodec<S> extends SnapshotCodec<S> {
    /// {@return a short text that changes with these components}
    String shape();
}
