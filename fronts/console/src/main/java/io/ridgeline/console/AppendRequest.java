package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Tag;

/// Appends one event in JSON. The page chooses its id, so that a repeated request is harmless.
final class AppendRequest {
    private AppendRequest() {}

    static JsonFields run(RidgelineClient client, Parameters parameters) {
        Append append =
                client.append(parameters.name("stream"))
                        .expect(expectation(parameters))
                        .event(event(parameters));
        if (!parameters.text("key").isEmpty()) {
            append.partitionKey(parameters.text("key"));
        }
        AppendResult result = append.send();
        return new JsonFields()
                .put("version", result.lastVersion())
                .put("isDuplicate", result.isDuplicate());
    }

    private static Expect expectation(Parameters parameters) {
        String text = parameters.text("expect").strip();
        if (text.isEmpty()) {
            return Expect.any();
        } else if (text.equals("new")) {
            return Expect.noStream();
        } else if (!text.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "the expected version is '%s'; enter a number, 'new' for a new stream, or nothing"
                            .formatted(text));
        }
        return Expect.version(Long.parseLong(text));
    }

    private static EventData event(Parameters parameters) {
        EventData event =
                EventData.json(parameters.name("type"), json("data", parameters))
                        .withId(parameters.id("id"));
        if (!parameters.text("metadata").isBlank()) {
            String metadata = json("metadata", parameters);
            if (!metadata.startsWith("{")) {
                throw new IllegalArgumentException(
                        "the metadata is not a JSON object; enter one in braces, or nothing");
            }
            event = event.withMetadata(metadata);
        }
        for (String line : parameters.lines("tags")) {
            Tag tag = EventSelection.parseTag(line);
            event = event.withTag(tag.key(), tag.value());
        }
        Integer schemaId = parameters.count("schema");
        return schemaId == null ? event : event.withSchemaId(schemaId);
    }

    private static String json(String name, Parameters parameters) {
        String text = parameters.required(name);
        if (!JsonText.isValue(text)) {
            throw new IllegalArgumentException(
                    "the %s is not valid JSON: %s".formatted(name, JsonText.problem(text)));
        }
        return text;
    }
}
