package io.ridgeline.runtime.read.log;

import io.ridgeline.engine.order.OrdinalSearch;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StreamEntries;
import io.ridgeline.spi.storage.support.TrimHistory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// The log of one partition, local or fetched, in one history and up to one confirmed index.
///
/// A storage answers from the entries that it has, so a log that is being rebuilt looks empty or
/// short. Each query here returns a complete result, or throws [RefusedException]: if the replica
/// is not readable, was recovered, or has lost entries up to the index (decision 62).
///
/// The queries are those of [LogReader]. They may block, and throw `StorageException`. Thread-safe.
public record ConfirmedLog(Partition partition, int history, long lastIndex) {

    /// {@return the log in its present history, up to an index that the engine has confirmed}
    public static ConfirmedLog of(Partition partition, long lastIndex) {
        return new ConfirmedLog(partition, partition.published().history(), lastIndex);
    }

    /// {@return the log as a published state describes it}
    public static ConfirmedLog of(Partition partition, PartitionView state) {
        return new ConfirmedLog(partition, state.history(), state.watermark().index());
    }

    /// {@return the log with all entries that this node knows to be confirmed}
    public static ConfirmedLog published(Partition partition) {
        return of(partition, partition.published());
    }

    /// {@return the state of a partition}
    ///
    /// @throws RefusedException if it cannot be read here at the moment
    public static PartitionView readableState(Partition partition) {
        PartitionView state = partition.published();
        if (!state.readable()) {
            throw unreadable(partition);
        }
        return state;
    }

    /// {@return the same history up to another confirmed index}
    public ConfirmedLog upTo(long index) {
        return index == lastIndex ? this : new ConfirmedLog(partition, history, index);
    }

    /// {@return the entries from an index on}
    public List<Entry> entries(long firstIndex, int bytesMax) {
        return query(reader -> reader.entries(firstIndex, lastIndex, bytesMax));
    }

    /// {@return the transactions from a sequence on}
    public List<Entry> transactions(long sequence, Direction direction, int bytesMax) {
        return query(reader -> reader.transactions(sequence, direction, lastIndex, bytesMax));
    }

    /// {@return the transactions from a sequence on that may have selected events}
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, int bytesMax) {
        return query(reader -> reader.select(selection, sequence, direction, lastIndex, bytesMax));
    }

    /// {@return the transactions of a stream from a version on}
    public List<Entry> stream(StreamKey stream, long version, Direction direction, int bytesMax) {
        return query(reader -> reader.stream(stream, version, direction, lastIndex, bytesMax));
    }

    /// {@return the transactions of a stream from a version on, and whether it ends with them}
    public StreamEntries streamPage(StreamKey stream, long version, int bytesMax) {
        return query(reader -> reader.streamPage(stream, version, lastIndex, bytesMax));
    }

    /// {@return the last transaction of a stream}
    public Optional<Entry> last(StreamKey stream) {
        List<Entry> found = stream(stream, Long.MAX_VALUE, Direction.BACKWARD, 1);
        return found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst());
    }

    /// {@return the event with an id under a partition key}
    public Optional<EventLocation> event(String partitionKey, UUID id) {
        return query(reader -> reader.event(partitionKey, id, lastIndex));
    }

    /// {@return an event with an id under any partition key}
    public Optional<EventLocation> event(UUID id) {
        return query(reader -> reader.event(id, lastIndex));
    }

    /// {@return the partition keys that have an event with an id}
    public List<String> keysOfEvent(UUID id) {
        return query(reader -> reader.keysOfEvent(id, lastIndex));
    }

    /// {@return the next candidates for a query}
    public Search.Page search(Search search, int bytesMax) {
        return query(reader -> reader.search(search, lastIndex, bytesMax));
    }

    /// Moves a cursor by a page, and passes on its visible matches.
    ///
    /// @param lastSequence the last sequence up to the index
    public void readMatches(
            QueryCursor cursor,
            long lastSequence,
            int bytesMax,
            BiPredicate<Transaction, Events> onMatch) {
        QueryCursor _ =
                query(reader -> {
                    cursor.read(
                            reader, lastIndex, lastSequence, bytesMax, this::hiddenAmong, onMatch);
                    return cursor;
                });
    }

    /// {@return the next names of streams; no list if the storage has no index of them}
    public Optional<List<StreamKey>> streams(String prefix, StreamKey after, int countMax) {
        return query(reader -> reader.streams(prefix, after, lastIndex, countMax));
    }

    /// {@return false if the log has neither trims nor erasures}
    public boolean mayHaveTrims() {
        return query(LogReader::mayHaveTrims);
    }

    /// {@return the first version that the trims in this log have left, for each stream with any}
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams) {
        return query(reader -> reader.firstVersions(streams, lastIndex));
    }

    /// {@return the ordinal of an event}
    public long ordinalAt(long sequence) {
        return query(reader -> ordinals(reader).ordinalAt(sequence));
    }

    /// {@return the sequence of the last event with at most an ordinal; −1 if there is none}
    ///
    /// @param lastSequence the last event to consider
    public long lastUpTo(long ordinal, long lastSequence) {
        return query(reader -> ordinals(reader).lastUpTo(ordinal, lastSequence));
    }

    private OrdinalSearch ordinals(LogReader reader) {
        return new OrdinalSearch(partition.id(), reader, lastIndex);
    }

    /// {@return the lowest version of a stream that the trims in this log have left}
    public long firstVersion(StreamKey stream) {
        return trimmedOf(stream).firstVersion(stream);
    }

    /// {@return the skipped and trimmed events of a stream}
    public HiddenEvents hidden(StreamKey stream) {
        return hidden(log -> log.trimmedOf(stream));
    }

    /// {@return the skipped and trimmed events among some transactions}
    public HiddenEvents hiddenAmong(List<Entry> transactions) {
        return hidden(log ->
                log.query(reader -> HiddenEvents.among(transactions, reader, log.lastIndex)));
    }

    /// {@return the events among some transactions that a consumer group does not get}
    ///
    /// @param createdOrdinal the time at which the group was created
    public HiddenEvents hiddenFromGroup(List<Entry> transactions, long createdOrdinal) {
        return hidden(log ->
                log.query(reader ->
                        HiddenEvents.forGroup(
                                transactions, reader, log.lastIndex, createdOrdinal)));
    }

    /// {@return the version below which the trims in this log have freed the events of a stream}
    public long freedEnd(StreamKey stream) {
        return query(reader -> new TrimHistory(reader, stream, lastIndex).freedEnd());
    }

    /// {@return the first version of a stream that the trims up to a commit time have left}
    public long firstVersionAt(StreamKey stream, long ordinal) {
        return query(reader -> new TrimHistory(reader, stream, lastIndex).firstVersionAt(ordinal));
    }

    private HiddenEvents trimmedOf(StreamKey stream) {
        return query(reader -> HiddenEvents.of(stream, reader, lastIndex));
    }

    private HiddenEvents hidden(Function<ConfirmedLog, HiddenEvents> trims) {
        HiddenEvents own = withDescendants(trims).skipping(partition.published().skipped());
        return partition.parents().isEmpty() ? own : own.inheriting(this::skippedInAncestors);
    }

    private List<SkippedEvents> skippedInAncestors() {
        return partition.ancestors().stream().map(each -> each.published().skipped()).toList();
    }

    /// The trims of the descendants on this node reach the partition a moment later (E12).
    private HiddenEvents withDescendants(Function<ConfirmedLog, HiddenEvents> trims) {
        HiddenEvents found = trims.apply(this);
        for (Partition child : partition.begunChildren()) {
            if (child.servesReads() && child.published().readable()) {
                found = found.plus(published(child).withDescendants(trims));
            }
        }
        return found;
    }

    private <T> T query(Function<LogReader, T> query) {
        Partition.Deletion before = partition.lastDeletion();
        requireWhole(before);
        T result = query.apply(partition.reader());
        requireWhole(before);
        return result;
    }

    /// The index can be ahead of the published watermark for a moment, so that proves a loss only
    /// below the end of a deleted log.
    private void requireWhole(Partition.Deletion deletion) {
        PartitionView state = readableState(partition);
        long neededIndex =
                deletion.history() == history ? Math.min(lastIndex, deletion.lastIndex()) : 0;
        if (state.history() != history
                || state.watermark().index() < neededIndex
                || deletion.count() != partition.lastDeletion().count()) {
            throw unreadable(partition);
        }
    }

    private static RefusedException unreadable(Partition partition) {
        return new RefusedException(PartitionRefusals.unreadable(partition.id()));
    }
}
