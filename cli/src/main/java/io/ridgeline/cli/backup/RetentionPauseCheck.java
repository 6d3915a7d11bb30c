package io.ridgeline.cli.backup;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.NodeStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.List;

/// Checks that the target of a restore pauses retention, and warns otherwise.
record RetentionPauseCheck(RidgelineClient client, Terminal terminal) {
    /// The first protocol version whose nodes pause.
    private static final int PROTOCOL_MIN = 7;

    /// {@return whether all nodes can pause} Any of them may come to enforce the rules.
    boolean isSupported() {
        List<String> older =
                client.status().members().stream()
                        .filter(member ->
                                member.protocol()
                                        .filter(range -> range.max() >= PROTOCOL_MIN)
                                        .isEmpty())
                        .map(NodeStatus.Member::node)
                        .toList();
        if (!older.isEmpty()) {
            warn(
                    "the nodes %s run an older or unknown release, and may not pause retention"
                            .formatted(older));
        }
        return older.isEmpty();
    }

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
