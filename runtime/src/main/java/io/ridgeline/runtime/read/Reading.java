package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;

/// The work for one read or subscription, in steps. It runs in a [ReadTask] of its own, or beside
/// others in a [ShortReadsCall].
///
/// @param <N> its messages besides events
public interface Reading<N extends MessageLite> {
    /// The outcome of a step.
    enum Step {
        /// There is more work.
        MORE,
        /// There is no work until the reading is woken.
        WAIT,
        /// The reading is complete.
        DONE
    }

    /// Reads about a page. Called by one thread at a time. A short read returns [Step#WAIT] only
    /// before it has delivered anything.
    ///
    /// @throws io.ridgeline.runtime.refusal.RefusedException if the read fails
    Step step(ReadOutput<? super N> output);

    /// {@return the opaque checkpoint after the events so far; empty if the read has none}
    default String checkpoint() {
        return "";
    }

    /// Frees its resources, once it has ended for any reason.
    default void release() {}
}
