package io.ridgeline.http.read;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.admin.json.EventJson;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Places;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The body of a read: an object with an array of events, JSON lines, or an array of CloudEvents.
final class EventList implements StreamedResponse.Format<ReadResponse> {
    private final String mediaType;
    private final Places places;
    private final Predicate<RecordedEvent> isWanted;
    private final Map<String, String> end = new LinkedHashMap<>();
    private boolean hasEvents;

    EventList(String mediaType, Places places, Predicate<RecordedEvent> isWanted) {
        this.mediaType = mediaType;
        this.places = places;
        this.isWanted = isWanted;
    }

    @Override
    public boolean isLive() {
        return false;
    }

    @Override
    public void write(ReadResponse response, JsonGenerator out) throws IOException {
        for (RecordedEvent event : response.getEventsList()) {
            if (!isWanted.test(event)) {
                continue;
            }
            if (!isLines()) {
                out.writeRaw(hasEvents ? "," : opening());
            }
            hasEvents = true;
            if (mediaType.equals(MediaTypes.CLOUD_EVENTS)) {
                CloudEventJson.write(EventJson.of(event), out);
            } else {
                EventJson.of(event).write(out);
            }
            out.writeRaw('\n');
        }
        if (!response.getOpaqueCheckpoint().isEmpty()) {
            end.put("checkpoint", response.getOpaqueCheckpoint());
        }
        if (response.hasPosition()) {
            end.put("position", places.text(List.of(response.getPosition())));
        }
    }

    @Override
    public void finish(JsonGenerator out) throws IOException {
        if (isLines()) {
            return;
        }
        out.writeRaw(hasEvents ? "]" : opening() + "]");
        if (mediaType.equals(MediaTypes.JSON)) {
            for (Map.Entry<String, String> field : end.entrySet()) {
                out.writeRaw(",\"" + field.getKey() + "\":");
                out.writeString(field.getValue());
            }
            out.writeRaw('}');
        }
        out.writeRaw('\n');
    }

    private boolean isLines() {
        return mediaType.equals(MediaTypes.LINES) || mediaType.equals(MediaTypes.JSONL);
    }

    private String opening() {
        return mediaType.equals(MediaTypes.JSON) ? "{\"events\":[" : "[";
    }
}
