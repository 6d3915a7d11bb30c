package io.ridgeline.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/// Prints JSON objects, one per line. The names of the fields are part of the public interface.
public final class JsonLines {
    private final JsonGenerator json;

    /// Creates a printer. The stream is flushed only by [#flush].
    public JsonLines(OutputStream out) {
        try {
            json = JsonText.FACTORY.createGenerator(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
        json.setPrettyPrinter(new MinimalPrettyPrinter(""));
    }

    /// Prints an object.
    public void print(JsonFields object) {
        try {
            object.write(json);
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Writes all buffered output to the stream.
    public void flush() {
        try {
            json.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Prints an event. Exports have millions, so it builds no [JsonFields].
    public void event(RecordedEvent event) {
        try {
            json.writeStartObject();
            json.writeStringField("id", event.id().toString());
            json.writeStringField("stream", event.stream());
            json.writeNumberField("version", event.version());
            json.writeNumberField("partition", Integer.toUnsignedLong(event.partition()));
            json.writeNumberField("sequence", event.sequence());
            // A string, since JavaScript and jq would round the number.
            json.writeStringField("ordinal", Long.toString(event.ordinal()));
            Instant committed = event.commitTime().orElse(null);
            if (committed != null) {
                json.writeStringField("commitTime", committed.toString());
            }
            json.writeStringField("type", event.type());
            if (!event.contentType().isEmpty()) {
                json.writeStringField("contentType", event.contentType());
            }
            value("data", event.data());
            value("metadata", event.metadata());
            tags(event.tags());
            json.writeStringField("timestamp", event.created().toString());
            if (event.schemaId() != 0) {
                json.writeNumberField("schemaId", Integer.toUnsignedLong(event.schemaId()));
            }
            String key = event.partitionKey();
            if (!key.equals(event.stream())) {
                json.writeStringField("partitionKey", key);
            }
            json.writeEndObject();
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Prints a string for a key with one value, and an array for several.
    private void tags(List<Tag> tags) throws IOException {
        json.writeObjectFieldStart("tags");
        int at = 0;
        while (at < tags.size()) {
            String key = tags.get(at).key();
            int end = at + 1;
            while (end < tags.size() && tags.get(end).key().equals(key)) {
                end++;
            }
            json.writeFieldName(key);
            if (end > at + 1) {
                json.writeStartArray();
            }
            for (Tag tag : tags.subList(at, end)) {
                json.writeString(tag.value());
            }
            if (end > at + 1) {
                json.writeEndArray();
            }
            at = end;
        }
        json.writeEndObject();
    }

    /// Prints JSON as a value, other text as `…Text`, and other bytes as `…Base64`. JSON that does
    /// not fit on one line also gets its exact form as `…Text`.
    private void value(String name, ByteBuffer bytes) throws IOException {
        if (!bytes.hasRemaining()) {
            return;
        }
        String text = JsonText.utf8(bytes);
        if (text != null && JsonText.isValue(text)) {
            String line = JsonText.oneLine(text);
            json.writeFieldName(name);
            json.writeRawValue(line);
            if (!line.equals(text)) {
                json.writeStringField(name + "Text", text);
            }
        } else if (text != null && JsonText.isPrintable(text.replace("\r\n", "\n"))) {
            json.writeStringField(name + "Text", text);
        } else {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            json.writeFieldName(name + "Base64");
            json.writeBinary(copy);
        }
    }
}
