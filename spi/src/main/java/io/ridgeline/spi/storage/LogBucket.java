package io.ridgeline.spi.storage;

import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// A group of partitions that share log files and syncs. All methods belong to one thread, the
/// owner of the bucket.
public interface LogBucket extends AutoCloseable {

    /// {@return the partitions that have data in this bucket}
    SortedSet<PartitionId> partitions();

    /// Opens the log of a partition. If it does not exist, this creates an empty log with a new
    /// storage id.
    ///
    /// @return the log; always the same object for a partition
    /// @throws StorageException of kind `FULL`, `FAILED` or `CLOSED` if a log cannot be created
    PartitionLog open(PartitionId partition);

    /// Removes the log of a partition with all of its data, since other nodes hold the partition
    /// now. The removal is durable after the next sync. The disk space is freed later, by
    /// [#maintain].
    ///
    /// The [PartitionLog] must not be used any more. Its reader, which other threads may still use,
    /// throws [StorageException] of kind `REMOVED`. A later [#open] creates a new log. If the
    /// partition has no log, nothing happens.
    ///
    /// @throws StorageException of kind `FULL` if nothing has changed, `FAILED` or `CLOSED`
    void remove(PartitionId partition);

    /// {@return whether the storage implements [PartitionLog#erase] and [#eraseRemoved]} The
    /// receipt of an erasure names the nodes whose storage does not.
    default boolean canErase() {
        return false;
    }

    /// Destroys all that is left of removed and formatted logs, however little space that frees.
    /// The work is done by [#maintain], or in the background. It must be cheap to call this again
    /// and again.
    ///
    /// @return whether nothing is left, so that no crash brings it back; false unless [#canErase]
    default boolean eraseRemoved() {
        return false;
    }

    /// Tells the storage that a log of this bucket has a version, so that an upgrade is finished:
    /// releases without that version will not run on this data again, and need not be able to read
    /// it. The server calls this after each start, and whenever the highest version rises.
    default void allowFormatsOf(int logVersion) {}

    /// {@return the means to copy this bucket as a whole; empty if the storage has none} Any thread
    /// may ask.
    default Optional<BucketCopier> copier() {
        return Optional.empty();
    }

    /// {@return whether old events arrive faster than the storage can compress them} A replica that
    /// is rebuilt or restored then waits, so that it needs little more space than its source. Any
    /// thread may ask, and it must be cheap. It must become false without further writes.
    default boolean isPackingBehind() {
        return false;
    }

    /// {@return whether the storage is reached through a network}
    ///
    /// Calls may then block for long, so the server makes them only in threads that may wait, and
    /// announces lookups with [PartitionLog#prefetch].
    default boolean isRemote() {
        return false;
    }

    /// {@return whether lookups have lately had to wait for the disk} It must be cheap.
    ///
    /// The server then makes the lookups for an append on other threads first, with the
    /// [PartitionLog#reader]. The storage must cache the pages that these read, so that the owner
    /// of the bucket need not wait when it repeats them.
    default boolean isCold() {
        return false;
    }

    /// {@return whether there are changes that are not synced yet}
    boolean isDirty();

    /// Makes all changes so far, of all partitions in the bucket, survive a power cut. Blocks, but
    /// should need only one write and one fsync. Afterwards, `state().durable()` of each log is
    /// equal to `state().last()`.
    ///
    /// @throws StorageException of kind `FAILED` if the changes may not be durable; then the bucket
    ///   is stopped, because repeating a failed fsync proves nothing (C11)
    void sync();

    /// Begins the next [#sync], so that its owner can serve reads while the disk is busy. The
    /// server runs the returned step on another thread, and calls `sync` once it has ended.
    ///
    /// The step only waits for the disk, and leaves a failure to `sync`. Meanwhile, the owner may
    /// call any method. It hardly ever changes a log then, so such a call may wait for the step.
    /// Since SPI 2.4.
    ///
    /// @return the step; empty if `sync` does all the work
    /// @throws StorageException like `sync`
    default Optional<Runnable> beginSync() {
        return Optional.empty();
    }

    /// Does background work, such as saving watermarks, merging indexes or freeing space. The owner
    /// calls it when it is idle, and from time to time under load. A call takes at most a few
    /// milliseconds.
    ///
    /// Once it has returned false, and until the next change, the storage can tell damage of the
    /// newest entry from a torn write.
    ///
    /// @return whether there is more work to do
    boolean maintain();

    /// {@return the size in bytes up to which the entries of clients can still be appended}
    ///
    /// Some space is reserved for hard states and epoch starts (H18). The number rises again once
    /// the disk has more space.
    long clientBytesFree();

    /// {@return the part of [#clientBytesFree] that new events may take}
    ///
    /// The rest is for trims, erasures and the cluster's own records, and for the work that frees
    /// space after them.
    default long appendBytesFree() {
        return clientBytesFree();
    }

    /// {@return the part of [#clientBytesFree] that events from other replicas may take}
    ///
    /// It should be more than [#appendBytesFree], since a trim reaches a follower only after all
    /// events before it, but leave the space that the background work needs to delete and erase. By
    /// default there is no such limit, and only a full disk refuses them.
    default long replicatedBytesFree() {
        return Long.MAX_VALUE;
    }

    /// {@return the background work that is postponed for lack of space, in words for an operator,
    /// such as "merging the index"} Any thread may ask, and it must not block.
    default List<String> workWithoutSpace() {
        return List.of();
    }

    /// {@return whether the owner is blocked in a call that waits for disk space} Any thread may
    /// ask, and it must be cheap. The server then refuses appends without asking the owner.
    default boolean isBlockedByFullDisk() {
        return false;
    }

    /// Saves everything that is saved lazily, and closes the files. Unsynced changes may be lost.
    /// Further calls have no effect.
    @Override
    void close();
}
