package io.ridgeline.runtime.repair;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.command.CommandRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// Reads a page of the events and pending timers of a fenced replica.
///
/// Events above its watermark are included: the lost coordinator may have acknowledged them.
final class ReplicaExport {
    /// Small, because the client looks up all events of a page at once.
    private static final int PAGE_BYTES = 16 << 10;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

    private ReplicaExport() {}

    /// {@return the page} Blocks on the shard and on the disk.
    ///
    /// @throws RefusedException if the replica is not fenced, or cannot be read
    static ExportReplicaResponse read(Partition partition, long fromSequence, boolean ofErasures) {
        PartitionStatus status =
                status(partition.loop().status(), STATUS_TIMEOUT).get(partition.id());
        if (status == null || !status.fenced()) {
            throw refused(partition, "the replica on this node is not fenced; see the status");
        }
        ProtoOutput out = new ProtoOutput(PAGE_BYTES);
        BiPredicate<Transaction, Events> writer =
                (transaction, event) -> {
                    RecordedEventWriter.write(
                            out,
                            ExportReplicaResponse.EVENTS_FIELD_NUMBER,
                            new StoredEvent(
                                    partition.id(), status.history(), transaction, event, false));
                    return true;
                };
        try {
            LogReader reader = partition.reader();
            long lastIndex = status.last().index();
            if (ofErasures) {
                return new ErasureExport(reader, lastIndex).firstFrom(fromSequence);
            }
            TimerExport timers = new TimerExport(reader, lastIndex);
            long next = fromSequence;
            // An empty response ends the export, so pages of trimmed events are passed over.
            while (out.length() == 0) {
                List<Entry> entries =
                        reader.transactions(next, Direction.FORWARD, lastIndex, PAGE_BYTES);
                if (entries.isEmpty()) {
                    break;
                }
                HiddenEvents trimmed =
                        HiddenEvents.among(entries, reader, status.watermark().index());
                for (Entry entry : entries) {
                    Transaction transaction = entry.transaction();
                    Events events = transaction.events();
                    while (out.length() < PAGE_BYTES && events.next()) {
                        if (events.sequence() < next) {
                            continue;
                        }
                        TimerRecord timer = TimerRecord.of(partition.id(), transaction, events);
                        if (timer != null && timers.isPending(timer)) {
                            out.sized(
                                    ExportReplicaResponse.EVENTS_FIELD_NUMBER,
                                    TimerExport.asEvent(timer).toByteArray());
                        } else if (!InternalStreams.isUnlisted(events.stream())) {
                            trimmed.show(transaction, events, writer, () -> true);
                        }
                    }
                    next = transaction.lastSequence() + 1;
                }
            }
            return out.toMessage().as(ExportReplicaResponse.parser());
        } catch (StorageException e) {
            throw refused(
                    partition,
                    "event %d cannot be read (%s); export another replica, or rejoin without an export"
                            .formatted(fromSequence, e.getMessage()));
        }
    }

    private static RefusedException refused(Partition partition, String reason) {
        return new RefusedException(CommandRefusals.refused(partition.id(), reason));
    }

    /// {@return the answer of a shard}
    ///
    /// @throws RefusedException if there is none in time
    static <T> T status(CompletableFuture<T> answer, Duration timeout) {
        try {
            return answer.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        } catch (CompletionException _) {
            throw RefusedException.of(
                    ErrorCode.NOT_READY,
                    "the bucket of the replica does not respond; see 'ridgeline health'");
        }
    }
}
