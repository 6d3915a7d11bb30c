package io.ridgeline.storage.file.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The new content of a segment that is not packed, piece by piece from its start.
public interface SegmentPieces {
    /// {@return whether there is another piece}
    boolean hasNext();

    /// {@return the next piece}
    ByteBuffer next() throws IOException;
}
