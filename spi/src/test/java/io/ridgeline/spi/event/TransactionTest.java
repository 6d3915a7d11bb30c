package io.ridgeline.spi.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Two streams under one key, with tags, metadata and data of some length.
class TransactionTest {
    private static final List<NewEvent> EVENTS =
            List.of(
                    event(1, "a", "Opened", List.of(new Tag("k", "v"), new Tag("l", "w")), 300),
                    event(2, "b", "Moved", List.of(), 0),
                    event(3, "a", "Closed", List.of(), 5));

    private static NewEvent event(int id, String stream, String type, List<Tag> tags, int bytes) {
        return new NewEvent(
                new UUID(7, id),
                stream,
                type,
                id == 2 ? "text/plain" : "",
                1_700_000_000_000_000L - id,
                id,
                tags,
                ByteBuffer.wrap("{}".getBytes(StandardCharsets.UTF_8)),
                ByteBuffer.allocate(bytes));
    }

    private static Transaction assigned() {
        Transaction made = Transaction.of("key", EVENTS);
        made.assign(100, new long[] {4, 0});
        return made;
    }

    @Test
    void givesBackWhatWasPutIn() {
        Transaction read = Transaction.parse(assigned().payload());
        assertThat(read.partitionKey()).isEqualTo("key");
        assertThat(read.streams())
                .containsExactly(new StreamKey("key", "a"), new StreamKey("key", "b"));
        assertThat(read.firstSequence()).isEqualTo(100);
        assertThat(read.lastSequence()).isEqualTo(102);
        Events events = read.events();
        List<Long> versions = new ArrayList<>();
        for (NewEvent expected : EVENTS) {
            assertThat(events.next()).isTrue();
            assertThat(events.id()).isEqualTo(expected.id());
            assertThat(events.stream()).isEqualTo(expected.stream());
            assertThat(events.type()).isEqualTo(expected.type());
            assertThat(events.contentType()).isEqualTo(expected.contentType());
            assertThat(events.createdMicros()).isEqualTo(expected.createdMicros());
            assertThat(events.schemaId()).isEqualTo(expected.schemaId());
            assertThat(events.tags()).isEqualTo(expected.tags());
            assertThat(events.metadata()).isEqualTo(expected.metadata());
            assertThat(events.data()).isEqualTo(expected.data());
            versions.add(events.version());
        }
        assertThat(events.next()).isFalse();
        assertThat(versions).containsExactly(4L, 0L, 5L);
    }

    @Test
    void givesTheSameEventsBackward() {
        List<String> visited = new ArrayList<>();
        Events events = assigned().events();
        while (events.previous()) {
            visited.add(
                    "%s %s@%d %d"
                            .formatted(
                                    events.type(),
                                    events.stream(),
                                    events.version(),
                                    events.sequence()));
        }
        assertThat(visited).containsExactly("Closed a@5 102", "Moved b@0 101", "Opened a@4 100");
        assertThat(events.previous()).isFalse();
    }

    @Nested
    class ACommitTime {
        private static final long TIME = Ordinals.TIME_MIN + 1_024;

        @Test
        void followsTheUnchangedEvents() {
            ByteBuffer untimed = assigned().payload();
            ByteBuffer expected =
                    ByteBuffer.allocate(untimed.remaining() + Transaction.COMMIT_TIME_BYTES)
                            .put(untimed)
                            .putLong(TIME)
                            .flip();

            assertThat(assigned().committedAt(TIME).payload()).isEqualTo(expected);
            assertThat(assigned().copy().committedAt(TIME).payload()).isEqualTo(expected);
            assertThat(Transaction.parse(assigned().payload()).committedAt(TIME).payload())
                    .isEqualTo(expected);
        }

        @Test
        void givesTheEventsConsecutiveOrdinals() {
            Transaction read = Transaction.parse(assigned().committedAt(TIME).payload());

            assertThat(read.commitTime()).isEqualTo(TIME);
            assertThat(Ordinals.of(new PartitionId(1), read, 1)).isEqualTo(TIME + 1);
            assertThat(read.lastTime()).isEqualTo(TIME + 2);
            assertThat(read.sameContent(assigned())).isTrue();
        }

        @Test
        void isZeroIfThereIsNone() {
            Transaction read = Transaction.parse(assigned().payload());

            assertThat(List.of(read.commitTime(), read.lastTime())).containsOnly(0L);
            assertThat(Ordinals.of(new PartitionId(1), read, 1)).isEqualTo((1L << 36) + 101);
        }

        @Test
        void doesNotOverwriteTheBytesAfterAParsedTransaction() {
            ByteBuffer payload = assigned().payload();
            int length = payload.remaining();
            ByteBuffer frame =
                    ByteBuffer.allocate(length + 50).put(40, payload, payload.position(), length);

            Transaction timed = Transaction.parse(frame.slice(40, length)).committedAt(TIME);

            assertThat(frame.getLong(40 + length)).isZero();
            assertThat(List.of(timed.firstVersion(0), timed.firstVersion(1)))
                    .containsExactly(4L, 0L);
            assertThat(timed.sameContent(assigned())).isTrue();
        }

        @Test
        void survivesAPurge() {
            Entry entry =
                    Entry.of(
                            new PartitionId(1),
                            new LogPosition(5, 1),
                            assigned().committedAt(TIME));

            Entry purged = entry.purge(_ -> true);

            assertThat(purged.transaction().firstEvent().isPurged()).isTrue();
            assertThat(purged.transaction().commitTime()).isEqualTo(TIME);
            assertThat(purged.originalChecksum()).isEqualTo(entry.checksum());
        }

        @Test
        void isAssignedOnceAndWithinTheRangeOfTheClock() {
            assertThatThrownBy(() -> assigned().committedAt(TIME).committedAt(TIME + 1))
                    .isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> assigned().committedAt(Ordinals.TIME_MIN - 1))
                    .isInstanceOf(IllegalArgumentException.class);
        }

        @Test
        void isTheOnlyThingThatMayFollowTheEvents() {
            ByteBuffer timed = assigned().committedAt(TIME).payload().slice();
            int length = timed.remaining();
            ByteBuffer tooLow = ByteBuffer.allocate(length).put(0, timed, 0, length - Long.BYTES);
            ByteBuffer tooLong = ByteBuffer.allocate(length + 1).put(0, timed, 0, length);

            for (ByteBuffer wrong : List.of(timed.slice(0, length - 1), tooLow, tooLong)) {
                assertThatThrownBy(() -> Transaction.parse(wrong))
                        .isInstanceOf(MalformedDataException.class);
            }
        }
    }

    @Test
    void hasSeveralTagsWithTheSameKey() {
        List<Tag> genres = List.of(new Tag("genre", "jazz"), new Tag("genre", "live"));
        Transaction made = Transaction.of("a", List.of(event(1, "a", "T", genres, 1)));
        Events events = Transaction.parse(bytes(made)).events();
        assertThat(events.next()).isTrue();
        assertThat(events.tags()).isEqualTo(genres);
        for (List<Tag> other : List.of(genres.subList(0, 1), genres.subList(1, 2))) {
            assertThat(made.sameContent(Transaction.of("a", List.of(event(1, "a", "T", other, 1)))))
                    .isFalse();
        }
        for (List<Tag> wrong :
                List.of(
                        genres.reversed(),
                        List.of(genres.getFirst(), genres.getFirst()),
                        List.of(new Tag("b", "1"), new Tag("a", "2")))) {
            assertThatThrownBy(() -> Transaction.of("a", List.of(event(1, "a", "T", wrong, 1))))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static ByteBuffer bytes(Transaction transaction) {
        return ByteBuffer.wrap(bytes(transaction.payload()));
    }

    /// The node that encodes a transaction does not decode it again.
    @Test
    void hasTheSamePropertiesAfterItWasDecoded() {
        SplittableRandom random = new SplittableRandom(2);
        for (int round = 0; round < 500; round++) {
            int names = 1 + random.nextInt(round % 2 == 0 ? 3 : 30);
            List<NewEvent> events = new ArrayList<>();
            for (int i = 1 + random.nextInt(60); i > 0; i--) {
                String stream = "stream-" + random.nextInt(names);
                String type = "type-" + random.nextInt(names);
                events.add(event(1 + random.nextInt(3), stream, type, List.of(), i * 7));
            }
            String key = random.nextBoolean() ? events.getFirst().stream() : "k" + round;
            Transaction made = Transaction.of(key, events);
            long[] versions = new long[made.streams().size()];
            for (int i = 0; i < versions.length; i++) {
                versions[i] = random.nextInt(1_000);
            }
            made.assign(random.nextInt(1_000), versions);
            Transaction read = Transaction.parse(ByteBuffer.wrap(bytes(made.payload())));
            assertThat(described(made)).isEqualTo(described(read));
            assertThat(made.sameContent(read)).isTrue();
        }
    }

    private static List<Object> described(Transaction transaction) {
        List<Object> all = new ArrayList<>();
        all.add(transaction.partitionKey());
        all.add(transaction.lastSequence());
        for (int i = 0; i < transaction.streams().size(); i++) {
            all.add(transaction.streams().get(i));
            all.add(transaction.eventCount(i));
            all.add(transaction.firstVersion(i));
        }
        Events events = transaction.events();
        while (events.next()) {
            all.add(events.id());
            all.add(events.stream() + " " + events.type() + " " + events.contentType());
            all.add(events.version());
            all.add(events.createdMicros());
            all.add(events.data());
        }
        return all;
    }

    /// Later releases must be able to read stored data.
    @Test
    void hasTheBytesThatItAlwaysHad() {
        Transaction small =
                Transaction.of("s", List.of(event(9, "s", "T", List.of(new Tag("k", "v")), 2)));
        small.assign(1, new long[] {2});
        assertThat(HexFormat.of().formatHex(bytes(small.payload())))
                .isEqualTo(
                        "0000000000000001" // sequence
                                + "00060a24181e3ff7" // created
                                + "01"
                                + "0000000000000002"
                                + "01"
                                + "0173" // stream
                                + "00"
                                + "010154"
                                + "0100" // key, types, content types
                                + "01"
                                + "20" // events, length
                                + "00000000000000070000000000000009"
                                + "000000"
                                + "00"
                                + "09" // places, created, schema
                                + "01"
                                + "016b"
                                + "0176" // tags
                                + "027b7d"
                                + "020000"); // metadata, data
    }

    @Test
    void sameContentLeavesTimesAndPlacesOut() {
        Transaction other = Transaction.of("key", EVENTS);
        assertThat(assigned().sameContent(other)).isTrue();
        List<NewEvent> changed = new ArrayList<>(EVENTS);
        changed.set(2, event(3, "a", "Closed", List.of(), 6));
        assertThat(assigned().sameContent(Transaction.of("key", changed))).isFalse();
    }

    @Test
    void refusesAnyPrefix() {
        byte[] whole = bytes(assigned().payload());
        for (int length = 0; length < whole.length; length++) {
            ByteBuffer cut = ByteBuffer.wrap(whole, 0, length);
            assertThatThrownBy(() -> Transaction.parse(cut))
                    .isInstanceOf(MalformedDataException.class);
        }
    }

    @Test
    void parsesOrRefusesChangedBytes() {
        byte[] whole = bytes(assigned().payload());
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 20_000; round++) {
            byte[] changed = whole.clone();
            for (int n = random.nextInt(1, 4); n > 0; n--) {
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            }
            try {
                Transaction read = Transaction.parse(ByteBuffer.wrap(changed));
                Events events = read.events();
                while (events.next()) {
                    events.tags();
                }
            } catch (MalformedDataException e) {
                assertThat(e).hasMessageMatching(".+");
            }
        }
    }

    @Test
    void anEntryFindsEveryChangedBit() {
        Entry entry = Entry.of(new PartitionId(3), new LogPosition(8, 2), assigned());
        byte[] whole = bytes(entry.encoded());
        assertThat(Entry.decode(ByteBuffer.wrap(whole)).transaction().sameContent(assigned()))
                .isTrue();
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] changed = whole.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> Entry.decode(ByteBuffer.wrap(changed)))
                    .isInstanceOf(MalformedDataException.class);
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
