package io.ridgeline.runtime.read.cursor;

import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;
import java.util.function.BiFunction;

/// Finds the hidden events of a partition: those that it has skipped or trimmed, and the trims of
/// its descendants on this node, which reach it a moment later (E12). May block on the disk.
public final class HiddenEventLookup {
    private HiddenEventLookup() {}

    /// {@return the hidden events of a stream}
    ///
    /// @param lastIndex the last entry of the partition whose trim counts
    public static HiddenEvents of(StreamKey stream, Partition partition, long lastIndex) {
        return find(
                partition, lastIndex, (reader, index) -> HiddenEvents.of(stream, reader, index));
    }

    /// {@return the hidden events among some transactions}
    ///
    /// @param lastIndex the last entry of the partition whose trim counts
    static HiddenEvents among(List<Entry> transactions, Partition partition, long lastIndex) {
        return find(
                partition,
                lastIndex,
                (reader, index) -> HiddenEvents.among(transactions, reader, index));
    }

    private static HiddenEvents find(
            Partition partition, long lastIndex, BiFunction<LogReader, Long, HiddenEvents> lookup) {
        return trimmed(partition, lastIndex, lookup).skipping(partition.published().skipped());
    }

    private static HiddenEvents trimmed(
            Partition partition, long lastIndex, BiFunction<LogReader, Long, HiddenEvents> lookup) {
        HiddenEvents found = lookup.apply(partition.reader(), lastIndex);
        for (Partition child : partition.begunChildren()) {
            if (child.servesReads() && child.published().readable()) {
                found = found.plus(trimmed(child, child.published().watermark().index(), lookup));
            }
        }
        return found;
    }
}
