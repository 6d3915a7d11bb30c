package io.ridgeline.storage.file.index;

import java.io.IOException;

/// Replaces a sorted run by one that has no traces of erased content, in small steps.
sealed interface RunRewrite extends AutoCloseable permits RunFilter, RunRebuilder {
    /// Does a piece of work.
    ///
    /// @return false once the index has no such traces in the place of the run
    boolean step() throws IOException;

    /// Deletes the files of unfinished work.
    @Override
    void close();
}
