package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.read.scan.ScanSink;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/// Scans of all partitions in the cluster order, for the node itself. All methods block, and throw
/// [RefusedException]. Thread-safe.
public record InternalScans(ReadService reads) {
    /// Delivers the events after an ordinal, until the reader declines one or the time is over.
    ///
    /// @param after −1 for the beginning
    /// @param isOver asked between pages, also during a long search without matches
    /// @return whether the scan has reached its end
    public boolean readAfter(
            Filter filter, long after, BooleanSupplier isOver, Predicate<StoredEvent> reader) {
        ReadAllRequest.Builder request = ReadAllRequest.newBuilder().setFilter(filter);
        if (after >= 0) {
            request.getStartBuilder().setOrdinal(after);
        }
        return read(request, isOver, reader);
    }

    /// {@return whether this node already knows an event with an ordinal} It needs no quorum, and
    /// leaves out the partitions that it cannot read.
    public boolean knowsOrdinal(long ordinal) {
        for (Partition partition : reads.scope().partitions().localPartitions(List.of())) {
            try {
                PartitionView state = partition.published();
                ConfirmedLog log = ConfirmedLog.of(partition, state);
                long sequence = log.lastUpTo(ordinal, state.lastVisibleSequence());
                if (sequence >= 0 && log.ordinalAt(sequence) == ordinal) {
                    return true;
                }
            } catch (RefusedException | StorageException _) {
                // The event may be in another partition.
            }
        }
        return false;
    }

    /// {@return the ordinals in a short range that events have, or had before their deletion} It
    /// includes all that were acknowledged before.
    public List<Long> ordinalsBetween(long first, long last) {
        List<Long> found = new ArrayList<>();
        ReadAllRequest request =
                ReadAllRequest.newBuilder()
                        .setOrdered(true)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .setStart(OrderStart.newBuilder().setOrdinal(first - 1))
                        .build();
        read(
                ScanRequest.of(request).withDeleted(),
                () -> false,
                event -> event.ordinal() <= last && found.add(event.ordinal()));
        return found;
    }

    /// {@return the ordinal of the newest event; −1 if there is none}
    public long lastOrdinal() {
        return first(
                        ReadAllRequest.newBuilder()
                                .setDirection(io.ridgeline.api.v1.Direction.BACKWARD),
                        StoredEvent::ordinal)
                .orElse(-1L);
    }

    /// {@return the commit time of the oldest event that has one}
    public Optional<Long> firstCommitMicros() {
        return first(
                ReadAllRequest.newBuilder()
                        .setStart(OrderStart.newBuilder().setOrdinal(Ordinals.TIME_MIN - 1)),
                StoredEvent::commitMicros);
    }

    private Optional<Long> first(
            ReadAllRequest.Builder request, Function<StoredEvent, Long> field) {
        List<Long> found = new ArrayList<>();
        read(request.setLimit(1), () -> false, event -> found.add(field.apply(event)));
        return found.stream().findFirst();
    }

    private boolean read(
            ReadAllRequest.Builder request, BooleanSupplier isOver, Predicate<StoredEvent> reader) {
        // The cluster order alone waits for the coordinators.
        request.setOrdered(true).setConsistency(Consistency.LOCAL);
        return read(ScanRequest.of(request.build()), isOver, reader);
    }

    private boolean read(
            ScanRequest request, BooleanSupplier isOver, Predicate<StoredEvent> reader) {
        Semaphore woken = new Semaphore(0);
        AtomicBoolean hasDeclined = new AtomicBoolean();
        ScanSink sink =
                event -> {
                    hasDeclined.set(!reader.test(event));
                    return !hasDeclined.get();
                };
        PendingScan pending = new PendingScan(request, reads.contextOfNode(woken::release));
        try (EventScan scan = begin(pending, sink, woken)) {
            while (true) {
                LogMerge.Pause pause = scan.step(reads.settings().pageBytes());
                if (hasDeclined.get() || isOver.getAsBoolean()) {
                    return false;
                } else if (pause == LogMerge.Pause.DRAINED) {
                    return true;
                } else if (pause == LogMerge.Pause.WAITING) {
                    // The merge gives up by itself, even if nothing wakes it.
                    boolean _ = woken.tryAcquire(1, TimeUnit.SECONDS);
                }
            }
        } catch (StorageException e) {
            throw new RefusedException(Refusal.storageFailed(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Refusal.stopping());
        }
    }

    private static EventScan begin(PendingScan pending, ScanSink sink, Semaphore woken)
            throws InterruptedException {
        EventScan scan = pending.tryBegin(sink);
        while (scan == null) {
            // A request for a read index fails by itself at its deadline.
            boolean _ = woken.tryAcquire(1, TimeUnit.SECONDS);
            scan = pending.tryBegin(sink);
        }
        return scan;
    }
}
