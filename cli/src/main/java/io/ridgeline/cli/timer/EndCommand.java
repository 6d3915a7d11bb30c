package io.ridgeline.cli.timer;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.TimerEnd;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.client.RidgelineClient;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that ends a pending timer, after it has shown that timer.
@Command
abstract class EndCommand extends TimerSubcommand {
    @Option(
            names = "--id",
            paramLabel = "UUID",
            converter = Converters.Id.class,
            description =
                    "Only the timer with this id, so that a repeat leaves a later one with the same name alone.")
    @Nullable String id;

    @Mixin Confirmation confirmation = new Confirmation();

    final int end(boolean fires) {
        try (RidgelineClient client = connectForTimer()) {
            OperationContext context = new OperationContext(client, confirmation.dryRun);
            UUID only = id == null ? null : UUID.fromString(id);
            TimerEnd plan = TimerEnd.plan(context, stream, partitionKey, name, only, fires);
            if (plan.changes() && !confirmation.dryRun && !confirmation.yes) {
                terminal().note(TerminalText.escapeLine(plan.describe()));
                requireConsent((fires ? "fire" : "cancel") + " this timer", "nothing was changed");
            }
            TimerEnd result = plan.run(context);
            String done = fires ? "fired" : "cancelled";
            String label = result.changes() ? done : "unchanged";
            print(
                    confirmation.dryRun ? "dry run" : label,
                    TerminalText.escapeLine(result.describe()),
                    result.toJson().put("dryRun", confirmation.dryRun));
        }
        return 0;
    }

    @Command(
            name = "cancel",
            description = "Cancel a timer, so that it appends no event.",
            footer = {"", "This cannot be undone. It also succeeds if no such timer is pending."})
    static final class Cancel extends EndCommand {
        @Override
        public Integer call() {
            return end(false);
        }
    }

    @Command(
            name = "fire",
            description = "Append the event of a timer now, even if it is paused or not due.",
            footer = {"", "This cannot be undone. It also succeeds if no such timer is pending."})
    static final class Fire extends EndCommand {
        @Override
        public Integer call() {
            return end(true);
        }
    }
}
