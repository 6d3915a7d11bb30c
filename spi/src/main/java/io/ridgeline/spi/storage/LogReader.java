package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Reads the log of a partition. Any thread may call it while the owner appends. Calls may block on
/// the disk.
///
/// Queries see all entries up to `lastIndex`, durable or not. To show only confirmed entries, pass
/// the index of the watermark. Confirmed entries never change, while a truncation may remove others
/// between two calls.
///
/// Every entry that comes from the disk is verified by its checksum. A damaged entry is never
/// returned: the query returns the entries before it, or throws [StorageException] of kind
/// `DAMAGED` if it is the first one.
///
/// The number of disk reads of a query is limited, however long the log is.
public interface LogReader {

    /// Reads entries in log order.
    ///
    /// @param firstIndex the first index, from 1
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax the total size after which to stop; if there is an entry, at least one is
    ///   returned
    /// @return consecutive entries; empty if there is none at `firstIndex`
    List<Entry> entries(long firstIndex, long lastIndex, int bytesMax);

    /// Reads entries like [#entries], to verify them: durable ones come from the disk, not from a
    /// cache of the storage. A storage that keeps confirmed entries in a cache must override this.
    ///
    /// @return the entries before the first damaged one, which [PartitionLog#repair] then accepts;
    ///   empty if that is the first one
    /// @throws StorageException of kind `DAMAGED` only for damage that no entry can repair, such as
    ///   that of an index
    default List<Entry> storedEntries(long firstIndex, long lastIndex, int bytesMax) {
        try {
            return entries(firstIndex, lastIndex, bytesMax);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            return List.of();
        }
    }

    /// Reads the transactions with the events of the partition from a sequence on. Entries without
    /// events are omitted.
    ///
    /// @param sequence the sequence to start at, which the first transaction contains. Forward, the
    ///   result is empty above the last sequence, and a negative number means 0. Backward, the
    ///   result is empty below 0, and a number above the last sequence means the last one
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax as for [#entries]
    List<Entry> transactions(long sequence, Direction direction, long lastIndex, int bytesMax);

    /// Reads the transactions with the events of a stream from a version on. They may contain
    /// events of other streams, too.
    ///
    /// @param version the version to start at, like `sequence` in [#transactions]
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax as for [#entries]
    List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax);

    /// Finds the event with an id under a partition key.
    ///
    /// @param lastIndex the last index, inclusive
    Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex);

    /// Finds an event by its id alone. If the id exists under several partition keys, any of these
    /// events is returned.
    ///
    /// @param lastIndex the last index, inclusive
    Optional<EventLocation> event(UUID id, long lastIndex);
}
