package io.ridgeline.client;

/// A condition on a stream that must hold when a transaction takes effect.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public sealed interface Expect {
    /// {@return the condition that always holds, whatever the version of the stream}
    static Expect any() {
        return Any.INSTANCE;
    }

    /// {@return the condition that the stream has never had an event} Trimmed events count; use
    /// [#empty] to ignore them.
    static Expect noStream() {
        return NoStream.INSTANCE;
    }

    /// {@return the condition that the stream has had at least one event} Trimmed events count; use
    /// [#notEmpty] to ignore them.
    static Expect streamExists() {
        return StreamExists.INSTANCE;
    }

    /// {@return the condition that a read of the stream returns no events} Unlike [#noStream], it
    /// also holds if all events of the stream are trimmed.
    static Expect empty() {
        return Empty.INSTANCE;
    }

    /// {@return the condition that the stream has an event that is not trimmed}
    static Expect notEmpty() {
        return NotEmpty.INSTANCE;
    }

    /// {@return the condition that the last event of the stream has the given version}
    ///
    /// @param lastVersion from 0; -1 means the same as [#noStream]
    static Expect version(long lastVersion) {
        return lastVersion == -1 ? NoStream.INSTANCE : new Version(lastVersion);
    }

    /// The condition that always holds, whatever the version of the stream.
    ///
    /// This type will not grow.
    enum Any implements Expect {
        /// The condition that [Expect#any] returns.
        INSTANCE
    }

    /// The condition that the stream has never had an event, not even a trimmed one.
    ///
    /// This type will not grow.
    enum NoStream implements Expect {
        /// The condition that [Expect#noStream] returns.
        INSTANCE
    }

    /// The condition that the stream has had at least one event, even if it is trimmed.
    ///
    /// This type will not grow.
    enum StreamExists implements Expect {
        /// The condition that [Expect#streamExists] returns.
        INSTANCE
    }

    /// The condition that the stream has no events, or all of them are trimmed.
    ///
    /// This type will not grow.
    enum Empty implements Expect {
        /// The condition that [Expect#empty] returns.
        INSTANCE
    }

    /// The condition that the stream has an event that is not trimmed.
    ///
    /// This type will not grow.
    enum NotEmpty implements Expect {
        /// The condition that [Expect#notEmpty] returns.
        INSTANCE
    }

    /// The condition that the last event of the stream has exactly the given version.
    ///
    /// @param lastVersion from 0
    record Version(long lastVersion) implements Expect {
        /// Creates the condition.
        ///
        /// @throws IllegalArgumentException if the version is negative
        public Version {
            if (lastVersion < 0) {
                throw new IllegalArgumentException("version " + lastVersion + " is below 0");
            }
        }
    }
}
