package io.ridgeline.client;

/// A condition on a stream that must hold when a transaction takes effect.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public sealed interface Expect {
    /// {@return no condition}
    static Expect any() {
        return Any.INSTANCE;
    }

    /// {@return the condition that the stream has no events}
    static Expect noStream() {
        return NoStream.INSTANCE;
    }

    /// {@return the condition that the stream has at least one event}
    static Expect streamExists() {
        return StreamExists.INSTANCE;
    }

    /// {@return the condition that a read of the stream returns no events} Unlike with [#noStream],
    /// it may have trimmed ones.
    static Expect empty() {
        return Empty.INSTANCE;
    }

    /// {@return the condition that the stream has an event that is not trimmed}
    static Expect notEmpty() {
        return NotEmpty.INSTANCE;
    }

    /// {@return the condition that the last event of the stream has this version}
    ///
    /// @param lastVersion from 0; -1 means the same as [#noStream]
    static Expect version(long lastVersion) {
        return lastVersion == -1 ? NoStream.INSTANCE : new Version(lastVersion);
    }

    /// No condition.
    ///
    /// This type will not grow.
    enum Any implements Expect {
        /// The only value.
        INSTANCE
    }

    /// The stream has no events.
    ///
    /// This type will not grow.
    enum NoStream implements Expect {
        /// The only value.
        INSTANCE
    }

    /// The stream has at least one event.
    ///
    /// This type will not grow.
    enum StreamExists implements Expect {
        /// The only value.
        INSTANCE
    }

    /// The stream has no events, or all of them are trimmed.
    ///
    /// This type will not grow.
    enum Empty implements Expect {
        /// The only value.
        INSTANCE
    }

    /// The stream has an event that is not trimmed.
    ///
    /// This type will not grow.
    enum NotEmpty implements Expect {
        /// The only value.
        INSTANCE
    }

    /// The last event of the stream has exactly this version.
    ///
    /// @param lastVersion from 0
    record Version(long lastVersion) implements Expect {
        /// Checks the version.
        public Version {
            if (lastVersion < 0) {
                throw new IllegalArgumentException("version " + lastVersion + " is below 0");
            }
        }
    }
}
