package io.ridgeline.client;

/// The state of an aggregate, built from the events of its stream, and the version of that stream.
///
/// @param <S> the type of the state
/// @param state the result of all events up to the version
/// @param version the version of the last event; -1 if the stream has never had one
public record Aggregate<S>(S state, long version) {}
