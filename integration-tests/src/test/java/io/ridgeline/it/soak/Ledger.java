package io.ridgeline.it.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.client.EventData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// The acknowledged events of the streams that are never deleted. An event's id and data follow
/// from its stream and version, so any reader can check it, and the ledger needs only a count for
/// each stream. Thread-safe.
final class Ledger {
    static final String CATEGORY = "order";
    static final String PREFIX = CATEGORY + "-";
    static final String TYPE = "LineAdded";
    static final String SCHEMA = "{\"type\": \"object\", \"required\": [\"line\"]}";
    static final int SCHEMA_ID = 1;

    private static final int OPEN_STREAMS = 20;
    private static final int STREAM_LENGTH = 30;

    private final Map<String, Integer> counts = new ConcurrentHashMap<>();

    /// An event of the ledger.
    record Line(String stream, long version) {
        UUID id() {
            return UUID.nameUUIDFromBytes(toString().getBytes(UTF_8));
        }

        String data() {
            return "{\"line\":%d,\"text\":\"%s\"}".formatted(version, id().toString().repeat(5));
        }

        EventData event() {
            return EventData.json(TYPE, data())
                    .withId(id())
                    .withSchemaId(SCHEMA_ID)
                    .withTag(CATEGORY, stream);
        }
    }

    /// The streams of one writer. It keeps some open, and replaces each one that is full.
    final class Series {
        private final String name;
        private final List<String> open = new ArrayList<>();
        private int opened;

        Series(String name) {
            this.name = name;
        }

        /// {@return the next event of a random open stream}
        Line next(Random random) {
            open.removeIf(stream -> count(stream) >= STREAM_LENGTH);
            while (open.size() < OPEN_STREAMS) {
                open.add(PREFIX + name + "-" + opened++);
            }
            String stream = open.get(random.nextInt(open.size()));
            return new Line(stream, count(stream));
        }
    }

    private int count(String stream) {
        return counts.getOrDefault(stream, 0);
    }

    void acknowledge(Line line) {
        counts.put(line.stream(), (int) line.version() + 1);
    }

    /// {@return the number of events by stream}
    Map<String, Integer> counts() {
        return counts;
    }

    long size() {
        return counts.values().stream().mapToLong(Integer::longValue).sum();
    }
}
