package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.StreamKey;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A stream whose version 0 is in a log. Rows are ordered by log, and then like
/// [StreamKey#BY_NAME]. The arrays have UTF-8, and never change.
final class NameRow implements Comparable<NameRow> {
    final int logId;
    final byte[] stream;
    final byte[] key;

    /// The index of the entry with the first event.
    final long index;

    NameRow(int logId, byte[] stream, byte[] key, long index) {
        this.logId = logId;
        this.stream = stream;
        this.key = key;
        this.index = index;
    }

    static NameRow of(int logId, StreamKey stream, long index) {
        return new NameRow(logId, utf8(stream.stream()), utf8(stream.partitionKey()), index);
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    StreamKey toStreamKey() {
        return new StreamKey(
                new String(key, StandardCharsets.UTF_8),
                new String(stream, StandardCharsets.UTF_8));
    }

    /// {@return a hash of all fields}
    long checksum() {
        long names = Hashes.mix(Arrays.hashCode(stream)) + Arrays.hashCode(key);
        return Hashes.mix(Hashes.mix(names) + EntryRef.of(logId, index));
    }

    /// Ignores the index.
    @Override
    public int compareTo(NameRow other) {
        if (logId != other.logId) {
            return Integer.compare(logId, other.logId);
        }
        int order = Arrays.compareUnsigned(stream, other.stream);
        return order == 0 ? Arrays.compareUnsigned(key, other.key) : order;
    }
}
