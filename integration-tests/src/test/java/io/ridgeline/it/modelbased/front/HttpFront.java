package io.ridgeline.it.modelbased.front;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.process.Outcome;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// The HTTP API of one node. Like a browser, it revalidates the responses that have an `ETag`.
public final class HttpFront implements Front {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, HttpResponse<String>> cache = new HashMap<>();
    private final int port;

    public HttpFront(int port) {
        this.port = port;
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1" + path))
                .timeout(Patience.LIMIT);
    }

    /// Repeats a request while the node says that nothing has happened, as during a takeover.
    private HttpResponse<String> exchange(HttpRequest.Builder request) {
        return Patience.eventuallyGet(() -> {
            HttpResponse<String> response =
                    http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
            assertThat(response.statusCode()).as("%s", response.body()).isNotIn(429, 503);
            return response;
        });
    }

    private static JsonNode bodyOf(HttpResponse<String> response) {
        JsonNode body = Outcome.parse(response.body());
        if (response.statusCode() >= 300) {
            throw new Refused(body.path("code").asText(), response + " " + body);
        }
        return body;
    }

    JsonNode send(String method, String path, Object json) {
        return bodyOf(
                exchange(
                        request(path)
                                .header("Content-Type", "application/json")
                                .method(
                                        method,
                                        HttpRequest.BodyPublishers.ofString(json.toString()))));
    }

    private List<ShownEvent> events(String path) {
        HttpRequest.Builder request = request(path);
        HttpResponse<String> cached = cache.get(path);
        if (cached != null) {
            cached.headers()
                    .firstValue("ETag")
                    .ifPresent(tag -> request.header("If-None-Match", tag));
        }
        HttpResponse<String> response = exchange(request);
        if (response.statusCode() == 404 || response.statusCode() == 410) {
            return List.of();
        } else if (response.statusCode() == 304) {
            response = requireNonNull(cached);
        }
        cache.put(path, response);
        return bodyOf(response).get("events").valueStream().map(JsonEvents::read).toList();
    }

    private static String pathOf(StreamId stream, String suffix) {
        return "/streams/" + stream.name() + suffix + "?partitionKey=" + stream.key();
    }

    @Override
    public List<ShownEvent> readAll() {
        return events("/events");
    }

    @Override
    public List<ShownEvent> read(StreamId stream) {
        return events(pathOf(stream, ""));
    }

    @Override
    public List<ShownEvent> readTagged(String person) {
        return events("/events?tag=" + Event.TAG + "=" + person);
    }

    /// {@return the metadata of a stream without a tombstone}
    public JsonNode metadata(StreamId stream) {
        return send("GET", pathOf(stream, "/metadata"), "");
    }

    @Override
    public void append(List<Event> events, boolean expectsVersion) {
        NotOffered.unless(events.stream().noneMatch(event -> event.stream().isMetadata()));
        if (!expectsVersion) {
            send("POST", "/events", JsonEvents.write(events));
            return;
        }
        Event first = events.getFirst();
        ObjectNode condition = JsonEvents.address(first.stream());
        ObjectNode body = JsonEvents.object().set("events", JsonEvents.write(events));
        body.putArray("conditions")
                .add(
                        first.version() == 0
                                ? condition.put("expect", "none")
                                : condition.put("expect", first.version() - 1));
        send("POST", "/transactions", body);
    }

    /// Appends one event for each secret, with tags that no other event has.
    public void appendBulk(
            StreamId stream, List<String> secrets, int paddingBytes, int tagsPerEvent) {
        ArrayNode events = JsonNodeFactory.instance.arrayNode();
        for (String secret : secrets) {
            ObjectNode event =
                    JsonEvents.address(stream)
                            .put("type", "Bulk")
                            .put("data", secret + "~".repeat(paddingBytes));
            ObjectNode tags = event.putObject("tags");
            IntStream.range(0, tagsPerEvent)
                    .forEach(tag -> tags.put("t" + tag, Integer.toString(secret.hashCode())));
            events.add(event);
        }
        send("POST", "/events", events);
    }

    @Override
    public void setMetadata(Event metadata, boolean mayDelete) {

        send(
                "PUT",
                pathOf(metadata.stream().subject(), "/metadata")
                        + (mayDelete ? "&enforce=true" : ""),
                metadata.data());
    }

    @Override
    public void trim(StreamId stream, long upToVersion, long keepLast) {
        send(
                "DELETE",
                pathOf(stream, "")
                        + (keepLast % 2 == 0
                                ? "&keepLast=" + keepLast
                                : "&upToVersion=" + upToVersion),
                "");
    }

    @Override
    public void tombstone(StreamId stream) {
        send("DELETE", pathOf(stream, "") + "&tombstone=true", "");
    }

    @Override
    public void erase(Erasure erasure) {
        ObjectNode body = JsonEvents.object();
        if (erasure.kind() == Erasure.Kind.TAG) {
            body.putObject("tag").put(Event.TAG, erasure.value());
        } else {
            body.put(erasure.kind().name().toLowerCase(Locale.ROOT), erasure.value());
        }
        send(
                "POST",
                "/erasures",
                erasure.key().isEmpty() ? body : body.put("partitionKey", erasure.key()));
    }

    @Override
    public boolean isErasureFinished() {
        return send("GET", "/erasures/receipt", "").get("finished").asBoolean();
    }

    @Override
    public void createGroup(GroupDefinition group, boolean fromEnd) {
        ObjectNode body =
                JsonEvents.object()
                        .put("mode", group.mode().text())
                        .put("from", fromEnd ? "end" : "start")
                        .put("attempts", GroupDefinition.ATTEMPTS);
        ObjectNode filter = body.putObject("filter").put("erasureNotices", group.hasNotices());
        if (!group.prefix().isEmpty()) {
            filter.putArray("prefixes").add(group.prefix());
        }
        if (!group.type().isEmpty()) {
            filter.putArray("types").add(group.type());
        }
        send(
                "PUT",
                "/groups/" + group.name(),
                group.key().isEmpty() ? body : body.put("partitionKey", group.key()));
    }

    @Override
    public Member join(GroupDefinition group, String poison) {
        return new HttpMember(this, group.name(), poison);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    @Override
    public String toString() {
        return "HTTP";
    }
}
