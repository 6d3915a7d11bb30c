package io.ridgeline.runtime.read;

import io.ridgeline.runtime.call.StreamingCall.Step;

/// The work for one read request, in steps. It runs in a [ReadCall] of its own, or beside others in
/// a [ShortReadsCall].
interface Reading {
    /// Reads about a page. Called by one thread at a time. A short read returns [Step#WAIT] only
    /// before it has written anything.
    ///
    /// @throws io.ridgeline.runtime.refusal.RefusedException if the read fails
    Step step(ReadOutput output);

    /// {@return the opaque checkpoint after the events so far; empty if the read has none}
    default String checkpoint() {
        return "";
    }

    /// Frees the resources of a `ReadAll` call that has ended.
    default void release() {}
}
