package io.ridgeline.it.modelbased.front;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.process.Outcome;
import java.util.List;

/// The JSON of events, which HTTP and the command line share.
final class JsonEvents {
    private JsonEvents() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static ObjectNode address(StreamId stream) {
        return object().put("stream", stream.name()).put("partitionKey", stream.key());
    }

    static ArrayNode write(List<Event> events) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Event event : events) {
            ObjectNode json =
                    address(event.stream())
                            .put("id", event.id().toString())
                            .put("type", event.type());
            json.set("data", Outcome.parse(event.data()));
            if (!event.person().isEmpty()) {
                json.putObject("tags").put(Event.TAG, event.person());
            }
            all.add(json);
        }
        return all;
    }

    static ShownEvent read(JsonNode json) {
        String name = json.get("stream").asText();
        return new ShownEvent(
                new StreamId(
                        json.path("partitionKey").asText(StreamId.of(name).subject().name()), name),
                json.get("version").asLong(),
                json.get("id").asText(),
                json.get("type").asText(),
                json.path("tags").path(Event.TAG).asText(),
                json.path("data").toString(),
                json.path("metadata").toString());
    }
}
