package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.XxHash64;
import java.nio.charset.StandardCharsets;

/// Hashes event ids and streams to the 64-bit keys of the index. Keys may collide, so each query
/// compares the entries that it finds with what it is looking for.
///
/// The upper 32 bits of an event's key are a hash of its id, and the lower 32 bits one of its
/// partition key. So an event can be found without its partition key.
final class Hashes {
    /// The number of upper bits of a key that sorted runs store. For an event, these are 32 bits of
    /// the id and 16 of the partition key.
    static final int STORED_BITS = 48;

    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final long seed;

    /// @param seed a random number for each bucket, so that nobody can choose names that collide
    Hashes(long seed) {
        this.seed = seed;
    }

    /// {@return a number that makes the keys of one log differ from those of all others}
    long logSalt(int logId) {
        return mix(seed + logId * GOLDEN);
    }

    /// {@return the hash of a partition key or of a stream's name}
    long text(String text) {
        return XxHash64.hash(text.getBytes(StandardCharsets.UTF_8), seed);
    }

    /// {@return the key of an event}
    ///
    /// @param partitionKey the hash of its partition key
    /// @param high the upper half of its id
    /// @param low the lower half of its id
    static long id(long logSalt, long partitionKey, long high, long low) {
        long id = mix(mix(high ^ logSalt) + low * GOLDEN);
        return (id & 0xFFFF_FFFF_0000_0000L) | partitionKey >>> 32;
    }

    /// {@return the key of a stream}
    ///
    /// @param partitionKey the hash of its partition key
    long stream(long logSalt, long partitionKey, StreamKey stream) {
        long name =
                stream.stream().equals(stream.partitionKey())
                        ? partitionKey
                        : text(stream.stream());
        return mix(mix(name ^ logSalt) + partitionKey * GOLDEN);
    }

    /// {@return the seed for the terms under a partition key}
    ///
    /// @param partitionKey the hash of the key
    static long termSeed(long logSalt, long partitionKey) {
        return mix(partitionKey ^ logSalt);
    }

    /// {@return the key under which the trims of a log are listed}
    static long trims(long logSalt) {
        return mix(logSalt + GOLDEN);
    }

    /// {@return the key under which the entries with locks of a log are listed}
    static long locks(long logSalt) {
        return mix(logSalt - GOLDEN);
    }

    /// {@return a number of which each bit depends on all bits of the argument}
    static long mix(long value) {
        long mixed = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
