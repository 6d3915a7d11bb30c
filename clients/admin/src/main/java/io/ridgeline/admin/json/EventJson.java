package io.ridgeline.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.ridgeline.api.forms.CloudEventJson;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.IsoTimes;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The JSON of a stored event, as `read --json` and the HTTP API write it. The names of the fields
/// are part of the public interface. The components are those of [RecordedEvent].
public record EventJson(
        UUID id,
        String stream,
        String partitionKey,
        long version,
        int partition,
        long sequence,
        long ordinal,
        @Nullable Instant commitTime,
        String type,
        String contentType,
        ByteBuffer data,
        ByteBuffer metadata,
        List<Tag> tags,
        Instant created,
        int schemaId) {
    // The names that every event has are encoded once.
    private static final SerializedString ID = new SerializedString("id");
    private static final SerializedString STREAM = new SerializedString("stream");
    private static final SerializedString VERSION = new SerializedString("version");
    private static final SerializedString PARTITION = new SerializedString("partition");
    private static final SerializedString SEQUENCE = new SerializedString("sequence");
    private static final SerializedString ORDINAL = new SerializedString("ordinal");
    private static final SerializedString COMMIT_TIME = new SerializedString("commitTime");
    private static final SerializedString TYPE = new SerializedString("type");
    private static final SerializedString TIMESTAMP = new SerializedString("timestamp");

    /// {@return the JSON of an event of the client}
    public static EventJson of(RecordedEvent event) {
        return new EventJson(
                event.id(),
                event.stream(),
                event.partitionKey(),
                event.version(),
                event.partition(),
                event.sequence(),
                event.ordinal(),
                event.commitTime().orElse(null),
                event.type(),
                event.contentType(),
                event.data(),
                event.metadata(),
                event.tags(),
                event.created(),
                event.schemaId());
    }

    /// {@return the JSON of an event of the gRPC API}
    public static EventJson of(io.ridgeline.api.v1.RecordedEvent event) {
        return new EventJson(
                Ids.decode(event.getId()),
                event.getStream(),
                event.getPartitionKey().isEmpty() ? event.getStream() : event.getPartitionKey(),
                event.getVersion(),
                event.getPartition(),
                event.getSequence(),
                event.getOrdinal(),
                Micros.toOptional(event.getCommitMicros()).orElse(null),
                event.getType(),
                event.getContentType(),
                event.getData().asReadOnlyByteBuffer(),
                event.getMetadata().asReadOnlyByteBuffer(),
                event.getTagsList().stream()
                        .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                        .toList(),
                Micros.toInstant(event.getCreatedMicros()),
                event.getSchemaId());
    }

    /// {@return the same event in the format of CloudEvents}
    public CloudEventJson asCloudEvent() {
        return new CloudEventJson(
                id, stream, version, ordinal, type, contentType, data, metadata, created);
    }

    /// Writes the event as an object without line breaks.
    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeFieldName(ID);
        json.writeString(id.toString());
        json.writeFieldName(STREAM);
        json.writeString(stream);
        json.writeFieldName(VERSION);
        json.writeNumber(version);
        json.writeFieldName(PARTITION);
        json.writeNumber(Integer.toUnsignedLong(partition));
        json.writeFieldName(SEQUENCE);
        json.writeNumber(sequence);
        // A string, since JavaScript and jq would round the number.
        json.writeFieldName(ORDINAL);
        json.writeString(Long.toString(ordinal));

        if (commitTime != null) {
            json.writeFieldName(COMMIT_TIME);
            json.writeString(IsoTimes.format(commitTime));
        }
        json.writeFieldName(TYPE);
        json.writeString(type);
        if (!contentType.isEmpty()) {
            json.writeStringField("contentType", contentType);
        }
        value(json, "data", data);
        value(json, "metadata", metadata);
        tags(json, tags);
        json.writeFieldName(TIMESTAMP);
        json.writeString(IsoTimes.format(created));
        if (schemaId != 0) {
            json.writeNumberField("schemaId", Integer.toUnsignedLong(schemaId));
        }

        if (!partitionKey.equals(stream)) {
            json.writeStringField("partitionKey", partitionKey);
        }
        json.writeEndObject();
    }

    /// Writes a string for a key with one value, and an array for several.
    static void tags(JsonGenerator json, List<Tag> tags) throws IOException {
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

    /// Writes JSON as a value, other text as `…Text`, and other bytes as `…Base64`. JSON that does
    /// not fit on one line also gets its exact form as `…Text`.
    static void value(JsonGenerator json, String name, ByteBuffer bytes) throws IOException {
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
            bytes.duplicate().get(copy);
            json.writeFieldName(name + "Base64");
            json.writeBinary(copy);
        }
    }
}
