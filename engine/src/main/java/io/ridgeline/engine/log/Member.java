package io.ridgeline.engine.log;

import io.ridgeline.spi.NodeId;
import java.util.UUID;

/// A member of a partition's replica set. Its acknowledgements and promises count only under this
/// storage id.
public record Member(NodeId node, UUID storageId) {
    /// A storage id that no replica has.
    public static final UUID NO_STORAGE = new UUID(0, 0);
}
