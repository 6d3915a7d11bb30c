package io.ridgeline.runtime.retention;

/// The versions of a stream that are within the limits of its metadata, at one moment.
///
/// @param first the lowest one; `next` if all are hidden
/// @param next the version that the next event gets
/// @param hidesEvents whether some events before `first` are not trimmed yet
public record ShownVersions(long first, long next, boolean hidesEvents) {}
