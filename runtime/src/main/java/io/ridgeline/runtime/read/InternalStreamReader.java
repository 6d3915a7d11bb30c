package io.ridgeline.runtime.read;

import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/// Reads a stream for the node itself. All methods block. One instance sees the events up to one
/// position.
public final class InternalStreamReader {
    /// Most scans end after a few events.
    private static final int FIRST_PAGE_BYTES = 256;

    private static final int PAGE_BYTES_MAX = 256 << 10;

    private final KeyPartitions partitions;
    private final StreamKey stream;
    private final ReadIndex.UpTo end;

    InternalStreamReader(KeyPartitions partitions, StreamKey stream, ReadIndex.UpTo end) {
        this.partitions = partitions;
        this.stream = stream;
        this.end = end;
    }

    /// {@return a reader of all events that were acknowledged before this call}
    ///
    /// @throws RefusedException if the replica cannot confirm that in time
    public static InternalStreamReader linearizable(
            ReadService reads, StreamKey stream, Duration timeout) {
        return new ReadSnapshot(reads, reads.partitions(), timeout).of(stream);
    }

    /// {@return a reader of the events that this node knows to be confirmed}
    ///
    /// @throws RefusedException if the replica cannot be read
    public static InternalStreamReader local(ReadService reads, StreamKey stream) {
        return published(reads.partitions(), stream);
    }

    /// {@return the same for replicas that may be on other nodes}
    public static InternalStreamReader published(LocalPartitions replicas, StreamKey stream) {
        KeyPartitions partitions = replicas.localPartitionsOfKey(stream.partitionKey());
        return new InternalStreamReader(
                partitions,
                stream,
                ReadIndex.UpTo.of(ConfirmedLog.readableState(partitions.owner())));
    }

    /// {@return the version that the next event gets}
    ///
    /// @throws RefusedException if the replica cannot be read
    public long nextVersion() {
        return Require.readable(() -> partitions.nextVersion(stream, end.index()));
    }

    /// {@return the lowest version that is not trimmed; `Long.MAX_VALUE` after a tombstone}
    public long firstVersion() {
        return Require.readable(() -> partitions.firstVersion(stream, end.index()));
    }

    /// {@return its events, including the trimmed ones that are kept for consumer groups}
    public HeldEvents held() {
        return new HeldEvents(
                stream,
                partitions.all().stream()
                        .map(each -> partitions.logOf(each, end.index()))
                        .toList());
    }

    /// {@return the partitions that have had its key, oldest first}
    public List<Partition> partitions() {
        return partitions.all();
    }

    /// {@return the transaction with a version of the stream, or the next one}
    public Optional<Transaction> transactionFrom(long version) {
        return Require.readable(() -> partitions.transactionFrom(stream, version, end.index()));
    }

    /// {@return the stored event with an id under the stream's key}
    public Optional<Events> find(UUID id) {
        return Require.readable(() ->
                partitions.all().reversed().stream()
                        .flatMap(partition ->
                                partitions
                                        .logOf(partition, end.index())
                                        .event(stream.partitionKey(), id)
                                        .stream())
                        .findFirst()
                        .map(found ->
                                StoredEvent.contentAt(found.entry().transaction(), found.place())));
    }

    /// Passes on the events from a version on, until the sink returns false.
    public void scan(long fromVersion, Direction direction, Predicate<StoredEvent> sink) {
        AtomicBoolean goesOn = new AtomicBoolean(true);
        EventScan scan =
                EventScan.ofStream(
                        stream,
                        partitions,
                        end,
                        fromVersion,
                        direction,
                        event -> {
                            goesOn.set(sink.test(event));
                            return goesOn.get();
                        });
        int bytes = FIRST_PAGE_BYTES;
        while (goesOn.get() && readPage(scan, bytes)) {
            bytes = Math.min(4 * bytes, PAGE_BYTES_MAX);
        }
    }

    private static boolean readPage(EventScan scan, int bytesMax) {
        return Require.readable(() -> scan.step(bytesMax) == LogMerge.Pause.YIELDED);
    }

    /// {@return the next events from a version on; empty at the end}
    ///
    /// @param bytesMax the size after which to stop
    /// @throws RefusedException if the replica cannot be read
    public List<InternalEvent> read(long fromVersion, int bytesMax) {
        List<InternalEvent> events = new ArrayList<>();

        EventScan scan =
                EventScan.ofStream(
                        stream,
                        partitions,
                        end,
                        fromVersion,
                        Direction.FORWARD,
                        event -> events.add(InternalEvent.of(event.content())));
        boolean mayHaveMore = true;
        while (events.isEmpty() && mayHaveMore) {
            mayHaveMore = readPage(scan, bytesMax);
        }
        return events;
    }
}
