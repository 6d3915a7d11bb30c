package io.ridgeline.engine.log;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The part of a configuration that ends its partition, and defines the first entry of each child
/// (E4). The first configuration with it is the *end entry*, and all later ones repeat it.
///
/// Layout: varint index, epoch and history, zigzag last sequence, varint number of children, each a
/// u32 partition and a configuration with its length.
///
/// @param history the history of the parent at its end
/// @param children the first configuration of each child
public record EndEntry(
        PartitionEnd end, int history, SortedMap<PartitionId, Configuration> children) {
    void encode(ByteWriter out) {
        out.varint(end.position().index());
        out.varint(end.position().epoch());
        out.varint(history);
        out.zigzag(end.lastSequence());
        out.varint(children.size());
        children.forEach((child, first) -> {
            out.u32(child.value());
            out.sized(first.encode());
        });
    }

    static EndEntry decode(ByteReader in) {
        LogPosition position = new LogPosition(in.size(), in.size());
        int history = in.small();
        long lastSequence = in.zigzag();
        SortedMap<PartitionId, Configuration> children = new TreeMap<>();
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            children.put(new PartitionId(in.u32()), Configuration.decode(in.raw(in.count(1))));
        }
        return new EndEntry(
                new PartitionEnd(position, lastSequence, List.copyOf(children.keySet())),
                history,
                children);
    }
}
