package io.ridgeline.engine.log;

import io.ridgeline.spi.NodeId;
import java.util.UUID;

/// A replica that an operator has taken out of service (N9). The configuration names no storage id
/// for its node, so it counts like a lost disk, and is not readmitted.
///
/// @param storageId the storage id that it had
/// @param rebuild whether it must delete its data; it is readmitted under a new storage id.
///   Otherwise it is drained until the operator returns it
public record Suspension(NodeId node, UUID storageId, boolean rebuild) {}
