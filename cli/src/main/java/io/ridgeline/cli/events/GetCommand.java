package io.ridgeline.cli.events;

import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "get", description = "Print one event.")
public final class GetCommand extends ClientCommand {

    @Parameters(
            paramLabel = "UUID",
            converter = Converters.Id.class,
            description = "The event's id.")
    String id = "";

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description =
                    "Search only this partition key, which is faster. Needed if several keys have the id.")
    String partitionKey = "";

    @Override
    public Integer call() {
        UUID uuid = UUID.fromString(id);
        Terminal terminal = terminal();
        try (RidgelineClient client = connect()) {
            RecordedEvent event =
                    client.get(uuid, partitionKey)
                            .orElseThrow(() ->
                                    new UserError(
                                            "NOT_FOUND",
                                            "there is no event " + id,
                                            Map.of("id", id)));
            EventPrinter printer = new EventPrinter(terminal, common.json);
            printer.print(event);
            printer.flush();
        }
        return 0;
    }
}
