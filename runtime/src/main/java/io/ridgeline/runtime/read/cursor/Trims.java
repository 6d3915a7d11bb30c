package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.query.TrimmedEvents;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;
import java.util.function.BiFunction;

/// Finds the trims that apply to a partition: its own, and those in its descendants on this node,
/// which reach it a moment later (E12). May block on the disk.
public final class Trims {
    private Trims() {}

    /// {@return the trimmed events of a stream}
    ///
    /// @param lastIndex the last entry of the partition whose trim counts
    public static TrimmedEvents of(StreamKey stream, Partition partition, long lastIndex) {
        return find(
                partition, lastIndex, (reader, index) -> TrimmedEvents.of(stream, reader, index));
    }

    /// {@return the trimmed events among some transactions}
    ///
    /// @param lastIndex the last entry of the partition whose trim counts
    static TrimmedEvents among(List<Entry> transactions, Partition partition, long lastIndex) {
        return find(
                partition,
                lastIndex,
                (reader, index) -> TrimmedEvents.among(transactions, reader, index));
    }

    private static TrimmedEvents find(
            Partition partition,
            long lastIndex,
            BiFunction<LogReader, Long, TrimmedEvents> lookup) {
        TrimmedEvents trimmed = lookup.apply(partition.reader(), lastIndex);
        for (Partition child : partition.begunChildren()) {
            if (child.servesReads() && child.published().readable()) {
                trimmed = trimmed.plus(find(child, child.published().watermark().index(), lookup));
            }
        }
        return trimmed;
    }
}
