package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.RangeHandler;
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

    /// {@return the range in which a shared group has this stream} Stored positions depend on the
    /// node's function, so it never changes.
    int sharedRange() {
        int hash = stream.hashCode();
        if (!partitionKey.equals(stream)) {
            hash = 31 * hash + partitionKey.hashCode();
        }
        hash = (hash ^ (hash >>> 16)) * 0x85EBCA6B;
        hash = (hash ^ (hash >>> 13)) * 0xC2B2AE35;
        return (int)
                ((Integer.toUnsignedLong(hash ^ (hash >>> 16)) * RangeHandler.SHARED_RANGES)
                        >>> Integer.SIZE);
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
