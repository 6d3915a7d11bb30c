package io.ridgeline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.Aggregates;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

@RidgelineTest
class ResetIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @RepeatedTest(3)
    void eachTestBeginsWithAnEmptyStoreAndTheTimeOfTheSystem(
            RidgelineClient client, TestStore store, Clock clock) {
        assertThat(client.read(Source.all()).stream().count()).isZero();
        assertThat(client.groups().list()).isEmpty();
        assertThat(client.retention().list()).isEmpty();
        assertThat(clock.instant()).isBeforeOrEqualTo(Instant.now());

        client.append("cart-1").expect(Expect.noStream()).event("Opened", "{}").send();
        client.group("carts").create();
        client.retention().set(RetentionRule.ofPrefix("log-").withMaxCount(1));
        store.advance(Duration.ofDays(400));
    }

    @Test
    void cachedAggregatesAreForgotten(RidgelineClient client, TestStore store) {
        Aggregates<String> names =
                client.aggregates("", (String state, RecordedEvent event) -> state + event.type())
                        .build();
        names.execute("name-1", state -> List.of(EventData.json("A", "{}")));

        store.reset();
        // The stream has the cached version again, so no conflict would reveal a stale state.
        client.append("name-1").event("B", "{}").send();

        assertThat(
                        names.execute("name-1", state -> List.of(EventData.json("C", "{}")))
                                .aggregate()
                                .state())
                .isEqualTo("BC");
    }

    @Test
    void membersAndSubscriptionsOfAnAttachedClientGoOnInTheNewStore(TestStore store) {
        List<String> handled = new CopyOnWriteArrayList<>();
        List<String> delivered = new CopyOnWriteArrayList<>();
        try (RidgelineClient client = store.attach(RidgelineClient.connect(store.servers()))) {
            client.append("a").event("Early", "{}").send();
            GroupMember member = client.group("all").start(event -> handled.add(event.type()));
            Subscription subscription =
                    client.subscribe(Source.stream("a"))
                            .from(1)
                            .start(event -> delivered.add(event.type()));
            client.append("a").event("Old", "{}").send();
            store.awaitIdle();
            await().atMost(PATIENCE).until(() -> delivered.contains("Old"));

            store.reset();
            store.reset();

            assertThat(member.isConnected()).isTrue();
            assertThat(client.groups().list()).extracting(GroupStatus::name).containsExactly("all");
            client.append("a").event("New", "{}").send();
            store.awaitIdle();
            await().atMost(PATIENCE).until(() -> delivered.contains("New"));
            assertThat(handled).containsExactly("Early", "Old", "New");
            assertThat(delivered).containsExactly("Old", "New");
            assertThat(List.of(member.done(), subscription.done()))
                    .noneMatch(CompletableFuture::isDone);

            member.close();
            subscription.close();
            assertThat(member.done()).succeedsWithin(PATIENCE);
            assertThat(subscription.done()).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void aRunningHandlerWritesToTheOldStore(RidgelineClient client, TestStore store)
            throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        try (GroupMember member =
                client.group("slow")
                        .type("Ordered")
                        .start(event -> {
                            begun.countDown();
                            released.await();
                            client.append("late").event("Billed", "{}").send();
                        })) {
            client.append("order-1").event("Ordered", "{}").send();
            begun.await();
            Thread reset = new Thread(store::reset);
            reset.start();
            await().atMost(PATIENCE).until(() -> reset.getState() == Thread.State.TIMED_WAITING);
            released.countDown();
            reset.join();

            assertThat(member.isConnected()).isTrue();
            assertThat(client.read(Source.all()).stream().count()).isZero();
        }
    }

    @Test
    void aHandlerThatHangsFailsTheResetAndLosesNothing(TestStore store)
            throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        try (RidgelineClient client =
                        store.attach(
                                RidgelineClient.builder()
                                        .servers(store.servers())
                                        .timeout(Duration.ofSeconds(2))
                                        .build());
                GroupMember member =
                        client.group("stuck")
                                .start(event -> {
                                    begun.countDown();
                                    released.await();
                                })) {
            store.client().append("a").event("A", "{}").send();
            begun.await();

            assertThatThrownBy(store::reset)
                    .hasMessageContaining("a handler of group stuck has not ended");

            released.countDown();
            store.awaitIdle();
            assertThat(member.done()).isNotDone();
            assertThat(store.client().read(Source.all()).stream().count()).isOne();
        }
    }

    @Test
    void aMemberThatIsRefusedKeepsNoOtherClientInTheOldStore(TestStore store) {
        try (RidgelineClient before = store.attach(RidgelineClient.connect(store.servers()));
                RidgelineClient refused = store.attach(RidgelineClient.connect(store.servers()));
                RidgelineClient after = store.attach(RidgelineClient.connect(store.servers()))) {
            before.group("made-by-hand").create();
            GroupMember member = refused.group("made-by-hand").existing().start(event -> {});
            after.append("a").event("A", "{}").send();

            assertThatThrownBy(store::reset).hasMessageContaining("no group made-by-hand");

            assertThat(member.done()).isCompletedExceptionally();
            for (RidgelineClient each : List.of(store.client(), before, refused, after)) {
                each.append("a").event("A", "{}").send();
            }
            assertThat(after.read(Source.stream("a")).stream()).hasSize(4);
        }
    }

    @Test
    void aClientThatIsNotAttachedRefusesTheNewStore(TestStore store) {
        try (RidgelineClient client = RidgelineClient.connect(store.servers())) {
            client.append("a").event("A", "{}").send();

            store.reset();

            assertThatThrownBy(() -> client.append("a").event("B", "{}").send())
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.WRONG_CLUSTER));
        }
    }

    @Nested
    class Inner {
        @RepeatedTest(2)
        void nestedTestsGetAnEmptyStoreToo(RidgelineClient client) {
            assertThat(client.append("a").event("A", "{}").send().lastVersion()).isZero();
        }
    }

    @Nested
    @RidgelineTest(resetEachTest = false, settings = "ridgeline.partitions = 2")
    class Shared {
        @BeforeAll
        static void seed(RidgelineClient client) {
            client.append("a").event("Seed", "{}").send();
        }

        @RepeatedTest(2)
        void testsSeeTheEarlierEvents(RidgelineClient client, RepetitionInfo repetition) {
            assertThat(client.lineage().partitions()).hasSize(2);
            assertThat(client.append("a").event("A", "{}").send().lastVersion())
                    .isEqualTo(repetition.getCurrentRepetition());
        }
    }
}
