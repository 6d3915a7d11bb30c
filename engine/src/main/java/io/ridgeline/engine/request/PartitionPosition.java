package io.ridgeline.engine.request;

import io.ridgeline.spi.PartitionId;

/// A position that a client has read up to.
///
/// @param sequence the last sequence; −1 before the first event
public record PartitionPosition(PartitionId partition, int history, long sequence) {}
