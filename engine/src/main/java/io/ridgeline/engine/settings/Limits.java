package io.ridgeline.engine.settings;

/// The limits of a shard's queues, buffers and messages.
///
/// @param pendingEntriesMax the writes of a partition that are ordered but not confirmed
/// @param waitingMax the replies of a partition that wait for a round or the watermark, and the
///   writes that are held during a transfer
/// @param forwardedMax the requests that wait for another node's answer
/// @param transactionBytesMax the size of an encoded transaction
/// @param replicateBytesMax the entries in one `ReplicateWrite`; a single entry may be larger
/// @param windowBytesMax the entries in flight to one replica of a partition, in bytes
/// @param windowEntriesMax the same as a number; a replica that is further behind is lagging
/// @param pageBytesMax the entries in one page for a lagging replica; a single entry may be larger
/// @param bulkBytesPerTurnMax the pages that a shard serves in one turn
/// @param bufferEntriesMax the entries in a partition's write buffer
/// @param frameBytesMax the size of a batch of messages; a single message may be larger
/// @param messageBytesMax the largest frame that the transport carries
/// @param digestEntriesMax the partitions in one heartbeat
/// @param hopsMax the number of times that a request is forwarded
/// @param behindEntriesMax a replica whose log is further behind the best one lets that one take
///   over
/// @param epochStepMax an epoch that is further above the promised one is refused as a bug or
///   attack
/// @param copyBytesPerSecondMax the rate at which the shard copies logs for replicas that do not
///   vote yet
/// @param memory the memory for all partitions of the shard together
public record Limits(
        int pendingEntriesMax,
        int waitingMax,
        int forwardedMax,
        int transactionBytesMax,
        int replicateBytesMax,
        long windowBytesMax,
        int windowEntriesMax,
        int pageBytesMax,
        long bulkBytesPerTurnMax,
        int bufferEntriesMax,
        int frameBytesMax,
        int messageBytesMax,
        int digestEntriesMax,
        int hopsMax,
        long behindEntriesMax,
        long epochStepMax,
        long copyBytesPerSecondMax,
        MemoryShares memory) {

    /// Limits that suit a node with 256 MB of heap.
    public static final Limits DEFAULT =
            new Limits(
                    8_192,
                    8_192,
                    8_192,
                    4 << 20,
                    512 << 10,
                    8L << 20,
                    16_384,
                    256 << 10,
                    1L << 20,
                    8_192,
                    2 << 20,
                    8 << 20,
                    2_000,
                    3,
                    50_000,
                    1L << 32,
                    64L << 20,
                    MemoryShares.DEFAULT);
}
