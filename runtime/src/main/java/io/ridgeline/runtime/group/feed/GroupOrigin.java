package io.ridgeline.runtime.group.feed;

import io.ridgeline.api.v1.GroupDefinition;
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
/// @param firstVersion so are those below this version, for a group of one stream
public record GroupOrigin(long after, SortedMap<PartitionId, Long> byPartition, long firstVersion) {
    /// The first version is stored as the place in a partition that never exists, and counts down
    /// from the highest ordinal. Release 0.4 then passes it on, and ignores it.
    private static final PartitionId FIRST_VERSION = new PartitionId(Integer.MAX_VALUE);

    /// {@return an origin without places}
    public static GroupOrigin after(long ordinal) {
        return new GroupOrigin(ordinal, new TreeMap<>(), 0);
    }

    /// {@return the origin with places that [#places] has encoded}
    public static GroupOrigin of(long after, ByteBuffer places) {
        SortedMap<PartitionId, Long> byPartition = new TreeMap<>();
        for (ByteReader in = new ByteReader(places.duplicate()); in.remaining() > 0; ) {
            byPartition.put(new PartitionId(in.small()), in.size());
        }
        Long countdown = byPartition.remove(FIRST_VERSION);
        return new GroupOrigin(
                after, byPartition, countdown == null ? 0 : Long.MAX_VALUE - countdown);
    }

    /// {@return this origin with the first version that the definition of a new group asks for}
    public GroupOrigin forNew(GroupDefinition definition) {
        String version = definition.getLabelsOrDefault(GroupSelection.FIRST_VERSION_LABEL, "");
        return !definition.getStream().isEmpty() && version.matches("[0-9]{1,18}")
                ? new GroupOrigin(after, byPartition, Long.parseLong(version))
                : this;
    }

    /// {@return the stored form of all but [#after]: pairs of varints}
    public ByteBuffer places() {
        ByteWriter out = new ByteWriter(16);
        byPartition.forEach((partition, ordinal) -> {
            if (ordinal > after) {
                out.varint(partition.value());
                out.varint(ordinal);
            }
        });
        if (firstVersion > 0) {
            out.varint(FIRST_VERSION.value());
            out.varint(Long.MAX_VALUE - firstVersion);
        }
        return out.finish();
    }
}
