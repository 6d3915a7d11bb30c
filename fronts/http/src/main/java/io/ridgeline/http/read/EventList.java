package io.ridgeline.http.read;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.wire.StoredEvent;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The body of a read: an object with an array of events, JSON lines, or an array of CloudEvents.
final class EventList implements StreamedResponse.Format<ReadResponse> {
    private final String mediaType;
    private final Places places;
    private final Predicate<StoredEvent> isWanted;
    private final Map<String, String> end = new LinkedHashMap<>();
    private boolean hasEvents;

    EventList(String mediaType, Places places, Predicate<StoredEvent> isWanted) {
        this.mediaType = mediaType;
        this.places = places;
        this.isWanted = isWanted;
    }

    @Override
    public boolean isLive() {
        return false;
    }

    @Override
    public void writeEvent(StoredEvent event, JsonGenerator out) throws IOException {
        if (!isWanted.test(event)) {
            return;
        }
        if (!isLines()) {
            out.writeRaw(hasEvents ? "," : opening());
        }
        hasEvents = true;
        if (mediaType.equals(MediaTypes.CLOUD_EVENTS)) {
            StoredEventJson.of(event).asCloudEvent().write(out);
        } else {
            StoredEventJson.of(event).write(out);
        }
        out.writeRaw('\n');
    }

    @Override
    public void endPage(String checkpoint, JsonGenerator out) {
        if (!checkpoint.isEmpty()) {
            end.put("checkpoint", checkpoint);
        }
    }

    @Override
    public void writeNotice(ReadResponse response, JsonGenerator out) {
        endPage(response.getOpaqueCheckpoint(), out);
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
