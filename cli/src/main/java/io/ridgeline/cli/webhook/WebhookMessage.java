package io.ridgeline.cli.webhook;

import io.ridgeline.client.CloudEvents;
import io.ridgeline.client.RecordedEvent;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/// The body of a request, and its `webhook-id`.
public final class WebhookMessage {
    private final String id;
    private final String mediaType;
    private final byte[] body;

    private WebhookMessage(List<RecordedEvent> events, String mediaType, byte[] body) {
        id = idOf(events);
        this.mediaType = mediaType;
        this.body = body;
    }

    /// {@return one event, in the structured mode of CloudEvents}
    public static WebhookMessage of(RecordedEvent event) {
        return new WebhookMessage(
                List.of(event), CloudEvents.MEDIA_TYPE, CloudEvents.toJson(event));
    }

    /// {@return at least one event, in the batched mode of CloudEvents}
    public static WebhookMessage ofBatch(List<RecordedEvent> events) {
        ByteArrayOutputStream array = new ByteArrayOutputStream();
        for (RecordedEvent event : events) {
            array.write(array.size() == 0 ? '[' : ',');
            array.writeBytes(CloudEvents.toJson(event));
        }
        array.write(']');
        return new WebhookMessage(events, CloudEvents.BATCH_MEDIA_TYPE, array.toByteArray());
    }

    /// Writers choose the ids of events, so two can be equal, and ordinals repeat in other
    /// clusters. Receivers store the result, so it must stay the same in later releases.
    private static String idOf(List<RecordedEvent> events) {
        ByteBuffer keys = ByteBuffer.allocate(events.size() * 3 * Long.BYTES);
        for (RecordedEvent event : events) {
            keys.putLong(event.id().getMostSignificantBits())
                    .putLong(event.id().getLeastSignificantBits())
                    .putLong(event.ordinal());
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(keys.array());
            return "msg_" + HexFormat.of().formatHex(hash, 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    String id() {
        return id;
    }

    String mediaType() {
        return mediaType;
    }

    byte[] body() {
        return body;
    }
}
