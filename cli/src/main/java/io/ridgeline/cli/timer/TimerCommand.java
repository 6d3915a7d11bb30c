package io.ridgeline.cli.timer;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.TimerResumption;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Command;

/// `ridgeline timer`.
@Command(
        name = "timer",
        description = "List, set, cancel, fire and resume timers.",
        footer = {"", "A timer appends one event to its stream when it is due."},
        subcommands = {
            ListCommand.class,
            SetCommand.class,
            EndCommand.Cancel.class,
            EndCommand.Fire.class,
            TimerCommand.Resume.class
        })
public final class TimerCommand extends CommandGroup {
    @Command(
            name = "resume",
            description =
                    "Let timers fire after a restore, a recovery, an import or a jump of the clocks.",
            footer = {
                "",
                "Check the clocks and 'ridgeline timer list --due' first: these timers fire at once."
            })
    static final class Resume extends ClientCommand {
        @Override
        public Integer call() {
            try (RidgelineClient client = connect()) {
                TimerResumption result = TimerResumption.run(new OperationContext(client, false));
                print("resumed", result.describe(), result.toJson());
                result.details().forEach(line -> terminal().note("  " + line));
            }
            return 0;
        }
    }
}
