package io.ridgeline.runtime.group.feed;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupStart;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns the places in requests into ordinals. Thread-safe; all methods block, and throw
/// [RefusedException].
public record GroupPlaces(NodeContext context, ReadService reads) {
    private static final int PAGE_BYTES = 256 << 10;

    /// A write to wait for.
    ///
    /// @param ordinal that of its last event; −1 if there is none
    /// @param streams its streams; empty for all
    /// @param firstOrdinal that of its first event; −1 for all events
    public record Write(long ordinal, List<StreamKey> streams, long firstOrdinal) {
        /// The objects for one stream, without the characters of its names.
        private static final int STREAM_BYTES = 128;

        /// The caller's node holds the streams as objects and encoded, and the leader as objects.
        private static final int COPIES = 3;

        /// {@return an estimate of the heap that its streams take while a caller waits}
        public long heapBytes() {
            return COPIES
                    * streams.stream()
                            .mapToLong(each ->
                                    STREAM_BYTES
                                            + 2L
                                                    * (each.stream().length()
                                                            + each.partitionKey().length()))
                            .sum();
        }
    }

    /// {@return the start of a new group, or of one that is reset}
    public GroupOrigin origin(GroupStart start) {
        if (start.hasEnd() && !start.getEnd()) {
            throw RefusedException.invalid("start.end", "must be true if it is set");
        }
        LocalPartitions partitions = reads.scope().partitions();
        Collection<Partition> all = partitions.localPartitions(List.of());
        MergeStart checked =
                MergeStart.of(
                        new MergeStart.Request(
                                "start.",
                                start.getAfter(),
                                start.getOrder(),
                                Direction.FORWARD,
                                true),
                        all,
                        new Positions(partitions));
        long after = checked.range().first() - 1;
        requireNotInFuture("start.order", after);
        SortedMap<PartitionId, Long> ordinals = new TreeMap<>();
        places(partitions, start.hasEnd() ? null : checked.sequences())
                .forEach(place -> ordinals.put(place.partition().id(), place.ordinal()));
        long lowest =
                all.stream()
                        .mapToLong(partition -> ordinals.getOrDefault(partition.id(), -1L))
                        .min()
                        .orElseThrow();
        return new GroupOrigin(Math.max(after, lowest), ordinals, 0);
    }

    /// {@return the ordinal up to which all events lie before a place}
    public long ordinal(String field, OrderStart place) {
        LocalPartitions partitions = reads.scope().partitions();
        MergeStart checked =
                MergeStart.of(
                        new MergeStart.Request(
                                field + ".",
                                Position.getDefaultInstance(),
                                place,
                                Direction.FORWARD,
                                true),
                        partitions.localPartitions(List.of()),
                        new Positions(partitions));
        long ordinal = checked.range().first() - 1;
        requireNotInFuture(field, ordinal);
        return ordinal;
    }

    /// Checks an ordinal from a client, which becomes a checkpoint and so raises the clock. Does
    /// not block.
    public void requireNotInFuture(String field, long ordinal) {
        SharedClock clock = context.time().clock();
        if (ordinal > Math.max(clock.now(), clock.wall() + SharedClock.LEAD_MAX)) {
            throw RefusedException.invalid(field, "is in the future");
        }
    }

    /// Checks that no restore or recovery has lost the events up to a position.
    public void requireKept(String field, Position position) {
        LocalPartitions partitions = reads.scope().partitions();
        var _ =
                new Positions(partitions)
                        .sequences(field, position, partitions.localPartitions(List.of()));
    }

    /// {@return the write at a position; without partitions, all acknowledged events}
    public Write write(Position position) {
        LocalPartitions partitions = reads.scope().partitions();
        boolean isEverything = position.getPartitionsCount() == 0;
        List<Partition> named =
                isEverything
                        ? List.of()
                        : List.copyOf(
                                partitions.localPartitions(
                                        position.getPartitionsList().stream()
                                                .map(PartitionPosition::getPartition)
                                                .toList()));
        List<Place> places =
                places(
                        partitions,
                        isEverything
                                ? null
                                : new Positions(partitions).sequences("position", position, named));
        List<Part> parts =
                isEverything
                        ? List.of()
                        : places.stream().flatMap(place -> place.parts().stream()).toList();
        return new Write(
                places.stream().mapToLong(Place::ordinal).max().orElse(-1),
                parts.stream().flatMap(part -> part.streams().stream()).toList(),
                parts.stream().mapToLong(Part::firstOrdinal).min().orElse(-1));
    }

    /// Does not keep the transaction, since a position can name the largest one of each partition.
    private record Part(List<StreamKey> streams, long firstOrdinal) {
        Part(PartitionId partition, Transaction transaction) {
            this(transaction.streams(), Ordinals.of(partition, transaction, 0));
        }
    }

    private record Place(Partition partition, long ordinal, List<Part> parts) {}

    /// @param sequences null for the ends of all partitions
    private List<Place> places(
            LocalPartitions partitions, @Nullable SortedMap<PartitionId, Long> sequences) {
        long deadline = System.nanoTime() + reads.settings().timeout().toNanos();
        Semaphore answered = new Semaphore(0);
        CallReadIndexes ends = new CallReadIndexes(reads.readIndexes(), answered::release);
        Collection<Partition> selected =
                sequences == null
                        ? partitions.localPartitions(List.of())
                        : sequences.keySet().stream()
                                .map(id -> partitions.partition(id.value()))
                                .toList();
        for (Partition partition : selected) {
            if (sequences == null) {
                ends.requireLatest(partition, "", -1, deadline);
            } else {
                ends.require(partition, sequences.getOrDefault(partition.id(), -1L), deadline);
            }
        }
        await(ends, answered);
        List<Place> places = new ArrayList<>();
        for (Partition partition : selected) {
            ReadIndex.UpTo end = ends.of(partition);
            long sequence =
                    Math.min(
                            end.lastSequence(),
                            sequences == null
                                    ? Long.MAX_VALUE
                                    : sequences.getOrDefault(partition.id(), -1L));
            if (sequence >= 0) {
                places.add(place(ConfirmedLog.of(partition, end.index()), sequence));
            }
        }
        return places;
    }

    private void await(CallReadIndexes ends, Semaphore answered) {
        try {
            while (!ends.areKnown()) {
                // The engine answers by the deadline, unless its disk is stalled.
                if (!answered.tryAcquire(
                        2 * reads.settings().timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                    throw RefusedException.of(
                            ErrorCode.NOT_READY,
                            "a replica does not respond; see 'ridgeline health'");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Refusal.stopping());
        }
    }

    private static Place place(ConfirmedLog log, long sequence) {
        return new Place(
                log.partition(),
                log.ordinalAt(sequence),
                log.transactions(sequence, Direction.FORWARD, 1).stream()
                        .limit(1)
                        .flatMap(entry -> partsOf(entry, log))
                        .map(part -> new Part(log.partition().id(), part))
                        .toList());
    }

    /// {@return the parts of a transaction up to an entry} Several of its keys can share a
    /// partition, and a position names only the last one.
    private static Stream<Transaction> partsOf(Entry last, ConfirmedLog log) {
        List<Transaction> parts = new ArrayList<>(List.of(last.transaction()));
        for (Tag tag : last.transaction().firstEvent().tags()) {
            if (tag.key().equals(TransactionAttempt.TAG)) {
                Selection tagged =
                        new Selection(
                                List.of(),
                                new Query(List.of(new Query.Item(List.of(), List.of(tag)))));
                for (long next = last.transaction().firstSequence() - 1; next >= 0; ) {
                    List<Entry> page = log.select(tagged, next, Direction.BACKWARD, PAGE_BYTES);
                    page.stream()
                            .map(Entry::transaction)
                            .filter(each -> each.firstEvent().tags().contains(tag))
                            .forEach(parts::add);
                    next = page.isEmpty() ? -1 : page.getLast().transaction().firstSequence() - 1;
                }
            }
        }
        return parts.stream();
    }
}
