package io.ridgeline.cli.timer;

import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command for one timer. The annotation registers it for reflection in the native executable.
@Command
abstract class TimerSubcommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "STREAM", description = "The stream.")
    String stream = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the timer.")
    String name = "";

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key of the stream, if it is not the stream itself.")
    String partitionKey = "";

    /// {@return a client, once the arguments name a timer}
    final RidgelineClient connectForTimer() {
        if (stream.isEmpty() || name.isEmpty()) {
            throw usage("STREAM and NAME must not be empty");
        }
        return connect();
    }
}
