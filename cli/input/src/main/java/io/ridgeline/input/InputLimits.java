package io.ridgeline.input;

/// The limits of a parser, which bound its memory.
///
/// @param bufferBytes the initial size of its buffers, at least 4
/// @param eventCharsMax the maximum length of the JSON of one event
/// @param itemsMax the maximum number of tags or attributes of one event
public record InputLimits(int bufferBytes, int eventCharsMax, int itemsMax) {
    /// Allows the longest event within the server's limits, with all characters escaped.
    static final InputLimits FILE = new InputLimits(64 << 10, 128 << 20, Integer.MAX_VALUE);
}
