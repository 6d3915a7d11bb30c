package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.RecordedEvent;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// A stream under its partition key.
record StreamId(String stream, String partitionKey) {
    private static final int DIGEST_BYTES = 16;

    /// {@return the stream of an event, or the stream that a notice is about}
    static StreamId of(RecordedEvent event) {
        String stream = event.stream();
        return new StreamId(
                event.isErasureNotice()
                        ? stream.substring(ReservedNames.NOTICE_PREFIX.length())
                        : stream,
                event.partitionKey());
    }

    /// {@return 32 hexadecimal digits} Names can be too long for an index, and a collation can take
    /// two of them for equal.
    String digest() {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(
                                    (partitionKey + "\n" + stream)
                                            .getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM lacks SHA-256", e);
        }
    }
}
