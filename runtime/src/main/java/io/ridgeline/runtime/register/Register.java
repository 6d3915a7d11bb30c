package io.ridgeline.runtime.register;

import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A hidden stream with the cluster's own state, which any node changes under an expected version
/// (decision 56). Thread-safe; all methods block, and throw [RefusedException].
///
/// Nothing tells to which stream a lost entry belonged. So each record has a [Stamp], and the
/// register counts as damaged once its partition has given up entries after the last readable
/// record.
///
/// @param contentType that of the records
/// @param unknown the error for a write with an unknown outcome
public record Register(NodeContext context, StreamKey key, String contentType, Refusal unknown) {
    /// The end of a register.
    ///
    /// @param last the newest record that can be read; null if there is none
    /// @param stored its stamp; [Stamp#NONE] without one
    /// @param next the stamp that passes the present condition on to the next record
    public record Head(long nextVersion, @Nullable InternalEvent last, Stamp stored, Stamp next) {
        /// {@return whether a record may be missing} The state must not be acted on then, until an
        /// operator has accepted it.
        public boolean isDamaged() {
            return next.isDamaged();
        }
    }

    private record Stamped(InternalEvent event, Stamp stamp, boolean hasStamp) {}

    /// {@return the partition that takes its writes}
    public Partition partition() {
        return context.partitions().ofKey(key.partitionKey());
    }

    /// {@return the end, as a reader of [#key] sees it}
    public Head head(InternalStreamReader reader) {
        UUID cluster = context.partitions().clusterId();
        Stamp present = Stamp.accepting(cluster, reader.partitions(), 0);
        long end = reader.nextVersion();
        Stamped last = lastReadable(reader, end);
        if (last == null) {
            return new Head(end, null, Stamp.NONE, present.withDamage(end > 0));
        }
        // A last-resort recovery is an operator's decision, and leaves no holes.
        boolean hasLoss =
                last.hasStamp
                        && last.stamp.lossesIn(context.partitions(), reader.partitions()).stream()
                                .anyMatch(loss -> !loss.isRecovery());
        return new Head(
                end,
                last.event,
                last.stamp,
                present.withDamage(
                        hasLoss || last.stamp.isDamaged() || last.event.version() < end - 1));
    }

    private static @Nullable Stamped lastReadable(InternalStreamReader reader, long end) {
        List<Stamped> found = new ArrayList<>();
        reader.scan(
                end - 1,
                Direction.BACKWARD,
                stored -> {
                    Events event = stored.content();
                    if (!event.type().equals(HiddenEvents.PLACEHOLDER_TYPE)) {
                        boolean hasStamp = event.metadataLength() > 0;
                        found.add(
                                new Stamped(
                                        InternalEvent.of(event),
                                        hasStamp ? Stamp.decode(event.metadata()) : Stamp.NONE,
                                        hasStamp));
                    }
                    return found.isEmpty();
                });
        return found.isEmpty() ? null : found.getFirst();
    }

    /// Appends a record with a version.
    ///
    /// @return false if another record has that version
    public boolean append(long version, String type, ByteBuffer data, Stamp stamp) {
        return InternalAppend.append(
                context,
                partition(),
                new StreamCondition(key, Expectation.nextVersion(version)),
                type,
                contentType,
                stamp.encode(),
                data,
                unknown);
    }

    /// Deletes the records before a version.
    public void trimBefore(long version) {
        long nowMicros = context.wallClock().micros();
        Transaction trim =
                new Trim(key, version - 1, 0).toTransaction(UUID.randomUUID(), nowMicros);
        InternalAppend.execute(context, partition(), trim, List.of(), unknown);
    }
}
