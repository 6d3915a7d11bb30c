package io.ridgeline.engine.forward;

import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;

/// Executes requests of other nodes on this one.
public interface RequestExecutor {

    /// Appends events.
    void execute(ExecuteTransaction request);

    /// Answers up to which position a read may be served.
    void execute(ReadIndexRequest request);
}
