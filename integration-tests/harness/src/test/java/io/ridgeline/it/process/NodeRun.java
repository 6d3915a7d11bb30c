package io.ridgeline.it.process;

import com.fasterxml.jackson.databind.JsonNode;

/// One run of a node, from its launch to its end.
sealed interface NodeRun permits ProcessRun, EmbeddedRun {
    /// Waits until the node is ready. Ends it and fails if it does not get there.
    ///
    /// @return its name and ports, as `ridgeline start --json` prints them
    JsonNode awaitReady();

    /// {@return the log so far}
    String log();

    /// {@return whether it has neither ended nor been killed}
    boolean isRunning();

    /// Ends it at once, without a handover, and waits for that. Idempotent.
    void kill();

    /// Stops it in order, and waits for that.
    Outcome terminate();

    /// {@return its process} Fails if it runs in this JVM.
    Command.Running process();
}
