package io.ridgeline.cli.retention;

import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import picocli.CommandLine.Command;

/// `ridgeline retention`.
@Command(
        name = "retention",
        description = "Delete old events by rules.",
        footer = {
            "",
            "Each stream follows the rule with the longest prefix. A rule trims: it is not erasure."
        },
        subcommands = {
            SetCommand.class,
            RetentionCommand.ListRules.class,
            RemoveCommand.class,
            ResumeCommand.class
        })
public final class RetentionCommand extends CommandGroup {
    /// Warns if the rules are not being enforced.
    static void warnOfDoubts(RidgelineClient client, Terminal terminal) {
        client.retention()
                .doubts()
                .forEach(doubt ->
                        terminal.warn(
                                "RETENTION_PAUSED",
                                doubt
                                        + "; if the rules and the clock are right, run 'ridgeline retention resume'"));
    }

    @Command(name = "list", description = "List the rules.")
    static final class ListRules extends ClientCommand {
        @Override
        public Integer call() {
            List<RetentionRule> rules;
            try (RidgelineClient client = connect()) {
                rules = client.retention().list();
                warnOfDoubts(client, terminal());
            }
            if (common.json) {
                rules.forEach(rule -> printJson(RuleText.json(rule)));
            } else if (rules.isEmpty()) {
                printLine("no rules");
            } else {
                Table table = new Table("streams", "keep");
                rules.forEach(rule -> table.row(RuleText.streams(rule), RuleText.limits(rule)));
                terminal().print(table);
            }
            return 0;
        }
    }
}
