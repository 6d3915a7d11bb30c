package io.ridgeline.server;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.server.StorageSyntax;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.repair.StorageRepair;
import io.ridgeline.runtime.repair.StorageRepair.Finding;
import io.ridgeline.runtime.repair.StorageRepair.Report;
import io.ridgeline.server.command.UsageException;
import java.io.Console;
import java.util.List;

/// The command `storage repair`.
final class RepairCommand {
    private RepairCommand() {}

    static int run(StorageSyntax.Repair line) {
        RepairedPartitions partitions = RepairedPartitions.of(line.partitions);
        NodeConfiguration configuration = ConfigLoader.load(line.config);
        boolean json = line.common.json;
        if (!line.dryRun
                && !line.yes
                && !isConfirmed(
                        StorageRepair.run(configuration, true, line.isCopy, partitions::contains),
                        json)) {
            System.err.println("nothing was changed");
            return 1;
        }
        Report report =
                StorageRepair.run(configuration, line.dryRun, line.isCopy, partitions::contains);
        for (Finding finding : report.findings()) {
            System.out.println(json ? json(finding) : text(finding, line.dryRun));
        }
        if (!json) {
            System.out.printf(
                    "%d partitions checked, %d with problems%s%n",
                    report.partitions(),
                    report.findings().stream().map(Finding::partition).distinct().count(),
                    line.dryRun ? "; nothing was changed" : "");
        }
        return 0;
    }

    /// Asks if a plan can lose events. Scripts cannot be asked, and need `--yes`.
    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console without a terminal.
    static boolean isConfirmed(Report plan, boolean json) {
        List<Finding> losses =
                plan.findings().stream().filter(RepairCommand::canLoseEvents).toList();
        if (losses.isEmpty()) {
            return true;
        }
        Console console = System.console();
        if (json || console == null || !console.isTerminal()) {
            throw new UsageException(
                    "this repair can lose events for good; check it with --dry-run, and then add --yes");
        }
        losses.forEach(finding -> System.err.println(text(finding, true)));
        String answer = console.readLine("Really repair this data, which cannot be undone? [y/N] ");
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    private static boolean canLoseEvents(Finding finding) {
        return switch (finding.action()) {
            case GAVE_UP, VOTE_RESTORED -> true;
            case LEFT_TO_OTHERS, VOTE_REVOKED, FORKED -> false;
        };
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
