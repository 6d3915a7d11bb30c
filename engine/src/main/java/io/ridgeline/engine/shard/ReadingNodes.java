package io.ridgeline.engine.shard;

import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The nodes whose readers have lately waited for new events. They hear of commits at once, while
/// the others wait for the next message. This decides only when a node is told, never what.
final class ReadingNodes {
    private static final long REMEMBER_NANOS = 5_000_000_000L;

    /// The closed times that follow a request unasked. The limit keeps a reader of rare events from
    /// costing all other writes a message.
    private static final int UNASKED_MAX = 16;

    private final Map<NodeId, Reader> byNode = new TreeMap<>();

    private static final class Reader {
        long heardAtNanos;
        int unaskedLeft;
    }

    /// @param isOrdered whether the node has asked for a closed time
    void onRequest(NodeId node, boolean isOrdered, long nowNanos) {
        Reader reader = byNode.computeIfAbsent(node, _ -> new Reader());
        reader.heardAtNanos = nowNanos;
        reader.unaskedLeft = isOrdered ? UNASKED_MAX : reader.unaskedLeft;
    }

    boolean contains(NodeId node, long nowNanos) {
        Reader reader = byNode.isEmpty() ? null : byNode.get(node);
        return reader != null && nowNanos - reader.heardAtNanos < REMEMBER_NANOS;
    }

    /// {@return the nodes that get a closed time without asking, this time}
    List<NodeId> takeUnasked(long nowNanos) {
        if (byNode.isEmpty()) {
            return List.of();
        }
        byNode.values().removeIf(reader -> nowNanos - reader.heardAtNanos >= REMEMBER_NANOS);
        List<NodeId> nodes = new ArrayList<>();
        byNode.forEach((node, reader) -> {
            if (reader.unaskedLeft > 0) {
                reader.unaskedLeft--;
                nodes.add(node);
            }
        });
        return nodes;
    }
}
