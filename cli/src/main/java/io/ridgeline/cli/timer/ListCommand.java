package io.ridgeline.cli.timer;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.TimerListing;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "List pending timers.",
        footer = {
            "",
            "The table has up to 1,000 timers, the earliest first. --json prints all, in no particular order."
        })
final class ListCommand extends ClientCommand {
    private static final int ROWS_MAX = 1_000;

    @Option(names = "--stream", paramLabel = "S", description = "Only the timers of this stream.")
    @Nullable String stream;

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key of the stream, if it is not the stream itself.")
    String partitionKey = "";

    @Option(names = "--due", description = "Only the timers whose due time has passed.")
    boolean onlyDue;

    @Override
    public Integer call() {
        if (stream == null && !partitionKey.isEmpty()) {
            throw usage("--partition-key needs --stream");
        } else if (stream != null && stream.isEmpty()) {
            throw usage("--stream must not be empty");
        }
        try (RidgelineClient client = connect()) {
            TimerListing timers =
                    onlyDue ? client.timers().list().onlyDue() : client.timers().list();
            if (stream != null) {
                timers = timers.ofStream(stream, partitionKey);
            }
            if (common.json) {
                timers.stream().forEach(timer -> printJson(TimerJson.of(timer)));
            } else {
                printTable(timers.stream().limit(ROWS_MAX + 1).toList());
            }
        }
        return 0;
    }

    private void printTable(List<PendingTimer> timers) {
        if (timers.isEmpty()) {
            printLine(onlyDue ? "no due timers" : "no pending timers");
            return;
        }
        Table table = new Table("stream", "name", "type", "due at", "state");
        timers.stream()
                .limit(ROWS_MAX)
                .sorted(Comparator.comparing(PendingTimer::dueAt))
                .forEach(timer ->
                        table.row(
                                GroupText.withKey(timer.stream(), timer.partitionKey()),
                                timer.name(),
                                timer.type(),
                                Units.time(timer.dueAt().toEpochMilli()),
                                state(timer)));
        terminal().print(table);
        terminal().flush();
        if (timers.size() > ROWS_MAX) {
            terminal()
                    .warn(
                            "MORE_TIMERS",
                            "there are more timers, which may be due earlier; --json lists all");
        }
        if (timers.stream().anyMatch(PendingTimer::isPaused)) {
            terminal().note("paused timers fire only after 'ridgeline timer resume'");
        }
    }

    private static String state(PendingTimer timer) {
        if (timer.isPaused()) {
            return timer.isDue() ? "due, paused" : "paused";
        }
        return timer.isDue() ? "due" : "waiting";
    }
}
