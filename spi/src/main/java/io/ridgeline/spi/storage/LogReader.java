package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Reads the log of a partition. Any thread may call it while the owner appends. Calls may block on
/// the disk.
///
/// Queries see all entries up to `lastIndex`, durable or not. To show only confirmed entries, pass
/// the index of the watermark. Confirmed entries change only by [Entry#purge] and [ErasedEntries],
/// while a truncation may remove others between two calls.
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
    /// The first version of a stream in this log need not be 0: after a split or merge, a stream
    /// continues the versions that it had in the parent partition.
    ///
    /// @param version the version to start at, like `sequence` in [#transactions]. Below the first
    ///   version in this log, a forward read starts at the first one, and a backward read is empty
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax as for [#entries]
    List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax);

    /// Reads a stream forward like [#stream], and tells whether it ends there. A storage that knows
    /// this saves each read of a whole stream the query that finds nothing.
    ///
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax as for [#entries]
    default StreamEntries streamPage(StreamKey stream, long version, long lastIndex, int bytesMax) {
        List<Entry> entries = stream(stream, version, Direction.FORWARD, lastIndex, bytesMax);
        return new StreamEntries(entries, entries.isEmpty());
    }

    /// Finds the event with an id under a partition key.
    ///
    /// @param lastIndex the last index, inclusive
    Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex);

    /// Finds an event by its id alone. If the id exists under several partition keys, any of these
    /// events is returned.
    ///
    /// @param lastIndex the last index, inclusive
    Optional<EventLocation> event(UUID id, long lastIndex);

    /// Finds all partition keys that have an event with an id, in any order.
    ///
    /// The default scans the log if it has such an event, so a storage with an index of ids should
    /// override it.
    ///
    /// @param lastIndex the last index, inclusive
    default List<String> keysOfEvent(UUID id, long lastIndex) {
        List<String> keys = new ArrayList<>();
        boolean hasMore = event(id, lastIndex).isPresent();
        for (long next = 0; hasMore; ) {
            List<Entry> page = transactions(next, Direction.FORWARD, lastIndex, 1 << 20);
            for (Entry entry : page) {
                Transaction transaction = entry.transaction();
                for (Events event = transaction.events(); event.next(); ) {
                    if (event.id().equals(id)) {
                        keys.add(transaction.partitionKey());
                    }
                }
                next = transaction.lastSequence() + 1;
            }
            hasMore = !page.isEmpty();
        }
        return keys;
    }

    /// Searches a limited part of the log for the transactions that may match a query.
    ///
    /// The default scans the log. A storage with an index by (key, tag) and (key, type) examines,
    /// for each item of the query, about as many events as its rarest tag has in the range (D5).
    ///
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax the total size of the candidates after which to stop
    default Search.Page search(Search search, long lastIndex, int bytesMax) {
        List<Entry> next =
                transactions(search.afterSequence() + 1, Direction.FORWARD, lastIndex, bytesMax);
        if (next.isEmpty()) {
            return Search.Page.END;
        }
        long lastSequence = next.getLast().transaction().lastSequence();
        return new Search.Page(
                next,
                lastSequence,
                (int) (lastSequence - search.afterSequence()),
                next.getLast().index() == lastIndex);
    }

    /// Reads transactions like [#transactions], but may omit those without a selected event. The
    /// caller checks each event, since an index is only a hint, and continues after the last
    /// transaction of the result. Purged events need not be found by their tags. If they are not
    /// found by their stream and type either, the revisions of KurrentDB's `$ce-` and `$et-`
    /// streams change with each purge.
    ///
    /// The default omits nothing. A storage with an index returns little more than the transactions
    /// that match, and ends a long search without a match with any transaction that it has reached.
    ///
    /// @param sequence as for [#transactions]; the first transaction need not contain it
    /// @param lastIndex the last index, inclusive
    /// @param bytesMax as for [#entries]
    /// @return empty only if no selected event is left in that direction
    default List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        return transactions(sequence, direction, lastIndex, bytesMax);
    }

    /// Lists the streams whose version 0 is in this log, in the order [StreamKey#BY_NAME]. Trimmed
    /// streams are included, but not the streams that record trims.
    ///
    /// @param prefix the beginning of their ids; empty for all
    /// @param after the stream after which to begin, which need not exist; one with empty names for
    ///   the start
    /// @param lastIndex the last index, inclusive
    /// @param countMax the number of streams, from 1; the result has fewer only at the end
    /// @return no list if the storage has no index of the names, which is the default. The server
    ///   then scans the log, and lists streams by age
    default Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        return Optional.empty();
    }

    /// {@return false if the log has no entry of kind [EntryKind#TRIM]}
    ///
    /// Every read asks this, to avoid [#firstVersions], so it must be cheap. True is always a
    /// correct answer.
    default boolean mayHaveTrims() {
        return true;
    }

    /// Looks up the last [Trim] of some streams. The other queries ignore trims: their callers hide
    /// the deleted events. A storage may purge only those that a trim has [freed][Trim#freedEnd].
    ///
    /// @param lastIndex the last index, inclusive
    /// @return the first version that remains, for each of the streams that has a trim
    default Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        Map<StreamKey, Long> versions = new HashMap<>();
        for (StreamKey stream : streams) {
            List<Entry> last =
                    stream(Trim.streamOf(stream), Long.MAX_VALUE, Direction.BACKWARD, lastIndex, 1);
            if (!last.isEmpty()) {
                versions.put(stream, Trim.firstVersion(last.getFirst().transaction()));
            }
        }
        return versions;
    }
}
