package io.ridgeline.runtime.group.feed;

import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.merge.PartitionReceiver;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the events of a group with an ordered merge of all partitions. After a failure, the next
/// read continues where it was. For one thread at a time.
public final class GroupFeed implements EventFeed {
    private final ReadService reads;
    private final GroupSelection selection;
    private final EventFilter indexFilter;
    private final SortedMap<PartitionId, Long> origin;
    private final Runnable wake;
    private final List<Receiver> receivers = new ArrayList<>();
    private @Nullable PartitionMerge merge;
    private @Nullable Sink sink;
    private long reached;
    private long eventMicros;

    /// @param streams if not empty, other streams may be left out
    /// @param wake called once a time for which it waits may be closed
    public GroupFeed(
            ReadService reads,
            GroupSelection selection,
            GroupOrigin origin,
            List<StreamKey> streams,
            Runnable wake) {
        this.reads = reads;
        this.selection = selection;
        this.indexFilter = selection.indexFilter(streams);
        this.origin = origin.byPartition();
        this.wake = wake;
        reached = origin.after();
    }

    /// {@inheritDoc} Each payload is a field `events` of a batch. May block on the disk, or on
    /// other nodes.
    ///
    /// @throws RefusedException if a partition cannot be read here at the moment
    @Override
    public LogMerge.Pause read(Sink receiver, long goal) {
        sink = receiver;
        try {
            PartitionMerge open = merge == null ? open() : merge;
            merge = open;
            open.awaitClosing(goal);
            LogMerge.Pause pause = open.step();
            reached = Math.max(reached, open.reached());
            return pause;
        } catch (RefusedException | StorageException e) {
            close();
            throw new RefusedException(ReadFailures.report(e));
        }
    }

    private PartitionMerge open() {
        MergeContext merges = reads.scope().merges();
        LocalPartitions partitions = merges.partitions();
        Collection<Partition> all = partitions.localPartitions(List.of());
        OrderStart after =
                reached < 0
                        ? OrderStart.getDefaultInstance()
                        : OrderStart.newBuilder().setOrdinal(reached).build();
        MergeStart start =
                MergeStart.of(
                        new MergeStart.Request(
                                "", Position.getDefaultInstance(), after, Direction.FORWARD, true),
                        all,
                        new Positions(partitions));
        return new PartitionMerge(
                merges,
                start,
                all,
                true,
                partition -> new Receiver(partitions.requireReadable(partition)),
                wake);
    }

    @Override
    public long reached() {
        return reached;
    }

    /// {@return the commit time of the last event, or else its creation time, in microseconds since
    /// 1970}
    long eventMicros() {
        return eventMicros;
    }

    /// {@return the number of events in the logs that it has not passed, whether they match or not}
    long eventsLeft() {
        return receivers.stream()
                .mapToLong(each ->
                        Math.max(
                                0,
                                each.cursor.partition().published().lastVisibleSequence()
                                        - each.passed))
                .sum();
    }

    /// {@return the partitions for which it waits}
    List<PartitionId> awaitedPartitions() {
        return merge == null ? List.of() : merge.awaitedPartitions();
    }

    /// Frees the memory of the merge. A further read begins a new one.
    @Override
    public void close() {
        if (merge != null) {
            merge.close();
        }
        merge = null;
        receivers.clear();
    }

    private final class Receiver implements PartitionReceiver, Supplier<byte[]> {
        private final PartitionCursor cursor;
        private final PartitionId id;
        private final long leftOutUpTo;
        private long passed = -1;
        private @Nullable Transaction transaction;
        private @Nullable Events event;

        Receiver(Partition partition) {
            id = partition.id();
            leftOutUpTo = origin.getOrDefault(id, -1L);
            if (leftOutUpTo > reached) {
                PartitionView state = partition.published();
                passed =
                        ConfirmedLog.of(partition, state)
                                .lastUpTo(leftOutUpTo, state.lastVisibleSequence());
            }
            cursor = PartitionCursor.after(partition, null, passed);
            cursor.narrowTo(indexFilter);
            receivers.add(this);
        }

        @Override
        public PartitionCursor cursor() {
            return cursor;
        }

        @Override
        public void onPassed(long sequence) {
            passed = sequence;
        }

        @Override
        public boolean accept(Transaction stored, Events current) {
            long ordinal = Ordinals.of(id, stored, current.place());
            if (ordinal <= leftOutUpTo || !selection.matches(stored, current)) {
                return true;
            }
            transaction = stored;
            event = current;
            reached = ordinal;
            eventMicros =
                    Ordinals.isTimed(ordinal)
                            ? Ordinals.toMicros(ordinal)
                            : current.createdMicros();
            boolean goesOn =
                    Objects.requireNonNull(sink)
                            .accept(streamOf(stored, current), current.version(), ordinal, this);
            transaction = null;
            event = null;
            return goesOn;
        }

        /// A notice follows the events of its subject to the same member.
        private static StreamKey streamOf(Transaction stored, Events current) {
            StreamKey stream = stored.streams().get(current.streamPlace());
            return NoticeStreams.contains(stream.stream())
                    ? new StreamKey(stream.partitionKey(), NoticeStreams.subjectOf(stream.stream()))
                    : stream;
        }

        @Override
        public byte[] get() {
            ProtoOutput out = ThreadLocalOutput.take();
            RecordedEventWriter.write(
                    out,
                    ConsumeResponse.Batch.EVENTS_FIELD_NUMBER,
                    id,
                    cursor.history(),
                    Objects.requireNonNull(transaction),
                    Objects.requireNonNull(event),
                    false);
            return out.toByteArray();
        }
    }
}
