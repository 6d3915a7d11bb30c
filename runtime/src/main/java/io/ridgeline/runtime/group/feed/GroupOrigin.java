package io.ridgeline.runtime.group.feed;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/// The start of a group, as ordinals, which stay valid after a restore.
///
/// @param after all events up to this ordinal are left out
/// @param byPartition so are those up to these ordinals, for a start with a place in each partition
public record GroupOrigin(long after, SortedMap<PartitionId, Long> byPartition) {

    /// {@return an origin without places}
    public static GroupOrigin after(long ordinal) {
        return new GroupOrigin(ordinal, new TreeMap<>());
    }

    /// {@return the origin with places that [#places] has encoded}
    public static GroupOrigin of(long after, ByteBuffer places) {
        SortedMap<PartitionId, Long> byPartition = new TreeMap<>();
        for (ByteReader in = new ByteReader(places.duplicate()); in.remaining() > 0; ) {
            byPartition.put(new PartitionId(in.small()), in.size());
        }
        return new GroupOrigin(after, byPartition);
    }

    /// {@return the stored form of [#byPartition]: pairs of varints}
    public ByteBuffer places() {
        ByteWriter out = new ByteWriter(16);
        byPartition.forEach((partition, ordinal) -> {
            if (ordinal > after) {
                out.varint(partition.value());
                out.varint(ordinal);
            }
        });
        return out.finish();
    }
}
