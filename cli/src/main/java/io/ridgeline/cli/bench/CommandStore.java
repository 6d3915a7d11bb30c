package io.ridgeline.cli.bench;

import java.io.IOException;

/// A store on which [CommandsBench] runs the commands of an application.
interface CommandStore {
    /// Loads a stream, and appends one event at the version that was read.
    ///
    /// @param caller the number of the calling thread, from 0
    /// @return the number of events that were read
    long run(int caller, String stream) throws IOException;
}
