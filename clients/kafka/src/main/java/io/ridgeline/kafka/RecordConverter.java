package io.ridgeline.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.connect.data.Schema.BYTES_SCHEMA;
import static org.apache.kafka.connect.data.Schema.STRING_SCHEMA;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.CloudEvents;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.RecordedEvent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;

/// Turns events into records.
///
/// A record has no timestamp, so the producer gives it the present time. With the event's time,
/// Kafka's retention would delete old events as soon as they arrive.
final class RecordConverter {
    /// The most that a batch with one record adds to its key, value and headers.
    private static final int RECORD_OVERHEAD_BYTES = 92;

    /// The same for each header.
    private static final int HEADER_OVERHEAD_BYTES = 6;

    private final TopicTemplate topics;
    private final String erasureTopic;
    private final String heartbeatTopic;
    private final String connector;
    private final boolean sendsCloudEvents;
    private final int bytesMax;

    RecordConverter(Settings settings) {
        topics = new TopicTemplate(settings.text(Settings.TOPIC));
        erasureTopic = settings.text(Settings.ERASURE_TOPIC);
        heartbeatTopic = settings.text(Settings.HEARTBEAT_TOPIC);
        connector = settings.connectorName();
        sendsCloudEvents = settings.sendsCloudEvents();
        bytesMax = settings.recordBytesMax();
    }

    /// @param event one of an application, or the notice of an erasure
    /// @throws IllegalArgumentException if Kafka would refuse the record, with the remedy
    SourceRecord of(RecordedEvent event, Offset offset) {
        String stream = event.stream();
        String type = event.type();
        boolean isNotice = type.equals(ReservedNames.NOTICE_TYPE);
        String key = isNotice ? stream.substring(ReservedNames.NOTICE_PREFIX.length()) : stream;
        byte[] value = sendsCloudEvents ? CloudEvents.toJson(event) : bytes(event.data());
        Headers headers = headers(event, type);
        requireFits(key, value, headers);
        String topic = isNotice ? erasureTopic : topics.of(stream, type);
        return record(offset, topic, key, value, headers);
    }

    boolean sendsHeartbeats() {
        return !heartbeatTopic.isEmpty();
    }

    SourceRecord heartbeat(Offset offset) {
        byte[] value = offset.checkpoint().getBytes(UTF_8);
        return record(offset, heartbeatTopic, connector, value, new ConnectHeaders());
    }

    private static SourceRecord record(
            Offset offset, String topic, String key, byte[] value, Headers headers) {
        return new SourceRecord(
                Offset.PARTITION,
                offset.toMap(),
                topic,
                null,
                STRING_SCHEMA,
                key,
                BYTES_SCHEMA,
                value,
                null,
                headers);
    }

    private Headers headers(RecordedEvent event, String type) {
        Headers headers = new ConnectHeaders();
        add(headers, "ridgeline_id", event.id().toString());
        add(headers, "ridgeline_type", type);
        add(headers, "ridgeline_version", Long.toString(event.version()));
        add(headers, "ridgeline_ordinal", Long.toString(event.ordinal()));
        add(headers, "ridgeline_partition_key", event.partitionKey());
        add(headers, "ridgeline_created", event.created().toString());
        add(headers, "content-type", contentType(event));
        if (event.schemaId() != 0) {
            add(headers, "ridgeline_schema_id", Integer.toUnsignedString(event.schemaId()));
        }
        if (event.metadata().hasRemaining()) {
            byte[] metadata = bytes(event.metadata());
            String text = new String(metadata, UTF_8);
            if (Arrays.equals(text.getBytes(UTF_8), metadata)) {
                add(headers, "ridgeline_metadata", text);
            } else {
                add(
                        headers,
                        "ridgeline_metadata_base64",
                        Base64.getEncoder().encodeToString(metadata));
            }
            Correlation.traceparent(event).ifPresent(value -> add(headers, "traceparent", value));
            Correlation.tracestate(event).ifPresent(value -> add(headers, "tracestate", value));
        }
        return headers;
    }

    private static void add(Headers headers, String name, String value) {
        headers.add(name, value, STRING_SCHEMA);
    }

    private String contentType(RecordedEvent event) {
        if (sendsCloudEvents) {
            return "application/cloudevents+json; charset=UTF-8";
        }
        String type = event.contentType();
        return type.isEmpty() ? "application/json" : type;
    }

    /// The producer's own error names no event, and without transactions, later records pass it.
    private void requireFits(String key, byte[] value, Headers headers) {
        long bytes = RECORD_OVERHEAD_BYTES + Utils.utf8Length(key) + (long) value.length;
        for (Header header : headers) {
            bytes +=
                    HEADER_OVERHEAD_BYTES
                            + header.key().length()
                            + Utils.utf8Length((String) header.value());
        }
        if (bytes > bytesMax) {
            throw new IllegalArgumentException(
                    "its record has %s bytes, but %s is %s; raise that together with producer.override.max.request.size and the topic's max.message.bytes"
                            .formatted(bytes, Settings.RECORD_BYTES_MAX, bytesMax));
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
