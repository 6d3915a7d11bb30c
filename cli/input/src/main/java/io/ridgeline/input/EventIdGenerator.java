package io.ridgeline.input;

import io.ridgeline.client.EventData;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Generates ids for events without one: UUIDs of version 8 (RFC 9562) from a SHA-256 hash of the
/// content and the number of equal events before it in the input.
///
/// A second import of the same input therefore gets the same ids, even if lines were added
/// anywhere, and equal lines remain different events. Line numbers would not do: a single inserted
/// line would change all ids after it. `import` also marks the ids of anonymous events with their
/// input.
final class EventIdGenerator {
    private final RepeatedLineCounter occurrences = new RepeatedLineCounter();
    private final EventHasher hasher = new EventHasher();
    private final MessageDigest digest = EventHasher.sha256();

    private final @Nullable Mac secret;

    /// @param secret the key of an HMAC over each hash, so that an id confirms no guess of the
    ///   content; empty for none
    EventIdGenerator(String secret) {
        this.secret = secret.isEmpty() ? null : hmac(secret);
    }

    private static Mac hmac(String secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(
                    new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HMAC-SHA256", e);
        }
    }

    UUID of(String partitionKey, String stream, EventData event, @Nullable Instant timestamp) {
        byte[] hash = hasher.hash(partitionKey, stream, event, timestamp);
        long before = occurrences.countAndAdd(ByteBuffer.wrap(hash).getLong(16));
        if (before > 0) {
            digest.update(hash);
            digest.update(ByteBuffer.allocate(Long.BYTES).putLong(before).flip());
            hash = digest.digest();
        }
        return EventHasher.uuid(secret == null ? hash : secret.doFinal(hash));
    }
}
