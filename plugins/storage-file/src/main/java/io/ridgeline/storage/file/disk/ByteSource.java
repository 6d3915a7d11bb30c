package io.ridgeline.storage.file.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of a file, from the file itself or from a mapping.
@FunctionalInterface
public interface ByteSource {
    /// See [DiskFile#read].
    int read(ByteBuffer to, long offset) throws IOException;
}
