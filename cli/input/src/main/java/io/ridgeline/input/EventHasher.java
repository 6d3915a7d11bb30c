package io.ridgeline.input;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Tag;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Hashes the content of events with SHA-256. Generated ids depend on the result, so it must never
/// change.
public final class EventHasher {
    private final MessageDigest digest = sha256();

    /// {@return a new digest}
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has it", e);
        }
    }

    /// {@return a UUID of version 8 (RFC 9562) from the first 16 bytes of a hash}
    public static UUID uuid(byte[] hash) {
        ByteBuffer bytes = ByteBuffer.wrap(hash);
        long high = (bytes.getLong() & 0xFFFF_FFFF_FFFF_0FFFL) | 0x8000L;
        long low = (bytes.getLong() >>> 2) | (1L << 63);
        return new UUID(high, low);
    }

    /// {@return the hash of an event}
    ///
    /// @param scope tells equal events apart, such as their partition key
    public byte[] hash(String scope, String stream, EventData event, @Nullable Instant timestamp) {
        add(scope);
        add(stream);
        add(event.type());
        add(event.data());
        add(event.metadata());
        for (Tag tag : event.tags()) {
            add(tag.key());
            add(tag.value());
        }
        // Hashed only if present, so that the ids of most events do not depend on these fields.
        if (!event.contentType().isEmpty() || event.schemaId() != 0) {
            add(event.contentType());
            add(Integer.toUnsignedString(event.schemaId()));
        }
        add(timestamp == null ? "" : timestamp.toString());
        return digest.digest();
    }

    private void add(String text) {
        add(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Adds a field with its length, so that different fields never have the same hash.
    private void add(byte[] part) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
        digest.update(part);
    }
}
