package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.StreamVersionLookup;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.support.FilterTerm;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Reads the events with a stream prefix by merging their streams, if a partition has only a few of
/// them. The index of categories cannot tell `orders-42` from other orders, and knows nothing about
/// a prefix without a separator. Not thread-safe.
final class FewStreams {
    private static final int STREAMS_MAX = 8;

    /// A shorter range is cheaper to read than to find the position in each stream.
    private static final int EVENTS_MIN = 1_000;

    private static final StreamKey START = new StreamKey("", "");

    private final boolean isForward;
    private final List<String> prefixes;

    /// False once it is known that another index, or none, must be used.
    private boolean mayHelp;

    FewStreams(Direction direction, Selection selection) {
        this.isForward = direction == Direction.FORWARD;
        this.prefixes = selection.streamPrefixes();
        mayHelp =
                selection.query().equals(Query.ALL)
                        && prefixes.size() <= STREAMS_MAX
                        && !prefixes.stream().allMatch(FewStreams::isCategory)
                        // The streams that record trims, and lost events, are not listed.
                        && prefixes.stream()
                                .noneMatch(prefix ->
                                        prefix.isEmpty() || SystemNames.isReserved(prefix));
    }

    private static boolean isCategory(String prefix) {
        return FilterTerm.Category.covering(prefix)
                .filter(each -> each.prefix().equals(prefix))
                .isPresent();
    }

    /// {@return the next transactions of the streams from a sequence on; no list if this way of
    /// reading does not suit the filter} May block on the disk.
    ///
    /// @param eventsLeft the number of events of the partition from that sequence on
    Optional<List<Entry>> read(ConfirmedLog log, long sequence, long eventsLeft, int bytesMax) {
        if (!mayHelp || eventsLeft < EVENTS_MIN) {
            return Optional.empty();
        }
        Optional<Set<StreamKey>> streams = streams(log);
        mayHelp = streams.isPresent();
        return streams.map(found -> merge(log, found, sequence, bytesMax));
    }

    /// {@return all streams with the prefixes; none if they are many, or unknown}
    private Optional<Set<StreamKey>> streams(ConfirmedLog own) {
        Set<StreamKey> streams = new LinkedHashSet<>();
        for (Partition partition : own.partition().withAncestors()) {
            PartitionView state = partition.published();
            // After a loss, also one before a backup, a stream may lack its version 0.
            if (state.historyOfLastLoss() > 0
                    || state.origin() != null
                    || !partition.servesReads()
                    || !state.readable()) {
                return Optional.empty();
            }
            boolean isAncestor = !partition.equals(own.partition());
            if (isAncestor && state.end() == null) {
                return Optional.empty();
            }
            ConfirmedLog log = isAncestor ? ConfirmedLog.of(partition, state) : own;
            for (String prefix : prefixes) {
                Optional<List<StreamKey>> found = log.streams(prefix, START, STREAMS_MAX + 1);
                found.ifPresent(streams::addAll);
                if (found.isEmpty() || streams.size() > STREAMS_MAX) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(streams);
    }

    /// The page ends where the first of the streams has used up its share of the size.
    private List<Entry> merge(
            ConfirmedLog log, Set<StreamKey> streams, long sequence, int bytesMax) {
        NavigableMap<Long, Entry> byIndex = new TreeMap<>();
        long first = 0;
        long last = log.lastIndex();
        for (StreamKey stream : streams) {
            long bytesLeft = bytesMax / streams.size() + 1L;
            long after =
                    new StreamVersionLookup(log, stream)
                            .firstVersionAfter(isForward ? sequence - 1 : sequence);
            long version = isForward ? after : after - 1;
            List<Entry> part;
            do {
                part =
                        log.stream(
                                stream,
                                version,
                                isForward ? Direction.FORWARD : Direction.BACKWARD,
                                (int) bytesLeft);
                for (Entry entry : part) {
                    byIndex.put(entry.index(), entry);
                    bytesLeft -= entry.lengthBytes();
                    version = versionBeyond(entry.transaction(), stream);
                }
            } while (!part.isEmpty() && bytesLeft > 0);
            if (!part.isEmpty() && isForward) {
                last = Math.min(last, part.getLast().index());
            } else if (!part.isEmpty()) {
                first = Math.max(first, part.getLast().index());
            }
        }
        NavigableMap<Long, Entry> complete = byIndex.subMap(first, true, last, true);
        return new ArrayList<>((isForward ? complete : complete.descendingMap()).values());
    }

    private long versionBeyond(Transaction transaction, StreamKey stream) {
        int place = transaction.streams().indexOf(stream);
        return transaction.firstVersion(place) + (isForward ? transaction.eventCount(place) : -1);
    }
}
