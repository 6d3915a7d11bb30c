package io.ridgeline.engine.message;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.UUID;

/// Messages that only a coordinator sends, to the other replicas, in the epoch that it coordinates.
public sealed interface FromCoordinator extends PartitionMessage {

    /// Append these entries after `previous`. Without entries, it only tells where the log ends.
    ///
    /// @param previous the position of the entry before the first one
    /// @param watermark the highest position that the coordinator knows to be confirmed
    record ReplicateWrite(
            Header header, LogPosition previous, LogPosition watermark, List<Entry> entries)
            implements FromCoordinator {
        public ReplicateWrite {
            entries = List.copyOf(entries);
        }
    }

    /// Everything up to the watermark is confirmed.
    record ConfirmTransaction(Header header, LogPosition watermark) implements FromCoordinator {}

    /// Are you still in my epoch? Answered by [ToCoordinator.RoundAnswer].
    record RoundRequest(Header header, long round) implements FromCoordinator {}

    /// May I close times up to this horizon? Answered by [ToCoordinator.HorizonGrant].
    record HorizonRequest(Header header, long round, long time) implements FromCoordinator {}

    /// Take over at once.
    ///
    /// @param placed whether an operator or balancing asked for it, so that the partition stays
    ///   there
    record TransferConsent(Header header, boolean placed) implements FromCoordinator {}

    /// Delete your replica: the log proves that it is not needed, and its acknowledgements will
    /// never count again (N8, N9).
    ///
    /// @param removed the storage id of the replica
    record RemovalConsent(Header header, UUID removed) implements FromCoordinator {}

    /// Your disk holds less than it has acknowledged: it was restored from an old copy (H17).
    record MemoryLost(Header header, long acknowledgedIndex) implements FromCoordinator {}
}
