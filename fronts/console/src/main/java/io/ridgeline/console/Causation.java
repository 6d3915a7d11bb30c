package io.ridgeline.console;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.JsonText;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/// The fields of an event's metadata that tell where it came from. Each is empty if it is missing,
/// or if the metadata is not a JSON object. Programs may put any text into them.
record Causation(String causationId, String correlationId, String traceparent) {
    private static final Causation NONE = new Causation("", "", "");

    static Causation of(String metadata) {
        if (metadata.isEmpty()) {
            return NONE;
        }
        String causationId = "";
        String correlationId = "";
        String traceparent = "";
        try (JsonParser json = JsonText.FACTORY.createParser(metadata)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return NONE;
            }
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                if (json.nextToken() != JsonToken.VALUE_STRING) {
                    json.skipChildren();
                    continue;
                }
                switch (name) {
                    case "$causationId" -> causationId = json.getText();
                    case "$correlationId" -> correlationId = json.getText();
                    case "traceparent" -> traceparent = json.getText();
                    default -> {}
                }
            }
        } catch (IOException _) {
            return NONE;
        }
        return new Causation(causationId, correlationId, traceparent);
    }

    /// {@return the id of the event that caused this one}
    Optional<UUID> cause() {
        return Ids.parse(causationId);
    }
}
