package io.ridgeline.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventData;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// The line of an export for a pending timer. It has the form of an event, so that tools which
/// select or change events by stream or tag treat their timers alike.
public final class TimerLine {
    private static final Set<String> FIELDS = Set.of("name", "type", "dueAt");

    private TimerLine() {}

    /// {@return the line for a timer}
    public static JsonFields of(PendingTimer timer) {
        JsonFields line =
                new JsonFields()
                        .put("id", timer.id())
                        .put("stream", timer.stream())
                        .put("type", ReservedNames.TIMER_TYPE)
                        .put(
                                "data",
                                new JsonFields()
                                        .put("name", timer.name())
                                        .put("type", timer.type())
                                        .put("dueAt", timer.dueAt()));
        return TimerJson.withEventFields(line, timer).put("partitionKey", timer.partitionKey());
    }

    /// {@return the timer in a line of the type [ReservedNames#TIMER_TYPE]}
    ///
    /// @throws InputException if the line is not valid
    public static TimerChange parse(InputEvent line) {
        EventData event = line.event();
        Map<String, String> data = data(line);
        try {
            TimerChange timer =
                    TimerChange.at(
                                    data.getOrDefault("name", ""),
                                    Timestamps.parseUnambiguous(data.getOrDefault("dueAt", "")),
                                    data.getOrDefault("type", ""))
                            .withId(event.id())
                            .withSchemaId(event.schemaId())
                            .withMetadata(event.metadata());
            for (Tag tag : event.tags()) {
                timer = timer.withTag(tag.key(), tag.value());
            }
            return timer;
        } catch (DateTimeException e) {
            throw new InputException(line.number(), "dueAt: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new InputException(line.number(), String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, String> data(InputEvent line) {
        Map<String, String> data = new HashMap<>();
        try (JsonParser parser = JsonText.FACTORY.createParser(line.event().data())) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                while (parser.nextToken() == JsonToken.FIELD_NAME) {
                    String name = parser.currentName();
                    if (parser.nextToken() != JsonToken.VALUE_STRING
                            || data.put(name, parser.getText()) != null) {
                        throw malformed(line);
                    }
                }
            }
        } catch (IOException _) {
            throw malformed(line);
        }
        if (!data.keySet().equals(FIELDS)) {
            throw malformed(line);
        }
        return data;
    }

    private static InputException malformed(InputEvent line) {
        return new InputException(
                line.number(),
                "the data of a timer must be an object with exactly the strings name, type and dueAt");
    }
}
