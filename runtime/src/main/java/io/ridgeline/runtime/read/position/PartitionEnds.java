package io.ridgeline.runtime.read.position;

import io.ridgeline.api.v1.SubscribeFrame.PartitionEnded;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.PartitionId;

/// Translates the end of a partition into the message of the API.
public final class PartitionEnds {
    private PartitionEnds() {}

    public static PartitionEnded toMessage(PartitionId partition, PartitionEnd end) {
        return PartitionEnded.newBuilder()
                .setPartition(partition.value())
                .setLastSequence(end.lastSequence())
                .addAllChildren(end.children().stream().map(PartitionId::value).toList())
                .build();
    }
}
