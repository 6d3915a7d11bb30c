package io.ridgeline.runtime.read.log;

import static io.ridgeline.runtime.read.log.FakeReplica.EVENTS;
import static io.ridgeline.runtime.read.log.FakeReplica.PARTITION;
import static io.ridgeline.runtime.read.log.FakeReplica.STREAM;
import static io.ridgeline.runtime.read.log.FakeReplica.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.runtime.read.log.FakeReplica.Fault;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every query gives a complete result or an error, even if its replica is deleted or recovered
/// meanwhile.
class ConfirmedLogTest {
    private static final Search SEARCH = new Search("s", Query.ALL, -1);

    private static final Set<String> NO_QUERIES =
            Set.of("upTo", "partition", "history", "lastIndex");

    @ParameterizedTest
    @EnumSource
    void noQueryAnswersAfterAFault(Fault fault) {
        for (Method query : queries()) {
            FakeReplica replica = new FakeReplica();
            ConfirmedLog log = ConfirmedLog.published(replica.partition);
            fault.strike(replica);
            assertRefused(query, () -> run(query, log));
        }
    }

    @Test
    void noQueryAnswersIfTheLogIsDeletedAndRebuiltWhileItRuns() throws Throwable {
        for (Method query : queries()) {
            FakeReplica replica = new FakeReplica();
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
        FakeReplica replica = new FakeReplica();
        Fault.HALF_REBUILT.strike(replica);
        assertRefused("half", () -> ConfirmedLog.of(replica.partition, EVENTS).last(STREAM));

        replica.fill(0, EVENTS);
        assertThat(ConfirmedLog.of(replica.partition, EVENTS).last(STREAM).map(Entry::index))
                .contains((long) EVENTS);
    }

    /// The engine answers a linearizable read before it publishes the watermark.
    @Test
    void anIndexMayBeAheadOfThePublishedOne() {
        FakeReplica replica = new FakeReplica();
        replica.delete();
        replica.fill(1, 10);
        QuietLoop.publish(replica.partition, 1, 9);

        assertThat(ConfirmedLog.of(replica.partition, 10).last(STREAM).map(Entry::index))
                .contains(10L);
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
}
