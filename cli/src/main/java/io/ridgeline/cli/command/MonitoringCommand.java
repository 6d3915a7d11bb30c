package io.ridgeline.cli.command;

import com.google.protobuf.Message;
import io.ridgeline.admin.Monitoring;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.Table;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import picocli.CommandLine.Command;

/// A command that connects at once, and mostly asks all nodes about their state. The annotation
/// registers it for reflection in the native executable.
@Command
public abstract class MonitoringCommand extends ClientCommand {

    protected abstract void run(RidgelineClient client);

    @Override
    public final Integer call() {
        try (RidgelineClient client = connect()) {
            run(client);
        }
        return 0;
    }

    /// {@return the answers} Warns on standard error about the nodes that have given none.
    protected final <T> SortedMap<String, T> answered(Monitoring.Answers<T> answers) {
        answers.failures()
                .forEach((node, reason) -> {
                    String message = "no answer from node %s: %s".formatted(node, reason);
                    terminal()
                            .err()
                            .println(
                                    common.json
                                            ? JsonFields.error(
                                                            ErrorCode.UNAVAILABLE.name(),
                                                            message,
                                                            Map.of("node", node))
                                                    .toString()
                                            : "warning: " + message);
                });
        return answers.byNode();
    }

    /// Prints messages as JSON, or else the table with the same content.
    protected final void print(
            Collection<? extends Message> messages, Table table, String ifEmpty) {
        if (common.json) {
            printJson(messages);
        } else if (messages.isEmpty()) {
            printLine(ifEmpty);
        } else {
            terminal().print(table);
        }
    }

    protected final void printJson(Collection<? extends Message> messages) {
        messages.forEach(message -> printLine(JsonFields.of(message).toString()));
    }
}
