package io.ridgeline.client.internal;

import io.ridgeline.api.forms.ReservedNames;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Maps partition keys to slots as the server does: the upper 16 bits of the key's XXH64 (UTF-8,
/// seed 0). The code is repeated here because the server's modules need a newer Java version than
/// the client.
public final class Slots {
    public static final int COUNT = 65_536;

    private static final long PRIME_1 = 0x9E3779B185EBCA87L;
    private static final long PRIME_2 = 0xC2B2AE3D27D4EB4FL;
    private static final long PRIME_3 = 0x165667B19E3779F9L;
    private static final long PRIME_4 = 0x85EBCA77C2B2AE63L;
    private static final long PRIME_5 = 0x27D4EB2F165667C5L;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private Slots() {}

    public static int slotOf(String partitionKey) {
        return slotOf(Utf8.encode(partitionKey));
    }

    /// {@return the slot of a stream}
    ///
    /// @param partitionKey empty if it is the stream's name
    public static int slotOf(String stream, String partitionKey) {
        return slotOf(partitionKey.isEmpty() ? stream : partitionKey);
    }

    public static int slotOf(byte[] partitionKey) {
        return (int) (hash(partitionKey, 0) >>> 48);
    }

    public static long hash(byte[] key, long seed) {
        int at = 0;
        long hash = seed + PRIME_5;
        if (key.length >= 32) {
            long[] lanes = {seed + PRIME_1 + PRIME_2, seed + PRIME_2, seed, seed - PRIME_1};
            for (; at <= key.length - 32; at += 32) {
                for (int i = 0; i < 4; i++) {
                    lanes[i] = round(lanes[i], (long) LONGS.get(key, at + 8 * i));
                }
            }
            hash =
                    Long.rotateLeft(lanes[0], 1)
                            + Long.rotateLeft(lanes[1], 7)
                            + Long.rotateLeft(lanes[2], 12)
                            + Long.rotateLeft(lanes[3], 18);
            for (long lane : lanes) {
                hash = (hash ^ round(0, lane)) * PRIME_1 + PRIME_4;
            }
        }
        hash += key.length;
        for (; at <= key.length - 8; at += 8) {
            hash ^= round(0, (long) LONGS.get(key, at));
            hash = Long.rotateLeft(hash, 27) * PRIME_1 + PRIME_4;
        }
        if (at <= key.length - 4) {
            hash ^= ((int) INTS.get(key, at) & 0xFFFFFFFFL) * PRIME_1;
            hash = Long.rotateLeft(hash, 23) * PRIME_2 + PRIME_3;
            at += 4;
        }
        for (; at < key.length; at++) {
            hash ^= (key[at] & 0xFF) * PRIME_5;
            hash = Long.rotateLeft(hash, 11) * PRIME_1;
        }
        hash ^= (hash >>> 33);
        hash *= PRIME_2;
        hash ^= hash >>> 29;
        hash *= PRIME_3;
        return hash ^ hash >>> 32;
    }

    private static long round(long accumulator, long input) {
        return Long.rotateLeft(accumulator + input * PRIME_2, 31) * PRIME_1;
    }

    /// {@return the default partition key of the metadata or the snapshots of a stream, which is
    /// that stream; null for other names}
    public static @Nullable String keyOfSubject(String stream) {
        if (stream.startsWith(ReservedNames.SNAPSHOT_PREFIX)) {
            return stream.substring(ReservedNames.SNAPSHOT_PREFIX.length());
        }
        return stream.startsWith(ReservedNames.METADATA_PREFIX)
                ? stream.substring(ReservedNames.METADATA_PREFIX.length())
                : null;
    }
}
