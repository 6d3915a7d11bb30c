package io.ridgeline.cli.backup;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;

/// Checks that the target of a restore pauses retention, and warns otherwise.
record RetentionPauseCheck(RidgelineClient client, Terminal terminal) {

    /// {@return whether the cluster reports a pause} A doubt about the clock alone is none.
    boolean isConfirmed() {
        try {
            if (client.retention().doubts().stream()
                    .anyMatch(doubt -> doubt.startsWith("retention is paused"))) {
                return true;
            }
            warn("retention is not paused");
        } catch (RidgelineException e) {
            warn("cannot check that retention is paused (" + e.getMessage() + ")");
        }
        return false;
    }

    private void warn(String problem) {
        terminal.warn(
                "RETENTION_NOT_PAUSED",
                problem
                        + "; the restored rules can delete restored events, so check 'ridgeline retention list'");
    }
}
