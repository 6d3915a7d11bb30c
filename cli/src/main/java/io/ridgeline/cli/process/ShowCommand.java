package io.ridgeline.cli.process;

import io.ridgeline.admin.ProcessInstance;
import io.ridgeline.admin.ProcessStatus;
import io.ridgeline.admin.json.EventJson;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description =
                "Show a process with its failures, or an instance with its events, timers and failures.",
        footer = {"", "The events need the role reader."})
final class ShowCommand extends ClientCommand {
    private static final int DATA_LENGTH_MAX = 100;

    @Parameters(index = "0", paramLabel = "PROCESS", description = "The name of the process.")
    String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key of an instance.")
    @Nullable String key;

    @Override
    public Integer call() {
        try (RidgelineClient client = connect()) {
            ProcessStatus process = ProcessStatus.of(client, name);
            if (key == null) {
                show(process, process.failures(client));
            } else {
                show(ProcessInstance.of(client, process, key));
            }
        }
        return 0;
    }

    private void show(ProcessStatus process, List<ProcessStatus.Failure> failures) {
        if (common.json) {
            printJson(process.toJson().put("failures", failures, ProcessStatus.Failure::toJson));
            return;
        }
        terminal().print(processes(List.of(process)));
        showFailures(process, failures);
    }

    private void show(ProcessInstance instance) {
        if (common.json) {
            printJson(instance.toJson(EventJson::of));
            return;
        }
        printLine(
                "instance %s of process %s: %s"
                        .formatted(instance.key(), name, words(instance.state())));
        Table events = new Table("version", "time", "event", "data");
        for (RecordedEvent each : instance.events()) {
            String data = each.dataText().replaceAll("\\s+", " ");
            events.row(
                    each.version(),
                    Units.time(each.created().toEpochMilli()),
                    each.type(),
                    data.length() > DATA_LENGTH_MAX
                            ? data.substring(0, DATA_LENGTH_MAX) + "…"
                            : data);
        }
        section(
                events,
                instance.events(),
                instance.mayRead() ? "no events" : "the events need the role reader");
        if (instance.hasOlderEvents()) {
            printLine(
                    "older events are in the stream "
                            + instance.process().names().eventsPrefix()
                            + instance.key());
        }
        Table timers = new Table("timer", "event", "due at");
        instance.timers()
                .forEach(each ->
                        timers.row(
                                each.name(),
                                each.type(),
                                Units.time(each.dueAt().toEpochMilli())
                                        + (each.isPaused() ? ", paused" : "")));
        section(timers, instance.timers(), "no pending timers");
        showFailures(instance.process(), instance.failures());
    }

    private void showFailures(ProcessStatus process, List<ProcessStatus.Failure> failures) {
        Table table = new Table("key", "failed step", "attempts", "parked at", "error");
        for (ProcessStatus.Failure each : failures) {
            table.row(
                    Objects.requireNonNullElse(
                            each.key(), "(an input in " + each.parked().stream() + ")"),
                    each.step(),
                    each.parked().attempts(),
                    Units.time(each.parked().parkedAt().toEpochMilli()),
                    each.parked().error().replaceAll("\\s+", " "));
        }
        section(table, failures, "nothing is parked");
        terminal().flush();
        process.problems().forEach(problem -> terminal().warn("PROCESS_HELD_UP", problem));
    }

    private void section(Table table, List<?> rows, String ifEmpty) {
        printLine("");
        if (rows.isEmpty()) {
            printLine(ifEmpty);
        } else {
            terminal().print(table);
        }
    }

    static Table processes(List<ProcessStatus> processes) {
        Table table = new Table("process", "state", "runners", "lag", "parked");
        for (ProcessStatus each : processes) {
            table.row(
                    each.name(),
                    words(each.state()),
                    each.runners(),
                    Units.duration(each.lag().toMillis() / 1e3),
                    each.parked());
        }
        return table;
    }

    private static String words(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
