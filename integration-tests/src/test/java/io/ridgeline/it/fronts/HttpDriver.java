package io.ridgeline.it.fronts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// The HTTP API.
final class HttpDriver implements Driver {
    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();
    private final int port;
    private final String token;

    HttpDriver(int port, String token) {
        this.port = port;
        this.token = token;
    }

    /// {@return a request for a path, in which each `%s` stands for an encoded value}
    private HttpRequest.Builder request(String path, String... values) {
        Object[] encoded =
                Stream.of(values)
                        .map(value ->
                                URLEncoder.encode(value, StandardCharsets.UTF_8)
                                        .replace("+", "%20"))
                        .toArray();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v1" + path.formatted(encoded)));
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private <T> HttpResponse<T> send(
            HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
        try {
            return client.send(request.build(), body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private JsonNode send(HttpRequest.Builder request) {
        return unlessProblem(send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    private static JsonNode unlessProblem(String body) {
        JsonNode json = Outcome.parse(body);
        if (json.has("code")) {
            throw new Failed(json.get("code").asText(), body);
        }
        return json;
    }

    private List<Seen> events(String path, String... values) {
        return send(request(path, values))
                .get("events")
                .valueStream()
                .map(HttpDriver::seen)
                .toList();
    }

    /// {@return an event in the JSON that the commands print, too}
    static Seen seen(JsonNode event) {
        return new Seen(event.get("stream").asText(), event.get("type").asText());
    }

    @Override
    public long append(Proposal event) {
        ObjectNode body =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("id", event.id())
                        .put("type", event.type());
        body.set("data", Outcome.parse(event.json()));
        return send(request("/streams/%s?expect=%s", event.stream(), event.expected())
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.toString())))
                .findValue("lastVersion")
                .asLong();
    }

    @Override
    public void delete(String stream, boolean isForGood) {
        var _ = send(request("/streams/%s?tombstone=" + isForGood, stream).DELETE());
    }

    @Override
    public List<Seen> read(String stream, long fromVersion) {
        return events("/streams/%s?from=" + fromVersion, stream);
    }

    @Override
    public List<Seen> readAll(Option option, String value) {
        return option == Option.NONE
                ? events("/events")
                : events("/events?%s=%s", option.parameter, value);
    }

    @Override
    public Seen follow(String stream) {
        try (Stream<String> lines =
                send(
                                request("/streams/%s", stream)
                                        .header("Accept", "text/event-stream"),
                                HttpResponse.BodyHandlers.ofLines())
                        .body()) {
            String first = lines.filter(line -> line.contains("{")).findFirst().orElseThrow();
            return seen(unlessProblem(first.substring(first.indexOf('{'))));
        }
    }

    @Override
    public List<Seen> readKey(String key, String afterPosition) {
        return events("/keys/%s?after=%s", key, afterPosition);
    }

    /// {@return the position that a read of a key returns}
    String positionOf(String key) {
        return send(request("/keys/%s", key)).get("position").asText();
    }

    /// {@return the checkpoint that a read of the events with a prefix returns}
    String checkpointAfter(String prefix) {
        return send(request("/events?prefix=%s", prefix)).get("checkpoint").asText();
    }

    @Override
    public Seen get(String id) {
        return seen(send(request("/events/%s", id)));
    }

    @Override
    public List<String> list(String prefix) {
        return send(request("/streams?prefix=%s", prefix))
                .get("streams")
                .valueStream()
                .map(each -> each.get("stream").asText())
                .toList();
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
