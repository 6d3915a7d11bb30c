package io.ridgeline.it.modelbased.front;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A member that fetches and acknowledges batches over HTTP.
final class HttpMember implements Member {
    private final List<Received> received = new ArrayList<>();
    private final HttpFront http;
    private final String path;
    private final String poison;

    HttpMember(HttpFront http, String group, String poison) {
        this.http = http;
        this.poison = poison;
        String members = "/groups/" + group + "/members";
        path =
                members
                        + "/"
                        + http.send("POST", members, JsonEvents.object().put("timeoutSeconds", 600))
                                .get("member")
                                .asText();
    }

    @Override
    public List<Received> poll() {
        JsonNode batch = http.send("POST", path + "/fetch?waitSeconds=0", "");
        if (batch.has("batch")) {
            http.send("POST", path + "/ack", handle(batch));
        }
        return List.copyOf(received);
    }

    /// {@return the acknowledgement}
    private ObjectNode handle(JsonNode batch) {
        ObjectNode ack = JsonEvents.object().set("batch", batch.get("batch"));
        int handled = 0;
        for (JsonNode json : batch.get("events")) {
            ShownEvent event = JsonEvents.read(json);
            received.add(
                    new Received(
                            event,
                            Optional.of(
                                    json.path("ordinal").asLong()
                                            <= batch.path("replayUntilOrdinal").asLong(-1))));
            if (event.data().contains(poison)) {
                return ack.put("handled", handled).put("error", event.data());
            }
            handled++;
        }
        return ack;
    }

    @Override
    public void close() {
        http.send("DELETE", path, "");
    }
}
