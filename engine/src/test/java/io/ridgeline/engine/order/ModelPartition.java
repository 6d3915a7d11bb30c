package io.ridgeline.engine.order;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.support.Placeholders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A partition in memory, which also knows the ordinal of each event.
final class ModelPartition implements LogReader {
    /// @param ordinal for a placeholder, the one with which it counts
    record Event(PartitionId partition, long sequence, long ordinal, boolean isPlaceholder) {}

    final PartitionId id;
    final List<Entry> entries = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    @Nullable PartitionEnd end;
    int reads;
    long readBytes;

    ModelPartition(int number) {
        id = new PartitionId(number);
    }

    /// @param time the commit time; 0 for none
    void append(long time, int count, int dataBytes, long createdMicros) {
        NewEvent event =
                new NewEvent(
                        new UUID(0, 1),
                        "s",
                        "happened",
                        "",
                        createdMicros,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(dataBytes));
        Transaction transaction = Transaction.of("key", Collections.nCopies(count, event));
        transaction.assign(events.size(), new long[] {events.size()});
        entries.add(
                Entry.of(
                        id,
                        nextPosition(),
                        time == 0 ? transaction : transaction.committedAt(time)));
        for (int place = 0; place < count; place++) {
            long ordinal =
                    time == 0 ? Ordinals.untimed(id, events.size()) : Ordinals.ofEvent(time, place);
            events.add(new Event(id, events.size(), ordinal, false));
        }
    }

    void appendPlaceholders(int count) {
        entries.add(
                Placeholders.entry(id, nextPosition(), events.size(), count, () -> new UUID(0, 2)));
        for (int place = 0; place < count; place++) {
            long before = events.isEmpty() ? 0 : events.getLast().ordinal();
            events.add(
                    new Event(
                            id,
                            events.size(),
                            Math.max(before, Ordinals.untimed(id, events.size())),
                            true));
        }
    }

    void endWith(List<PartitionId> children) {
        end = new PartitionEnd(nextPosition(), events.size() - 1, children);
    }

    private LogPosition nextPosition() {
        return new LogPosition(entries.size() + 1, 1);
    }

    /// {@return the sequence of the last event up to an index}
    long lastSequence(int index) {
        return index == 0 ? -1 : entries.get(index - 1).transaction().lastSequence();
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        reads++;
        boolean isForward = direction == Direction.FORWARD;
        List<Entry> visible = entries.subList(0, (int) lastIndex);
        List<Entry> page = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : isForward ? visible : visible.reversed()) {
            Transaction transaction = entry.transaction();
            if (isForward
                    ? transaction.lastSequence() < sequence
                    : transaction.firstSequence() > sequence) {
                continue;
            }
            if (!page.isEmpty() && bytes + entry.lengthBytes() > bytesMax) {
                break;
            }
            bytes += entry.lengthBytes();
            page.add(entry);
        }
        readBytes += bytes;
        return page;
    }

    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID eventId, long lastIndex) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<EventLocation> event(UUID eventId, long lastIndex) {
        throw new UnsupportedOperationException();
    }
}
