package io.ridgeline.it.compatibility.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Stores everything that deletes events, or only looks as if it would: rules, stream metadata from
/// each front, tombstones and erasures.
final class DeletionWorkload {
    /// Their metadata has limits, but came from a front in which limits have no effect.
    static final List<String> INERT = List.of("inert-count", "inert-age", "inert-tb", "inert-grpc");

    /// The number of events that rules and KurrentDB's `$maxCount` leave in a stream.
    static final Map<String, Long> LIMITED = Map.of("log-1", 2L, "limited", 2L, "tightened", 4L);

    static final int EVENTS_PER_STREAM = 5;

    private DeletionWorkload() {}

    /// Takes the server, the step, and the management port.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            switch (arguments[1]) {
                case "append" -> append(client);
                case "delete" -> {
                    limitWithKurrentDb(arguments[0]);
                    delete(client);
                    putMetadata(arguments[2]);
                }
                default -> throw new IllegalArgumentException("unknown step: " + arguments[1]);
            }
        }
        // The client of KurrentDB leaves threads behind.
        System.exit(0);
    }

    private static void append(RidgelineClient client) {
        List<String> streams = new ArrayList<>(INERT);
        streams.addAll(LIMITED.keySet());
        streams.addAll(List.of("raised", "truncated", "log-audit", "held-1", "closed"));
        for (int i = 0; i < EVENTS_PER_STREAM; i++) {
            streams.forEach(stream -> client.append(stream).event("Noted", "{}").send());
        }
        client.append("person-1").event("Told", "\"secret\"").send();
        client.append("address").partitionKey("person-2").event("Told", "\"secret\"").send();
        client.append("visits")
                .event("Told", "\"secret\"")
                .event("Told", "\"public\"")
                .event(
                        io.ridgeline.client.EventData.json("Told", "\"secret\"")
                                .withTag("person", "3"))
                .send();
        client.group("holder").streamPrefix("held-").create();
        client.group("forgetter").streamPrefix("person-").erasureNotices().create();
    }

    private static void limitWithKurrentDb(String server) {
        KurrentDBClient client =
                KurrentDBClient.create(
                        KurrentDBConnectionString.parseOrThrow(
                                "kurrentdb://" + server + "?tls=false"));
        Map.of(
                        "limited",
                        "{\"$maxCount\":2}",
                        "raised",
                        "{\"$maxCount\":5}",
                        "tightened",
                        "{\"$maxCount\":4}",
                        "truncated",
                        "{\"$tb\":3}")
                .forEach((stream, json) ->
                        client.appendToStream(
                                        "$$" + stream,
                                        EventData.builderAsJson("$metadata", json.getBytes(UTF_8))
                                                .build())
                                .join());
    }

    private static void putMetadata(String port) throws IOException, InterruptedException {
        Map<String, String> metadata =
                Map.of(
                        "inert-count", "{\"$maxCount\":1}",
                        "inert-age", "{\"$maxAge\":1}",
                        "inert-tb", "{\"$tb\":3}",
                        "raised", "{\"$maxCount\":1000}",
                        "tightened", "{\"$maxCount\":1}");
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (Map.Entry<String, String> each : metadata.entrySet()) {
                URI uri =
                        URI.create(
                                "http://127.0.0.1:%s/v1/streams/%s/metadata"
                                        .formatted(port, each.getKey()));
                HttpResponse<String> response =
                        http.send(
                                HttpRequest.newBuilder(uri)
                                        .header("Content-Type", "application/json")
                                        .PUT(HttpRequest.BodyPublishers.ofString(each.getValue()))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() != 204) {
                    throw new IOException(response.body());
                }
            }
        }
    }

    private static void delete(RidgelineClient client) {
        client.append("$$inert-grpc").event("$metadata", "{\"$maxCount\":1,\"$tb\":2}").send();
        client.retention().set(RetentionRule.ofStream("log-audit"));
        client.retention().set(RetentionRule.ofPrefix("log-").withMaxCount(2));
        client.retention().set(RetentionRule.ofPrefix("held-").withMaxCount(1));
        client.trim("closed").tombstone().send();
        client.erasures().erase(Erase.stream("person-1"));
        client.erasures().erase(Erase.key("person-2"));
        client.erasures().erase(Erase.tag("person", "3"));
        client.erasures()
                .erase(
                        Erase.event(
                                client.read(Source.stream("visits")).first().orElseThrow().id()));
    }
}
