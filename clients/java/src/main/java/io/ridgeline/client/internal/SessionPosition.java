package io.ridgeline.client.internal;

import static io.ridgeline.api.v1.AppendResponse.LAST_ORDINAL_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.POSITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.HISTORY_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.PARTITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.SEQUENCE_FIELD_NUMBER;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/// The last event of each partition that this client has written or read. Its reads show at least
/// these events, whichever node answers (read your writes, monotonic reads). Its appends follow the
/// highest ordinal among them. Thread-safe.
public final class SessionPosition {
    private final ClusterIdentity cluster;
    private final IntConsumer onNewPartition;
    private final Map<Integer, Mark> marks = new ConcurrentHashMap<>();

    private final AtomicLong ordinal = new AtomicLong();
    private final AtomicInteger historyChanges = new AtomicInteger();

    /// The last event of one partition.
    static final class Mark {
        final int history;
        private final AtomicLong sequence;

        Mark(int history, long sequence) {
            this.history = history;
            this.sequence = new AtomicLong(sequence);
        }

        void note(long seen) {
            if (seen > sequence.getPlain()) {
                sequence.accumulateAndGet(seen, Math::max);
            }
        }
    }

    /// @param onNewPartition called when the first event of a partition is noted; must not block
    public SessionPosition(ClusterIdentity cluster, IntConsumer onNewPartition) {
        this.cluster = cluster;
        this.onNewPartition = onNewPartition;
    }

    /// {@return the cluster of this client}
    public ClusterIdentity cluster() {
        return cluster;
    }

    /// Notes an event.
    ///
    /// @return the entry, which notes later events of the same partition and history at less cost
    Mark note(int partition, int history, long sequence) {
        Mark mark = marks.get(partition);
        if (mark == null) {
            onNewPartition.accept(partition);
        } else if (Integer.compareUnsigned(mark.history, history) < 0) {
            historyChanges.incrementAndGet();
        }
        if (mark == null || mark.history != history) {
            mark =
                    marks.merge(
                            partition,
                            new Mark(history, sequence),
                            (known, found) ->
                                    Integer.compareUnsigned(known.history, found.history) < 0
                                            ? found
                                            : known);
        }
        if (mark.history == history) {
            mark.note(sequence);
        }
        return mark;
    }

    /// {@return the highest ordinal that this client has written or read; 0 for none}
    public long ordinal() {
        return ordinal.get();
    }

    /// Notes the ordinal of an event.
    public void noteOrdinal(long seen) {
        if (seen > ordinal.get()) {
            ordinal.accumulateAndGet(seen, Math::max);
        }
    }

    /// Notes an event that was read.
    public void noteRead(int partition, int history, long sequence, long eventOrdinal) {
        note(partition, history, sequence);
        noteOrdinal(eventOrdinal);
    }

    /// Notes a position that a server has confirmed.
    public void note(PartitionPosition position) {
        note(position.getPartition(), position.getHistory(), position.getSequence());
    }

    /// Notes the event that a query condition has met, so that the next read includes it.
    public void noteConflict(Failure failure) {
        Integer partition = failure.code() == ErrorCode.QUERY_CONFLICT ? failure.partition() : null;
        if (partition != null) {
            note(partition, (int) failure.number("history", 0), failure.number("sequence", -1));
        }
    }

    /// Notes the last event of an `AppendResponse`, without decoding the rest.
    void noteAppended(byte[] message, int offset, int length) {
        ProtoReader reader = new ProtoReader(message, offset, offset + length);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == POSITION_FIELD_NUMBER) {
                int size = reader.size();
                notePosition(new ProtoReader(message, reader.position(), reader.position() + size));
                reader.advance(size);
            } else if (field == LAST_ORDINAL_FIELD_NUMBER) {
                noteOrdinal(reader.number());
            } else {
                reader.skip();
            }
        }
    }

    private void notePosition(ProtoReader position) {
        int partition = 0;
        int history = 0;
        long sequence = 0;
        for (int field = position.field(); field != 0; field = position.field()) {
            if (field == PARTITION_FIELD_NUMBER) {
                partition = (int) position.number();
            } else if (field == HISTORY_FIELD_NUMBER) {
                history = (int) position.number();
            } else if (field == SEQUENCE_FIELD_NUMBER) {
                long zigzag = position.number();
                sequence = (zigzag >>> 1) ^ -(zigzag & 1);
            } else {
                position.skip();
            }
        }
        note(partition, history, sequence);
    }

    /// {@return the position that a read must include}
    ///
    /// @param isRead whether the read may concern a partition
    /// @param more a position that the caller asks for in addition
    public Position including(IntPredicate isRead, Position more) {
        TreeMap<Integer, Position.Place> places = new TreeMap<>(more.partitions());
        marks.forEach((each, mark) -> {
            if (isRead.test(each)) {
                include(each, mark, places);
            }
        });
        return new Position(more.cluster() == null ? cluster.id() : more.cluster(), places);
    }

    private static void include(int partition, Mark mark, Map<Integer, Position.Place> places) {
        Position.Place seen = new Position.Place(mark.history, mark.sequence.get());
        places.merge(
                partition,
                seen,
                (asked, own) ->
                        asked.history() == own.history() && asked.sequence() < own.sequence()
                                ? own
                                : asked);
    }

    /// Forgets all events.
    public void clear() {
        marks.clear();
        ordinal.set(0);
    }

    /// Forgets a partition whose history does not contain the noted event any more, because an
    /// operator repaired it as a last resort, or restored an older copy.
    ///
    /// @return whether this may have been the reason for the failure, so that the read should be
    ///   repeated
    public boolean forget(Failure failure) {
        Integer partition = failure.partition();
        if (failure.code() != ErrorCode.HISTORY_MISMATCH
                || partition == null
                || marks.remove(partition) == null) {
            return false;
        }
        historyChanges.incrementAndGet();
        return true;
    }

    /// {@return how often this client has found that a partition has begun a new history}
    public int historyChanges() {
        return historyChanges.get();
    }

    boolean isOfOtherCluster(Position position) {
        UUID own = cluster().id();
        return own != null && position.cluster() != null && !own.equals(position.cluster());
    }

    /// Translates a checked position of the original cluster. Restored events belong to history 0.
    Position inThisCluster(Position position) {
        SortedMap<Integer, Position.Place> places = new TreeMap<>(position.partitions());
        places.replaceAll((partition, place) -> new Position.Place(0, place.sequence()));
        return new Position(cluster().id(), places);
    }
}
