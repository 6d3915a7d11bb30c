package io.ridgeline.client.process;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/// The place of an input, as an event of an inbox. It has none of the input's content, so an
/// erasure need not find it.
record InputReference(String stream, String partitionKey, long version, UUID id) {
    static final String TYPE = "ProcessInputRouted";

    static InputReference to(RecordedEvent input) {
        return new InputReference(
                input.stream(), input.partitionKey(), input.version(), input.id());
    }

    static InputReference decode(RecordedEvent stored) {
        JsonObject json = JsonParser.parseString(stored.dataText()).getAsJsonObject();
        return new InputReference(
                json.get("stream").getAsString(),
                json.get("partitionKey").getAsString(),
                json.get("version").getAsLong(),
                UUID.fromString(json.get("id").getAsString()));
    }

    /// {@return the event for a stream, such as an inbox} Its id follows from the input, so that
    /// routing it again appends nothing. Stored ids depend on this derivation.
    EventData encode(String type, String target) {
        return encode(type, target, new JsonObject());
    }

    /// @param json further members of the event's data
    EventData encode(String type, String target, JsonObject json) {
        json.addProperty("stream", stream);
        json.addProperty("partitionKey", partitionKey);
        json.addProperty("version", version);
        json.addProperty("id", id.toString());
        String identity = target + "\n" + partitionKey + "\n" + id;
        return EventData.json(type, json.toString())
                .withId(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)));
    }

    /// {@return the input or its placeholder; empty if it is trimmed or lost} The read is
    /// linearizable, since another client may have routed the input.
    Optional<RecordedEvent> read(RidgelineClient client) {
        Source source = Source.stream(stream, partitionKey);
        try (EventIterator found = client.read(source).from(version).limit(1).iterator()) {
            return found.hasNext()
                    ? Optional.of(found.next()).filter(event -> event.id().equals(id))
                    : Optional.empty();
        }
    }
}
