package io.ridgeline.cli.events;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.Skip;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "event",
        description = "'event skip': hide an event that consumers cannot process.",
        subcommands = EventCommand.SkipCommand.class)
public final class EventCommand extends CommandGroup {

    @Command(
            name = "skip",
            description = "Hide an event that consumers cannot process.",
            footer = {
                "",
                "Readers and subscribers get a placeholder of type $skipped instead, which has the"
                        + " same position, but no data. This cannot be undone."
            })
    static final class SkipCommand extends ClientCommand {

        @Parameters(
                paramLabel = "PARTITION:HISTORY:SEQUENCE",
                converter = Converters.Positions.class,
                description =
                        "The position of the event. The history is 0, unless data was given up after"
                                + " damage.")
        Position position = Position.START;

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                required = true,
                description = "The reason, which is stored; at most 500 characters.")
        String reason = "";

        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            Map.Entry<Integer, Position.Place> event = event();
            Skip skip = new Skip(event.getKey(), event.getValue());
            try (RidgelineClient client = connect()) {
                OperationContext context = new OperationContext(client, false);
                if (confirmation.dryRun) {
                    // Fails for a position beyond the end, as the skip would.
                    Skip _ = Skip.plan(context, skip.partition(), skip.place().sequence());
                }
                if (!confirm(
                        confirmation,
                        "hide the event at " + position + " for good",
                        skip.toJson())) {
                    return 0;
                }
                skip.run(context, reason);
            }
            print("skipped", position.toString(), skip.toJson());
            return 0;
        }

        private Map.Entry<Integer, Position.Place> event() {
            if (position.partitions().size() == 1) {
                return position.partitions().firstEntry();
            }
            throw usage("not the position of an event, such as 7:0:1234: '" + position + "'");
        }
    }
}
