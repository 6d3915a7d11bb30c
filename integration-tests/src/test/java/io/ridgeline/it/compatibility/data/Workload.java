package io.ridgeline.it.compatibility.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The application that `integration-tests/compatibility/data/record` runs with the client of a
/// release.
final class Workload {
    /// The stream with the events that an export of release 0.1 cannot represent.
    static final String AMBIGUOUS = "ambiguous";

    private static final List<String> PARTITIONS =
            List.of("all", "partition 0", "partition 1", "partition 2", "partition 3");

    /// The client of release 0.1 cannot resume a stream from a position.
    private static final List<String> STREAMS =
            List.of("stream account-1 account-1", "stream cart-1 shop", "stream sensor sensor");

    private Workload() {}

    /// Takes the servers, the folder for the results, and any number of steps.
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[1]);
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            for (String step : List.of(arguments).subList(2, arguments.length)) {
                switch (step) {
                    case "append" -> append(client);
                    case "checkpoint" -> takeCheckpoints(client, PARTITIONS, folder);
                    case "checkpoint-streams" -> takeCheckpoints(client, STREAMS, folder);
                    case "resume" -> resumeCheckpoints(client, folder);
                    case "events", "events-at-time" ->
                            Files.write(folder.resolve(step + ".txt"), EventLines.of(client));
                    default -> throw new IllegalArgumentException("unknown step: " + step);
                }
            }
        }
    }

    private static void append(RidgelineClient client) {
        for (int i = 0; i < 40; i++) {
            client.append("account-" + i % 16)
                    .event(
                            EventData.json("Deposited", "{\"amount\":" + i + "}")
                                    .withMetadata("{\"by\":\"Jürgen\"}")
                                    .withTag("currency", i % 2 == 0 ? "€" : "£"))
                    .send();
            client
                    .append("cart-" + i % 3)
                    .partitionKey("shop")
                    .event(EventData.json("Added", "[" + i + "]").withTag("item", "tea-" + i % 5))
                    .event("Priced", "1.10")
                    .stream("stock")
                    .event("Reserved", "{}")
                    .send();
            // Fills several segments.
            client.append("sensor").event("Measured", "\"" + "~".repeat(2_000) + "\"").send();
        }
        client.append("kunde-Jürgen/東京")
                .event(EventData.of("Empty", "", new byte[0]))
                .event(EventData.of("Text", "text/plain", "not JSON".getBytes(UTF_8)))
                .event(
                        EventData.of("Binary", "application/octet-stream", new byte[] {0, -1, -128})
                                .withMetadata(new byte[] {-2, 0}))
                .event(
                        EventData.json("Old", "{\"inner\":null}")
                                .withCreated(Instant.parse("1969-07-20T20:17:40.123456Z")))
                .event("Large", "\"" + "x".repeat(100_000) + "\"")
                .send();
        client.append(AMBIGUOUS).event("Null", "null").event("Lines", "{\n  \"a\": 1\n}\n").send();
    }

    private static void takeCheckpoints(RidgelineClient client, List<String> sources, Path folder)
            throws IOException {
        List<String> lines = new ArrayList<>();
        for (String source : sources) {
            String position = new Checkpoint(source, "").resume(client).end().toString();
            lines.add(new Checkpoint(source, position).line());
        }
        Files.write(folder.resolve("checkpoints.txt"), lines, CREATE, APPEND);
    }

    /// Writes each checkpoint with the events that follow it.
    private static void resumeCheckpoints(RidgelineClient client, Path folder) throws IOException {
        Path file = folder.resolve("checkpoints.txt");
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(line + "\t" + Checkpoint.parse(line).resume(client).ids());
        }
        Files.write(file, lines);
    }
}
