package io.ridgeline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockIT {
    private static final Duration MONTH = Duration.ofDays(30);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void retentionHasDeletedTheDueEventsWhenTheCallReturns(int nodes) {
        try (TestStore store = TestStore.builder().nodes(nodes).start()) {
            RidgelineClient client = store.client();
            client.retention().set(RetentionRule.ofPrefix("log-").withMaxAge(MONTH));
            client.append("log-1").event("Old", "{}").send();

            store.advance(MONTH.minusHours(1));
            client.append("log-1").event("New", "{}").send();
            assertThat(types(client)).containsExactly("Old", "New");

            store.advance(Duration.ofHours(1));
            assertThat(types(client)).containsExactly("New");

            store.advance(MONTH);
            assertThat(types(client)).isEmpty();
            assertThat(client.retention().doubts()).isEmpty();
        }
    }

    @Test
    void aNodeTrustsTheTimeThatPassedWhileItWasDown() {
        try (TestStore store = TestStore.builder().nodes(3).start()) {
            RidgelineClient client = store.client();
            client.retention().set(RetentionRule.ofPrefix("log-").withMaxAge(MONTH));
            client.append("log-1").event("Old", "{}").send();
            for (int node = 1; node <= 3; node++) {
                store.crash(node);
                store.advance(MONTH.dividedBy(3));
                store.restart(node);
            }

            assertThat(types(client)).isEmpty();
            assertThat(client.retention().doubts()).isEmpty();
        }
    }

    @Test
    void eventsAreDatedByTheClock() {
        try (TestStore store = TestStore.start()) {
            RidgelineClient client = store.client();
            store.advance(MONTH);
            Instant before = store.clock().instant().minusMillis(1);

            client.append("log-1").event("ByTheNode", "{}").send();
            client.aggregates(0, (Integer count, RecordedEvent event) -> count + 1)
                    .build()
                    .execute("log-1", count -> List.of(EventData.json("ByTheClient", "{}")));

            assertThat(before).isAfter(Instant.now().plus(MONTH.minusDays(1)));
            assertThat(client.read(Source.stream("log-1")).stream())
                    .hasSize(2)
                    .allSatisfy(event -> {
                        assertThat(event.created()).isAfterOrEqualTo(before);
                        assertThat(event.commitTime().orElseThrow()).isAfterOrEqualTo(before);
                    });
        }
    }

    @Test
    void aMemberKeepsItsLeaseAndItsUnhandledEvents() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (TestStore store = TestStore.start();
                GroupMember member =
                        store.client()
                                .group("slow")
                                .start(event -> {
                                    handled.add(event.type());
                                    begun.countDown();
                                    released.await();
                                })) {
            RidgelineClient client = store.client();
            client.retention().set(RetentionRule.ofPrefix("log-").withMaxAge(MONTH));
            client.append("log-1").event("Old", "{}").send();
            begun.await();
            long generation = generationOf(client, member);

            store.advance(MONTH);
            List<String> whileHandled = types(client);
            released.countDown();
            store.awaitIdle();
            store.advance(Duration.ZERO);

            assertThat(whileHandled).containsExactly("Old");
            assertThat(types(client)).isEmpty();
            assertThat(handled).containsExactly("Old");
            assertThat(generationOf(client, member)).isEqualTo(generation);
        }
    }

    @Test
    void theClockStopsAtEachTimerSoThatHandlersCanSetTheNextOne() {
        List<Instant> fired = new CopyOnWriteArrayList<>();
        try (TestStore store = TestStore.start()) {
            RidgelineClient client = store.client();
            Runnable remind =
                    () ->
                            client.append("log-1")
                                    .timer("week", Duration.ofDays(7), "WeekOver")
                                    .send();
            client.group("absent").create();
            client.group("broken")
                    .attempts(1)
                    .start(event -> {
                        throw new IllegalStateException("parks its stream");
                    });
            client.group("reminders")
                    .start(event -> {
                        fired.add(store.clock().instant());
                        remind.run();
                    });
            Instant start = store.clock().instant();
            remind.run();

            store.advance(Duration.ofDays(28));

            assertThat(fired)
                    .map(time -> Duration.between(start, time).toDays())
                    .containsExactly(7L, 14L, 21L, 28L);
            assertThat(Duration.between(Instant.now(), store.clock().instant()))
                    .isBetween(
                            Duration.ofDays(28).minusMinutes(1),
                            Duration.ofDays(28).plusSeconds(1));
        }
    }

    @Test
    void theClockMovesOnlyAheadAndOnlyWithAMajority() {
        try (TestStore store = TestStore.start()) {
            for (Duration wrong : List.of(Duration.ofSeconds(-1), Duration.ofDays(100 * 365))) {
                assertThatThrownBy(() -> store.advance(wrong))
                        .hasMessageContaining("expected 0 to");
            }
            store.crash(1);
            assertThatThrownBy(() -> store.advance(MONTH)).hasMessageContaining("majority");
            assertThat(store.clock().instant()).isBeforeOrEqualTo(Instant.now());
        }
    }

    private static long generationOf(RidgelineClient client, GroupMember member) {
        return client.groups().status(member.group()).members().get(0).generation();
    }

    private static List<String> types(RidgelineClient client) {
        return client.read(Source.stream("log-1")).linearizable().stream()
                .map(RecordedEvent::type)
                .toList();
    }
}
