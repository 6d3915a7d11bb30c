package io.ridgeline.cli;

import com.google.protobuf.Message;
import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.cli.json.MessageJson;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Monitoring;
import io.ridgeline.client.RidgelineClient;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that asks all nodes about their state.
abstract class MonitoringCommand implements Callable<Integer> {
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @SuppressWarnings("NullAway.Init") // set by picocli
    MonitoringCommand() {}

    abstract void run(RidgelineClient client);

    @Override
    public final Integer call() {
        try (RidgelineClient client = server.connect(terminal())) {
            run(client);
        }
        return 0;
    }

    final Terminal terminal() {
        return ((Ridgeline) spec.root().userObject()).terminal();
    }

    /// {@return the answers} Warns on standard error about the nodes that have given none.
    final <T> SortedMap<String, T> answered(Monitoring.Answers<T> answers) {
        answers.failures()
                .forEach((node, reason) -> {
                    String message = "no answer from node %s: %s".formatted(node, reason);
                    terminal()
                            .err()
                            .println(
                                    common.json
                                            ? JsonLines.error(
                                                    ErrorCode.UNAVAILABLE.name(),
                                                    message,
                                                    Map.of("node", node))
                                            : "warning: " + message);
                });
        return answers.byNode();
    }

    /// Prints messages as JSON, or else the table with the same content.
    final void print(Collection<? extends Message> messages, Table table, String ifEmpty) {
        if (common.json) {
            printJson(messages);
        } else if (messages.isEmpty()) {
            terminal().line(ifEmpty);
        } else {
            print(table);
        }
    }

    final void printJson(Collection<? extends Message> messages) {
        messages.forEach(message -> terminal().line(MessageJson.of(message)));
    }

    final void print(Table table) {
        table.lines(terminal().outStyle()).forEach(terminal()::line);
    }
}
