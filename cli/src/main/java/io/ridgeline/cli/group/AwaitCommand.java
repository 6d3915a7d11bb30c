package io.ridgeline.cli.group;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "await",
        description = "Wait until a group has handled a write.",
        footer = {
            "",
            "Fails at once if the stream of the write is parked, or if the group is paused or stopped."
        })
final class AwaitCommand extends GroupSubcommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "POSITION",
            converter = Converters.Positions.class,
            description =
                    "The position of the write, as 'append --json' prints it; by default, all events that are acknowledged by now.")
    Position position = Position.START;

    @Option(
            names = "--within",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The time to wait for the group (60s).")
    Duration within = Duration.ofSeconds(60);

    @Override
    public Integer call() {
        try (RidgelineClient client = connect()) {
            // Reports a node that does not answer after --timeout, not after --within.
            GroupStatus _ = client.groups().status(name);
            client.group(name).await(position, within);
        }
        print(
                "handled",
                "group %s has %s"
                        .formatted(
                                name,
                                position.partitions().isEmpty()
                                        ? "caught up"
                                        : "passed " + position),
                new JsonFields().put("group", name).put("handled", true));
        return 0;
    }
}
