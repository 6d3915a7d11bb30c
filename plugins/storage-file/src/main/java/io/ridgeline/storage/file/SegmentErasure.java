package io.ridgeline.storage.file;

import java.io.IOException;

/// Destroys the erased content of one segment, in small steps. Not thread-safe.
sealed interface SegmentErasure extends AutoCloseable permits BatchErasure, BlockErasure {
    /// The result of a step.
    enum Status {
        WORKING,
        /// The segment must be rewritten, but is still being written.
        OPEN,
        DONE
    }

    /// {@return the number of the segment}
    long number();

    /// Does a piece of work.
    Status step() throws IOException;

    /// {@return whether the segment is settled, once the work is done}
    boolean isSettled();

    @Override
    void close();
}
