package io.ridgeline.server;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.repair.StorageRepair;
import io.ridgeline.runtime.repair.StorageRepair.Finding;
import io.ridgeline.runtime.repair.StorageRepair.Report;

/// The command `storage repair`.
final class RepairCommand {
    private RepairCommand() {}

    static int run(NodeArguments line, NodeConfiguration configuration, boolean json) {
        Report report =
                StorageRepair.run(
                        configuration,
                        line.dryRun(),
                        line.isCopy(),
                        partition -> line.allPartitions() || line.partitions().contains(partition));
        for (Finding finding : report.findings()) {
            System.out.println(json ? json(finding) : text(finding, line.dryRun()));
        }
        if (!json) {
            System.out.printf(
                    "%d partitions checked, %d with problems%s%n",
                    report.partitions(),
                    report.findings().stream().map(Finding::partition).distinct().count(),
                    line.dryRun() ? "; nothing was changed" : "");
        }
        return 0;
    }

    private static String json(Finding finding) {
        return new JsonFields()
                .put("partition", finding.partition().value())
                .put("action", finding.action().name())
                .put("eventsGivenUp", finding.eventsGivenUp())
                .put("history", finding.history())
                .put("reason", finding.reason())
                .toString();
    }

    private static String text(Finding finding, boolean dryRun) {
        String done =
                switch (finding.action()) {
                    case GAVE_UP ->
                            "%s %d events that cannot be read, and the end of the log if it is"
                                            .formatted(
                                                    dryRun ? "would give up" : "gave up",
                                                    finding.eventsGivenUp())
                                    + " lost; history "
                                    + finding.history();
                    case VOTE_RESTORED ->
                            dryRun
                                    ? "the replica on this node would vote again"
                                    : "the replica on this node votes again; history "
                                            + finding.history();
                    case LEFT_TO_OTHERS ->
                            "other nodes will repair the replica on this node once it runs";
                    case VOTE_REVOKED ->
                            "the replica on this node %s only after it has caught up"
                                    .formatted(dryRun ? "would vote" : "votes");
                    case FORKED ->
                            dryRun
                                    ? "positions beyond its end would be refused"
                                    : "positions beyond its end are refused; history "
                                            + finding.history();
                };
        return "partition " + finding.partition() + ": " + done + " (" + finding.reason() + ")";
    }
}
