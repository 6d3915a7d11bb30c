package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/// Derives the notices of an erasure from its record, one for each stream. Their ids follow from
/// that of the record, so any node can append them, and more than once (Z6).
final class Notices {
    private static final int PAGE_BYTES = 16 << 10;

    private Notices() {}

    /// {@return the notices, each as a transaction} Blocks while it reads the erased events.
    static List<Transaction> of(Transaction record, LogView log) {
        Map<StreamKey, List<long[]>> ranges = new LinkedHashMap<>();
        NavigableSet<Long> left = new TreeSet<>(Erasure.of(record).events().keySet());
        while (!left.isEmpty()) {
            long first = left.first();
            for (Entry entry : log.confirmed().transactions(first, Direction.FORWARD, PAGE_BYTES)) {
                Transaction transaction = entry.transaction();
                for (Events event = transaction.events(); event.next(); ) {
                    if (left.remove(event.sequence())
                            && SystemNames.isClientStream(event.stream())) {
                        add(
                                event.version(),
                                ranges.computeIfAbsent(
                                        transaction.streams().get(event.streamPlace()),
                                        _ -> new ArrayList<>()));
                    }
                }
            }
            if (left.contains(first)) {
                throw new RefusedException(PartitionRefusals.unreadable(log.partition().id()));
            }
        }
        return ranges.entrySet().stream()
                .map(each -> notice(record.firstEvent(), each.getKey(), each.getValue()))
                .toList();
    }

    private static void add(long version, List<long[]> ranges) {
        if (!ranges.isEmpty() && ranges.getLast()[1] == version - 1) {
            ranges.getLast()[1] = version;
        } else {
            ranges.add(new long[] {version, version});
        }
    }

    private static Transaction notice(Events record, StreamKey stream, List<long[]> ranges) {
        // Names have no control characters.
        String name = stream.stream().replace("\\", "\\\\").replace("\"", "\\\"");
        String versions =
                ranges.stream()
                        .map(range -> "[" + range[0] + "," + range[1] + "]")
                        .collect(Collectors.joining(","));
        String data = "{\"stream\":\"" + name + "\",\"versions\":[" + versions + "]}";
        UUID id =
                UUID.nameUUIDFromBytes(
                        (record.id() + stream.stream()).getBytes(StandardCharsets.UTF_8));
        return Transaction.of(
                stream.partitionKey(),
                List.of(
                        new NewEvent(
                                id,
                                NoticeStreams.of(stream.stream()),
                                NoticeStreams.TYPE,
                                "",
                                record.createdMicros(),
                                0,
                                List.of(),
                                ByteBuffer.allocate(0),
                                ByteBuffer.wrap(data.getBytes(StandardCharsets.UTF_8)))));
    }
}
