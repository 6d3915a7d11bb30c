package io.ridgeline.runtime.read.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every query and every kind of cursor gives a complete result or an error, whatever happens to
/// the replica meanwhile. The log has one stream, with one event in each entry.
class ConfirmedLogTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final StreamKey STREAM = new StreamKey("s", "s");
    private static final int EVENTS = 40;
    private static final Search SEARCH = new Search("s", Query.ALL, -1);
    private static final ReadIndex.UpTo END = new ReadIndex.UpTo(EVENTS, EVENTS - 1, null);
    private static final Set<String> NO_QUERIES =
            Set.of("upTo", "partition", "history", "lastIndex");

    private static final Map<String, Function<Partition, PartitionCursor>> CURSORS =
            Map.of(
                    "stream", partition -> PartitionCursor.after(partition, STREAM, -1),
                    "stream after a position",
                            partition -> PartitionCursor.after(partition, STREAM, 0),
                    "stream backward",
                            partition ->
                                    new PartitionCursor(
                                            partition, STREAM, Direction.BACKWARD, Long.MAX_VALUE),
                    "key", partition -> PartitionCursor.of(partition, SEARCH),
                    "partition", partition -> PartitionCursor.after(partition, null, -1),
                    "partition backward",
                            partition ->
                                    new PartitionCursor(
                                            partition, null, Direction.BACKWARD, Long.MAX_VALUE),
                    "filtered partition",
                            partition -> {
                                PartitionCursor cursor = PartitionCursor.after(partition, null, -1);
                                cursor.narrowTo(
                                        EventFilter.of(Filter.newBuilder().addTypes("T").build()));
                                return cursor;
                            });

    enum Fault {
        /// The engine has not published the deletion yet.
        DELETED,
        /// A blank replica is readable while it catches up.
        HALF_REBUILT,
        DELETED_TWICE,
        RECOVERED;

        void strike(Replica replica) {
            switch (this) {
                case DELETED -> replica.delete();
                case HALF_REBUILT -> {
                    replica.delete();
                    replica.fill(0, EVENTS / 2);
                }
                case DELETED_TWICE -> {
                    HALF_REBUILT.strike(replica);
                    HALF_REBUILT.strike(replica);
                }
                case RECOVERED -> replica.fill(1, EVENTS);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void noQueryAnswersAfterAFault(Fault fault) {
        for (Method query : queries()) {
            Replica replica = new Replica();
            ConfirmedLog log = ConfirmedLog.published(replica.partition);
            fault.strike(replica);
            assertRefused(query, () -> run(query, log));
        }
    }

    @Test
    void noQueryAnswersIfTheLogIsDeletedAndRebuiltWhileItRuns() throws Throwable {
        for (Method query : queries()) {
            Replica replica = new Replica();
            ConfirmedLog log = ConfirmedLog.published(replica.partition);
            run(query, log);
            replica.duringNextRead =
                    () -> {
                        replica.delete();
                        replica.fill(0, EVENTS);
                    };
            assertRefused(query, () -> run(query, log));
        }
    }

    @Test
    void anIndexFromBeforeADeletionIsRefusedUntilTheLogHasItAgain() {
        Replica replica = new Replica();
        Fault.HALF_REBUILT.strike(replica);
        assertRefused("half", () -> ConfirmedLog.of(replica.partition, EVENTS).last(STREAM));

        replica.fill(0, EVENTS);
        assertThat(ConfirmedLog.of(replica.partition, EVENTS).last(STREAM).map(Entry::index))
                .contains((long) EVENTS);
    }

    /// The engine answers a linearizable read before it publishes the watermark.
    @Test
    void anIndexMayBeAheadOfThePublishedOne() {
        Replica replica = new Replica();
        replica.delete();
        replica.fill(1, 10);
        QuietLoop.publish(replica.partition, 1, 9);

        assertThat(ConfirmedLog.of(replica.partition, 10).last(STREAM).map(Entry::index))
                .contains(10L);
    }

    @ParameterizedTest
    @EnumSource
    void noCursorEndsEarlyAfterAFaultBetweenTwoPages(Fault fault) {
        CURSORS.forEach((name, create) -> {
            Replica replica = new Replica();
            PartitionCursor cursor = create.apply(replica.partition);
            assertThat(cursor.read(END, 1, (_, _, _) -> true)).isTrue();
            fault.strike(replica);
            assertRefused(name, () -> readRest(cursor));
        });
    }

    @Test
    void everyCursorContinuesInALogThatWasRebuiltBetweenTwoPages() {
        CURSORS.forEach((name, create) -> {
            List<Long> all = readRest(create.apply(new Replica().partition));
            Replica replica = new Replica();
            PartitionCursor cursor = create.apply(replica.partition);
            assertThat(cursor.read(END, 1, (_, _, _) -> true)).isTrue();
            replica.delete();
            replica.fill(0, EVENTS);

            assertThat(readRest(cursor))
                    .as(name)
                    .hasSizeGreaterThan(EVENTS - 3)
                    .isEqualTo(all.subList(1, all.size()));
        });
    }

    private static List<Long> readRest(PartitionCursor cursor) {
        List<Long> sequences = new ArrayList<>();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = cursor.read(END, 1, (_, _, event) -> sequences.add(event.sequence()));
        }
        return sequences;
    }

    private static void assertRefused(Object subject, ThrowingCallable read) {
        assertThatThrownBy(read, "%s", subject)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        e ->
                                assertThat(e.refusal())
                                        .isEqualTo(PartitionRefusals.unreadable(PARTITION)));
    }

    private static List<Method> queries() {
        List<Method> queries =
                Stream.of(ConfirmedLog.class.getDeclaredMethods())
                        .filter(method -> method.getModifiers() == Modifier.PUBLIC)
                        .filter(method -> !NO_QUERIES.contains(method.getName()))
                        .toList();
        assertThat(queries).hasSizeGreaterThan(15);
        return queries;
    }

    private static void run(Method query, ConfirmedLog log) throws Throwable {
        BiPredicate<Transaction, Events> sink = (_, _) -> true;
        Map<Class<?>, Object> samples =
                Map.ofEntries(
                        Map.entry(long.class, 1L),
                        Map.entry(int.class, 1),
                        Map.entry(String.class, "s"),
                        Map.entry(UUID.class, new UUID(0, 1)),
                        Map.entry(Direction.class, Direction.FORWARD),
                        Map.entry(StreamKey.class, STREAM),
                        Map.entry(Set.class, Set.of(STREAM)),
                        Map.entry(List.class, List.of(entry(0))),
                        Map.entry(Search.class, SEARCH),
                        Map.entry(Selection.class, new Selection(List.of("s"), Query.ALL)),
                        Map.entry(QueryCursor.class, new QueryCursor(SEARCH)),
                        Map.entry(BiPredicate.class, sink));
        try {
            query.invoke(log, Stream.of(query.getParameterTypes()).map(samples::get).toArray());
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static Entry entry(long sequence) {
        ByteBuffer none = ByteBuffer.allocate(0);
        Transaction transaction =
                Transaction.of(
                        "s",
                        List.of(
                                new NewEvent(
                                        new UUID(0, sequence),
                                        "s",
                                        "T",
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        none,
                                        none)));
        transaction.assign(sequence, new long[] {sequence});
        return Entry.of(PARTITION, new LogPosition(sequence + 1, 1), transaction);
    }

    /// A storage that returns one entry for each query, and the state of its partition.
    static final class Replica implements LogReader {
        final Partition partition = QuietLoop.withLog(PARTITION, this);
        Runnable duringNextRead = () -> {};
        private long size;

        Replica() {
            fill(0, EVENTS);
        }

        void fill(int history, long events) {
            size = events;
            QuietLoop.publish(partition, history, events);
        }

        void delete() {
            QuietLoop.announceDeletion(partition);
            size = 0;
        }

        private void onRead() {
            Runnable fault = duringNextRead;
            duringNextRead = () -> {};
            fault.run();
        }

        @Override
        public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
            return transactions(firstIndex - 1, Direction.FORWARD, lastIndex, bytesMax);
        }

        @Override
        public List<Entry> transactions(
                long sequence, Direction direction, long lastIndex, int bytesMax) {
            onRead();
            long end = Math.min(size, lastIndex);
            return LongStream.of(
                            direction == Direction.FORWARD ? sequence : Math.min(sequence, end - 1))
                    .filter(found -> found >= 0 && found < end)
                    .mapToObj(ConfirmedLogTest::entry)
                    .toList();
        }

        @Override
        public List<Entry> stream(
                StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
            return transactions(
                    version, direction, stream.equals(STREAM) ? lastIndex : 0, bytesMax);
        }

        @Override
        public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
            return event(id, lastIndex);
        }

        @Override
        public Optional<EventLocation> event(UUID id, long lastIndex) {
            onRead();
            return Optional.empty();
        }

        @Override
        public Optional<List<StreamKey>> streams(
                String prefix, StreamKey after, long lastIndex, int countMax) {
            onRead();
            return Optional.empty();
        }

        @Override
        public boolean mayHaveTrims() {
            onRead();
            return true;
        }
    }
}
