package io.ridgeline.engine.state;

import io.ridgeline.spi.NodeId;
import java.util.List;

/// The nodes that should hold a partition.
///
/// This is only a wish. The partition's log says which replicas count, and its coordinator changes
/// them one after the other until the log names these nodes.
///
/// @param nodes not empty. In a layout, the first one should coordinate the partition
/// @param mayBeginLog whether these nodes may begin the log of the partition. Only its founders
///   may, before the first layout. Otherwise, after the partition has moved, empty replicas could
///   agree that it has no log, and begin a second one (N2)
public record Placement(List<NodeId> nodes, boolean mayBeginLog) {
    public Placement {
        nodes = List.copyOf(nodes);
    }
}
