package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/// The stored form of the latest start time of each peer: a varint count, and for each its name and
/// a u64.
final class PeerStarts {
    static final String NAME = "peer-starts";

    private PeerStarts() {}

    static ByteBuffer encode(SortedMap<NodeId, Long> starts) {
        ByteWriter out = new ByteWriter(256);
        out.varint(starts.size());
        starts.forEach((node, startedAt) -> {
            out.string(node.name());
            out.u64(startedAt);
        });
        return out.finish();
    }

    static SortedMap<NodeId, Long> decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        SortedMap<NodeId, Long> starts = new TreeMap<>();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            starts.put(FoundingFacts.node(in.string()), in.u64());
        }
        return starts;
    }
}
