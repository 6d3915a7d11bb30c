package io.ridgeline.client.internal;

/// The outcome of a read on the shared call.
sealed interface ShortReadAnswer {
    /// The read needs a call of its own: the node is older, or the shared call is full.
    ShortReadAnswer NOT_SHARED = new NotShared();

    /// The node has answered.
    ///
    /// @param bytes the encoded response of the method that takes the request
    /// @param isComplete false if the rest needs a call of its own
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Response(byte[] bytes, boolean isComplete) implements ShortReadAnswer {}

    /// The node has refused the read, or the connection was lost.
    record Failed(Failure failure) implements ShortReadAnswer {}

    /// The type of [#NOT_SHARED].
    record NotShared() implements ShortReadAnswer {}
}
