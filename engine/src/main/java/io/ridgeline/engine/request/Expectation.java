package io.ridgeline.engine.request;

/// The state in which a writer expects a stream, unconfirmed events included.
public sealed interface Expectation {

    /// {@return whether a stream is in the expected state}
    ///
    /// @param lastVersion the last version of the stream; −1 if it has no events
    boolean holdsFor(long lastVersion);

    /// {@return whether a stream counts as one without events if all of them are trimmed}
    default boolean ignoresTrimmed() {
        return this instanceof Empty || this instanceof NotEmpty;
    }

    /// Any state.
    record Any() implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return true;
        }
    }

    /// The stream has no events.
    record NoStream() implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return lastVersion < 0;
        }
    }

    /// The stream has events.
    record StreamExists() implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return lastVersion >= 0;
        }
    }

    /// The stream has no events, or all of them are trimmed.
    record Empty() implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return lastVersion < 0;
        }
    }

    /// The stream has an event that is not trimmed.
    record NotEmpty() implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return lastVersion >= 0;
        }
    }

    /// The last event of the stream has this version, from 0.
    record ExactVersion(long version) implements Expectation {
        public ExactVersion {
            if (version < 0) {
                throw new IllegalArgumentException("version " + version + " is below 0");
            }
        }

        @Override
        public boolean holdsFor(long lastVersion) {
            return lastVersion == version;
        }
    }

    /// Requires that a version is not trimmed, and accepts any last version. A node omits this
    /// expectation when it forwards an append to an older release.
    record NotTrimmed(long version) implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return true;
        }
    }

    /// Requires that no more than a number of the stream's events are skipped, and accepts any last
    /// version. Older releases ignore this expectation.
    record SkippedAtMost(long count) implements Expectation {
        @Override
        public boolean holdsFor(long lastVersion) {
            return true;
        }
    }

    /// {@return the expectation that the next event gets a version}
    static Expectation nextVersion(long version) {
        return version == 0 ? new NoStream() : new ExactVersion(version - 1);
    }
}
