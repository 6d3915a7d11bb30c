package io.ridgeline.storage.file.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// An open file. Several threads may read it at once, but only one at a time may write.
public interface DiskFile extends AutoCloseable {

    /// {@return the length in bytes}
    long size() throws IOException;

    /// Reads until the buffer is full or the file ends, and moves the position of the buffer.
    ///
    /// @return the number of bytes read
    int read(ByteBuffer to, long offset) throws IOException;

    /// Writes the remaining bytes of a buffer. After a failure, any of them may have been written.
    ///
    /// @throws Disk.FullException if there is not enough space
    void write(ByteBuffer from, long offset) throws IOException;

    /// Writes like [#write], to a range that many small writes will overwrite.
    default void fill(ByteBuffer from, long offset) throws IOException {
        write(from, offset);
    }

    /// Makes the content and the length of the file survive a power cut.
    void sync() throws IOException;

    /// Removes everything after a length.
    void truncate(long size) throws IOException;

    /// Maps the whole file into memory for reading.
    ///
    /// @param arena ends the mapping when it is closed
    MemorySegment map(Arena arena) throws IOException;

    /// {@return whether a mapping reflects later writes to the file} Otherwise it is a snapshot.
    default boolean isMappingLive() {
        return false;
    }

    @Override
    void close();
}
