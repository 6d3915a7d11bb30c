package io.ridgeline.cli.events;

import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.LockedKey;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.cli.server.CommonOptions;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "transaction",
        description = "Inspect transactions over several partition keys.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {TransactionCommand.ListOpen.class, TransactionCommand.Check.class})
public final class TransactionCommand {
    @Mixin CommonOptions common = new CommonOptions();

    @Command(
            name = "list",
            description = "Print the open transactions and the keys that they lock.",
            footer = {"", "A lock ends by itself once its deciding partition has a quorum."})
    static final class ListOpen extends MonitoringCommand {
        @Override
        protected void run(RidgelineClient client) {
            List<LockedKey> locks =
                    answered(Admin.of(client).monitoring().locks()).values().stream()
                            .flatMap(List::stream)
                            .sorted(Comparator.comparing(LockedKey::getTransaction))
                            .toList();
            Table table =
                    new Table(
                            "transaction", "locked key", "partition", "deciding partition", "age");
            for (LockedKey lock : locks) {
                table.row(
                        lock.getTransaction(),
                        lock.getPartitionKey(),
                        Integer.toString(lock.getPartition()),
                        Integer.toString(lock.getDecidingPartition()),
                        Units.duration(lock.getAgeSeconds()));
            }
            print(locks, table, "no transaction is open");
        }
    }

    @Command(
            name = "check",
            description = "Read all events, and print the transactions that lack some.",
            footer = {
                "",
                "Use it after a last-resort recovery. The exit code is 1 if a transaction lacks events, also if they were trimmed or skipped."
            })
    static final class Check extends MonitoringCommand {
        @Mixin ConsentOption consent = new ConsentOption();

        @Override
        protected void run(RidgelineClient client) {
            IncompleteTransactions incomplete;
            try (Progress progress = Progress.start(terminal(), !common.json, "events read")) {
                incomplete = IncompleteTransactions.find(client, progress);
            }
            if (common.json) {
                incomplete.toJson().forEach(terminal()::json);
            } else if (incomplete.isEmpty()) {
                printLine(
                        "all transactions are complete (%,d over several keys)"
                                .formatted(incomplete.tally().done()));
            } else {
                incomplete.print(terminal());
            }
            terminal().flush();
            consent.require(incomplete.tally(), terminal());
        }
    }
}
