package io.ridgeline.cli.load;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.output.EventLines;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.TimerLine;
import io.ridgeline.spi.storage.Condition;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "export",
        description = "Print all events as JSON, with everything that 'import --exact' can keep.",
        footer = {
            "",
            "Unlike 'read --all --json', it keeps the cluster order, and has a line for each stream whose events are all trimmed, or that has a tombstone, and for each pending timer. It needs the roles reader and operator. Stop the writers first."
        })
public final class ExportCommand extends ClientCommand {
    private static final int PAGE_STREAMS = 1_000;

    @Override
    public Integer call() {
        terminal().keepOutputPrivate();
        EventLines lines = new EventLines(terminal().out());
        try (RidgelineClient client = connect();
                Progress progress = Progress.start(terminal(), !common.json, "events exported")) {
            List<JsonFields> tombstones = new ArrayList<>(unwrittenTombstones(client));
            String token = "";
            do {
                StreamPage page = client.streams("", token, PAGE_STREAMS);
                for (StreamPage.Summary each : page.streams()) {
                    progress.expect(each.events());
                    if (each.events() == 0
                            && client.isDeleted(each.stream(), each.partitionKey())) {
                        tombstones.add(end(each, InputEvent.TOMBSTONE));
                    } else if (each.events() == 0) {
                        progress.printing(() -> lines.print(end(each, InputEvent.TRIMMED)));
                    }
                }
                token = page.nextPageToken();
            } while (!token.isEmpty());
            long lost;
            try (EventIterator events =
                    client.read(Source.all())
                            .processStreams()
                            .ordered()
                            .linearizable()
                            .iterator()) {
                lost = printEvents(events, lines, progress);
                printTimers(client, events.checkpoint(), lines, progress);
            }

            // Last, since a tombstone also closes the metadata of its stream.
            progress.printing(() -> tombstones.forEach(lines::print));
            if (lost > 0) {
                terminal()
                        .warn(
                                "EVENTS_LOST",
                                "%,d placeholders of events that were lost to damage are left out"
                                        .formatted(lost));
            }
        } finally {
            lines.flush();
        }
        return 0;
    }

    private static List<JsonFields> unwrittenTombstones(RidgelineClient client) {
        return ClusterCalls.of(client).unwrittenTombstones().stream()
                .map(each -> end(each.stream(), each.partitionKey(), -1, InputEvent.TOMBSTONE))
                .toList();
    }

    /// {@return the number of placeholders of lost events, which belong to no stream of a client}
    private long printEvents(EventIterator events, EventLines lines, Progress progress) {
        long lost = 0;
        while (events.hasNext()) {
            RecordedEvent event = events.next();
            if (event.type().equals(Condition.GIVEN_UP_TYPE)) {
                lost++;
                continue;
            }
            if (terminal().outIsTerminal()) {
                progress.printing(() -> lines.event(event));
            } else {
                // Lines that go to a file are no sign of progress.
                lines.event(event);
            }
            progress.add(1);
        }
        return lost;
    }

    /// Prints the timers as they were at the end of the events, since they go on firing meanwhile.
    private static void printTimers(
            RidgelineClient client, String checkpoint, EventLines lines, Progress progress) {
        client.timers().list().atCheckpoint(checkpoint).stream()
                .forEach(timer -> progress.printing(() -> lines.print(TimerLine.of(timer))));
    }

    private static JsonFields end(StreamPage.Summary stream, String type) {
        return end(stream.stream(), stream.partitionKey(), stream.lastVersion(), type);
    }

    private static JsonFields end(String stream, String partitionKey, long version, String type) {
        return new JsonFields()
                .put("stream", stream)
                .put("version", version)
                .put("type", type)
                .put("partitionKey", partitionKey);
    }
}
