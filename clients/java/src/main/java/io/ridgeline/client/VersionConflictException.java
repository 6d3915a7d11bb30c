package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// A stream does not have the expected version, usually because another writer was faster.
public final class VersionConflictException extends RidgelineException {
    VersionConflictException(Failure failure) {
        super(failure);
    }

    /// {@return the stream whose condition did not hold}
    public String stream() {
        return details().getOrDefault("stream", "");
    }

    /// {@return the condition that did not hold, as text: a version, or a word such as `none` or
    /// `exists`}
    public String expected() {
        return details().getOrDefault("expected", "");
    }

    /// {@return the current version of the stream; -1 without events}
    public long currentVersion() {
        return failure().number("current_version", -1);
    }
}
