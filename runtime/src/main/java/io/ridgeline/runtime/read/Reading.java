package io.ridgeline.runtime.read;

import io.ridgeline.runtime.call.StreamingCall.Step;

/// The work for one read request, in steps. It runs in a [ReadCall] of its own, or beside others in
/// a [ShortReadsCall].
interface Reading {
    /// Reads about a page. Called by one thread at a time. It returns [Step#WAIT] only before it
    /// has written anything.
    ///
    /// @throws io.ridgeline.runtime.refusal.RefusedException if the read fails
    Step step(ReadOutput output);
}
