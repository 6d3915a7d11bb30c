package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.Optional;
import java.util.UUID;

/// The log of one partition on this node. All methods belong to the thread that owns the bucket;
/// only the [#reader] may be used by any thread.
///
/// Changes are visible at once, and durable after the bucket's next [LogBucket#sync].
///
/// After a failed write or sync, the whole bucket is stopped: all methods that change something
/// throw [StorageException] of kind `CLOSED`, while reads continue to work.
public interface PartitionLog {

    /// {@return the current state; cheap enough to be called for each message}
    LogState state();

    /// Appends an entry at the end of the log.
    ///
    /// The versions of a stream rise, but need not begin at 0: in the child of a split or merge,
    /// they continue those of the parent.
    ///
    /// @param entry its index must be one above the last one, and its epoch must not be lower than
    ///   the last one; if it has events, they must begin at the next sequence
    /// @throws IllegalArgumentException if the entry does not follow the last one
    /// @throws StorageException of kind `FULL` or `TOO_LARGE` if nothing has changed, or `FAILED`
    void append(Entry entry);

    /// Removes all entries after an index, also from the results of [#lastVersion] and [#find].
    /// Once a later sync has succeeded, the removed entries never return, whenever the process
    /// ends.
    ///
    /// @param lastIndex the last index to keep, not below the watermark
    /// @throws IllegalArgumentException if the index is below the watermark
    void truncateAfter(long lastIndex);

    /// Replaces the hard state. Once the bucket's next sync has succeeded, the storage never
    /// returns an older hard state. If it cannot read the newest one, the replica is blank (C8).
    void saveHardState(HardState hardState);

    /// Raises the watermark. It may be saved later, and the saved watermark never exceeds the
    /// durable log (H9). A lower watermark than the current one is ignored.
    ///
    /// @param watermark the position of an entry in this log
    /// @throws IllegalArgumentException if the log has no such entry
    void confirm(LogPosition watermark);

    /// Restores the identity that the replica had before it became blank. Only for offline repairs,
    /// of a storage that [EventStorageProvider#repair] has opened. The change is durable when this
    /// returns.
    ///
    /// @param storageId the storage id that the log's configuration names
    /// @param hardState the new hard state, since the replica may have forgotten promises
    /// @throws UnsupportedOperationException if the storage does not support offline repairs
    default void restore(UUID storageId, HardState hardState) {
        throw new UnsupportedOperationException("this storage does not support offline repairs");
    }

    /// Gives the replica another storage id, and keeps everything else. Durable with the next sync.
    /// The server calls it when its data may be an older copy.
    ///
    /// @throws UnsupportedOperationException if the storage supports neither this nor [#restore]
    default void changeStorageId(UUID storageId) {
        restore(storageId, state().hardState());
    }

    /// Makes the replica blank: removes all entries and the hard state, and creates a new storage
    /// id. Durable with the next sync. The disk space is freed later, by [LogBucket#maintain].
    ///
    /// The [#reader] stays valid. Each of its queries sees either the old log or the new one.
    void format();

    /// Replaces a damaged entry. The storage verifies that the new entry agrees with everything
    /// that it still knows of the old one.
    ///
    /// @param entry an entry that another replica has confirmed at this index
    /// @return true if the entry was damaged and is repaired now
    /// @throws StorageException of kind `FULL` if nothing has changed, or `FAILED`
    boolean repair(Entry entry);

    /// Destroys erased content, if the storage [can][LogBucket#canErase]. The work is done by
    /// [LogBucket#maintain], or in the background. The server hides the content meanwhile.
    ///
    /// The storage puts each [ErasedEntries#replacement] in the place of its entry. It also
    /// destroys all other traces: the index entries of the tags, checksums of the old content, and
    /// copies, such as those that were truncated or repaired. Every storage must accept entries
    /// that arrive in their erased form, with [#append] or [#repair].
    ///
    /// The server calls this after it has opened a log with confirmed erasures, and after each
    /// further one. [ErasedEntries#lastIndex] is at or below the watermark, so it can be lower than
    /// before a crash.
    ///
    /// @param erased the content of all erasures up to its last index
    default void erase(ErasedEntries erased) {}

    /// {@return the highest [ErasedEntries#lastIndex] whose content is destroyed, so that no crash
    /// brings it back; 0 if there is none} It must be cheap. After a start, it may be lower until
    /// the storage has checked its data again.
    default long erasedIndex() {
        return 0;
    }

    /// {@return the epoch of the entry at an index; 0 for index 0, and −1 if there is no entry}
    long epochAt(long index);

    /// {@return the last entry of kind [EntryKind#CONFIGURATION] at or before an index}
    Optional<Entry> configuration(long lastIndex);

    /// {@return the last entry of kind [EntryKind#LOCKS], confirmed or not} Each takeover asks for
    /// it, so it must not scan the log.
    Optional<Entry> lastLocks();

    /// Announces that the streams and the event ids of a transaction will be looked up soon, with
    /// [#lastVersion] and [#find]. A remote storage can then fetch the answers for many
    /// transactions at once.
    default void prefetch(Transaction transaction) {}

    /// Announces a [LogReader#search] up to the end of the log, for the condition of an append.
    default void prefetch(Search search) {}

    /// {@return false if [#lastVersion] will not read from the disk for a stream} Asked only while
    /// the bucket [is cold][LogBucket#isCold]. A wrong answer only costs time.
    default boolean mayReadLastVersion(StreamKey stream) {
        return true;
    }

    /// {@return false if [#find] will not read from the disk for an event} Asked like
    /// [#mayReadLastVersion].
    default boolean mayReadToFind(String partitionKey, UUID id) {
        return true;
    }

    /// {@return false if a [LogReader#search] up to the end of the log will not read from the disk}
    /// Asked like [#mayReadLastVersion].
    default boolean mayReadToSearch(Search search) {
        return true;
    }

    /// {@return the version of a stream's last event, unconfirmed events included; −1 if the stream
    /// has no events}
    long lastVersion(StreamKey stream);

    /// {@return false if [#find] would find none of a transaction's events}
    ///
    /// Nearly all transactions are new, so a storage can make appends faster with a check that
    /// needs no event. True is always a correct answer.
    default boolean mayContainAny(Transaction transaction) {
        return true;
    }

    /// {@return the event with an id under a partition key, unconfirmed events included}
    Optional<EventLocation> find(String partitionKey, UUID id);

    /// {@return the queries that any thread may use}
    LogReader reader();

    /// {@return the same queries, only for the owner of the bucket}
    ///
    /// A failure on that thread stops the bucket. So a remote storage waits here for the end of an
    /// outage, whereas [#reader] may give up.
    default LogReader ownerReader() {
        return reader();
    }
}
