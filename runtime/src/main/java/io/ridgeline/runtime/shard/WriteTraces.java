package io.ridgeline.runtime.shard;

import io.opentelemetry.api.trace.Tracer;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.runtime.trace.TracedWrite;
import io.ridgeline.runtime.trace.WritePhase;
import io.ridgeline.runtime.trace.WriteSpan;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows the traced writes of a bucket. Used on the shard's thread only.
///
/// The client's node creates the span `append`, a coordinator on another node `coordinate`, and
/// each follower `store`.
public final class WriteTraces {
    private static final int AWAITED_MAX = 256;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// A write that was refused never reaches the log, and each lookup delays other writes.
    private static final int LOOKUPS_MAX = 8;

    private final Tracer tracer;
    private final Transport transport;
    private final Map<PartitionId, Partition> partitions;
    private final List<AwaitedWrite> awaited = new ArrayList<>();

    WriteTraces(Tracer tracer, Transport transport, Map<PartitionId, Partition> partitions) {
        this.tracer = tracer;
        this.transport = transport;
        this.partitions = partitions;
    }

    /// Starts the span of a client's write, before the shard gets the write.
    ///
    /// @return null if the write is not to be traced
    public @Nullable WriteSpan onClientWrite(TracedWrite write, long arrivedAt) {
        Partition partition = partitions.get(write.partition());
        WriteSpan span = WriteSpan.start(tracer, "append", write, arrivedAt);
        if (span != null && partition != null) {
            propagate(partition, write, span);
        }
        return span;
    }

    /// Starts the span of a write that another node is about to send.
    public void onAnnounced(TracedWrite write, long arrivedAt) {
        Partition partition = partitions.get(write.partition());
        if (partition == null
                || awaited.size() >= AWAITED_MAX
                || awaited.stream()
                        .anyMatch(each -> each.write.eventId().equals(write.eventId()))) {
            return;
        }
        boolean coordinates = partition.published().role() == Role.COORDINATING;
        WriteSpan span =
                WriteSpan.start(tracer, coordinates ? "coordinate" : "store", write, arrivedAt);
        if (span != null) {
            awaited.add(new AwaitedWrite(partition, write, span, arrivedAt));
            if (coordinates) {
                propagate(partition, write, span);
            }
        }
    }

    private void propagate(Partition partition, TracedWrite write, WriteSpan span) {
        NodeId coordinator = partition.forwardTarget();
        Stream<NodeId> next =
                partition.published().role() == Role.COORDINATING
                        ? partition.replicas().stream().filter(node -> !node.equals(coordinator))
                        : Stream.ofNullable(coordinator);
        next.forEach(node -> transport.send(node, Lane.REPLICATION, write.encode(span)));
    }

    /// @param wrote whether the turn has written to the disk
    void afterTurn(TurnTimes turn, boolean wrote) {
        if (!awaited.isEmpty()) {
            awaited.removeIf(each -> each.advance(turn, wrote));
        }
    }

    private static final class AwaitedWrite {
        private final Partition partition;
        private final TracedWrite write;
        private final WriteSpan span;
        private final long arrivedAt;
        private final PartitionView atArrival;
        private int lookups;
        private long index;
        private @Nullable TurnTimes storedIn;

        AwaitedWrite(Partition partition, TracedWrite write, WriteSpan span, long arrivedAt) {
            this.partition = partition;
            this.write = write;
            this.span = span;
            this.arrivedAt = arrivedAt;
            atArrival = partition.published();
        }

        /// {@return whether the span has ended or is abandoned}
        boolean advance(TurnTimes turn, boolean wrote) {
            if (storedIn == null && wrote) {
                index = lookUp();
                // An older entry is that of an earlier attempt.
                storedIn = index > atArrival.watermark().index() ? turn : null;
            }
            TurnTimes stored = storedIn;
            boolean isLate = turn.startedAt - arrivedAt > TIMEOUT_NANOS;
            if (stored == null) {
                return isLate || lookups >= LOOKUPS_MAX;
            }
            boolean coordinates = atArrival.role() == Role.COORDINATING;
            if (coordinates && partition.published().watermark().index() < index) {
                return isLate;
            }
            PhaseTimes times = new PhaseTimes(arrivedAt).add(WritePhase.QUEUE, stored.startedAt);
            span.end(
                    coordinates
                            ? stored.addTo(times, turn.orderedAt)
                            : times.add(WritePhase.FSYNC, stored.syncedAt));
            return true;
        }

        /// {@return the index of the write; 0 if it is not in the log}
        private long lookUp() {
            lookups++;
            try {
                return partition
                        .reader()
                        .event(write.partitionKey(), write.eventId(), Long.MAX_VALUE)
                        .map(found -> found.entry().index())
                        .orElse(0L);
            } catch (StorageException _) {
                // The engine deals with faults of the storage; here they only cost a span.
                return 0;
            }
        }
    }
}
