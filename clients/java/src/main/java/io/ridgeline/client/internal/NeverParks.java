package io.ridgeline.client.internal;

/// Marks the exception of a group's handler that only postpones its stream. The event is retried
/// after the backoff, even if the attempts are used up.
public interface NeverParks {}
