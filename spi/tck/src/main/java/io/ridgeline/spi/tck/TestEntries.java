package io.ridgeline.spi.tck;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Creates valid events and entries for tests, as a coordinator would.
public final class TestEntries {
    private TestEntries() {}

    /// {@return an event with data of a given size}
    public static NewEvent event(UUID id, String stream, int dataBytes) {
        byte[] data = new byte[dataBytes];
        Arrays.fill(data, (byte) (id.getLeastSignificantBits() & 0x7F));
        return new NewEvent(
                id,
                stream,
                "opened",
                "",
                1_700_000_000_000_000L,
                0,
                List.of(),
                ByteBuffer.allocate(0),
                ByteBuffer.wrap(data));
    }

    /// {@return an event with a type, tags, and data that has no zeros}
    public static NewEvent event(
            UUID id, String stream, String type, List<Tag> tags, int dataBytes) {
        ByteBuffer data = ByteBuffer.wrap("x".repeat(dataBytes).getBytes(StandardCharsets.UTF_8));
        return new NewEvent(
                id,
                stream,
                type,
                "",
                0,
                0,
                tags.stream().sorted().distinct().toList(),
                ByteBuffer.allocate(0),
                data);
    }

    /// {@return an entry with a trim, which can be appended to a log next}
    ///
    /// @param firstVersion the first version that remains
    public static Entry trim(
            PartitionLog log,
            PartitionId partition,
            long epoch,
            StreamKey stream,
            long firstVersion) {
        return trim(log, partition, epoch, Trim.Kind.PLAIN, stream, firstVersion - 1, firstVersion);
    }

    /// {@return an entry with a trim of any kind, which can be appended to a log next}
    ///
    /// @param lastVersion the last version that it asks for
    /// @param firstVersion its result
    public static Entry trim(
            PartitionLog log,
            PartitionId partition,
            long epoch,
            Trim.Kind kind,
            StreamKey stream,
            long lastVersion,
            long firstVersion) {
        long sequence = log.state().nextSequence();
        Transaction transaction =
                new Trim(stream, lastVersion, 0).toTransaction(kind, new UUID(epoch, sequence), 0);
        transaction.assign(sequence, new long[] {log.lastVersion(Trim.streamOf(stream)) + 1});
        Trim.assign(transaction, firstVersion);
        return Entry.of(
                partition, new LogPosition(log.state().last().index() + 1, epoch), transaction);
    }

    /// {@return an entry with an erasure of some events and of all earlier locks, which can be
    /// appended to a log next}
    public static Entry erasure(
            PartitionLog log, PartitionId partition, long epoch, long... sequences) {
        LogState state = log.state();
        long number = log.lastVersion(Erasure.STREAM) + 1;
        SortedMap<Long, UUID> events = new TreeMap<>();
        Arrays.stream(sequences).forEach(sequence -> events.put(sequence, id(sequence)));
        Transaction transaction =
                new Erasure(0, number, state.last().index(), events)
                        .toTransaction(new UUID(epoch, state.nextSequence()), 0);
        transaction.assign(state.nextSequence(), new long[] {number});
        return Entry.of(partition, new LogPosition(state.last().index() + 1, epoch), transaction);
    }

    /// {@return an event that has a text as the value of a tag, in its metadata, and in its data}
    public static NewEvent eventWithText(UUID id, String stream, String text) {
        return new NewEvent(
                id,
                stream,
                "T",
                "",
                0,
                0,
                List.of(new Tag("person", text)),
                StandardCharsets.UTF_8.encode("by " + text),
                StandardCharsets.UTF_8.encode(text.repeat(8)));
    }

    /// {@return the event id for a number, which is always the same}
    public static UUID id(long number) {
        return new UUID(0x0190_0000_0000_7000L + number, 0x8000_0000_0000_0000L | number * 31);
    }

    /// {@return an entry with a transaction, which can be appended to a log next}
    public static Entry next(
            PartitionLog log,
            PartitionId partition,
            long epoch,
            String key,
            List<NewEvent> events) {
        Transaction transaction = Transaction.of(key, events);
        Map<String, Long> firsts = new HashMap<>();
        long[] versions = new long[transaction.streams().size()];
        for (int i = 0; i < versions.length; i++) {
            StreamKey stream = transaction.streams().get(i);
            versions[i] = firsts.computeIfAbsent(stream.stream(), _ -> log.lastVersion(stream) + 1);
        }
        transaction.assign(log.state().nextSequence(), versions);
        return Entry.of(
                partition, new LogPosition(log.state().last().index() + 1, epoch), transaction);
    }

    /// Appends a transaction with events of one stream. The id of each event is [#id] of its
    /// sequence.
    ///
    /// @return the new entry
    public static Entry append(
            PartitionLog log, PartitionId partition, long epoch, String stream, int count) {
        List<NewEvent> events = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            events.add(event(id(log.state().nextSequence() + i), stream, 40));
        }
        Entry entry = next(log, partition, epoch, stream, events);
        log.append(entry);
        return entry;
    }

    /// Appends an entry without events.
    ///
    /// @return the new entry
    public static Entry append(
            PartitionLog log, PartitionId partition, long epoch, EntryKind kind, String payload) {
        Entry entry =
                Entry.of(
                        partition,
                        new LogPosition(log.state().last().index() + 1, epoch),
                        kind,
                        ByteBuffer.wrap(payload.getBytes(StandardCharsets.UTF_8)));
        log.append(entry);
        return entry;
    }

    /// {@return the encoded entries, for comparisons}
    public static List<ByteBuffer> bytes(List<Entry> entries) {
        return entries.stream().map(Entry::encoded).toList();
    }
}
