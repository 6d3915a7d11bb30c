package io.ridgeline.client;

/// The versions of a stream that can be read.
///
/// @param firstVersion the lowest version that has not been trimmed; above `lastVersion` if no
///   event is left
/// @param lastVersion the version of the last event, even if that was trimmed; -1 if the stream has
///   never had an event
public record StreamRange(long firstVersion, long lastVersion) {
    /// {@return the number of events that can be read}
    public long count() {
        return lastVersion + 1 - firstVersion;
    }
}
