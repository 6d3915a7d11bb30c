package io.ridgeline.it.kurrentdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.kurrent.dbclient.CreatePersistentSubscriptionToStreamOptions;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.NackAction;
import io.kurrent.dbclient.NamedConsumerStrategy;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.PersistentSubscriptionToStreamSettings;
import io.kurrent.dbclient.ReplayParkedMessagesOptions;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.SubscribePersistentSubscriptionOptions;
import io.kurrent.dbclient.UpdatePersistentSubscriptionToStreamOptions;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Persistent subscriptions that are work queues, and the groups by event behind them. Each test
/// has a stream of its own, with the subscription `work`.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkQueuesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Path folder = TestEnvironment.folder(WorkQueuesIT.class, "node");
    private static final Node.Launcher launcher =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.kurrentdb.work-queues", "true");

    private static Node node = launcher.start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());
    private static final KurrentDBPersistentSubscriptionsClient kurrent =
            KurrentDBPersistentSubscriptionsClient.create(
                    KurrentDBConnectionString.parseOrThrow(
                            "kurrentdb://127.0.0.1:"
                                    + node.port()
                                    + "?tls=false&defaultDeadline=60000"));

    @AfterAll
    static void stop() {
        kurrent.shutdown().join();
        client.close();
        node.close();
    }

    private static final class Consumer extends PersistentSubscriptionListener {
        /// Each delivery as `REVISION/RETRIES`.
        final List<String> seen = new CopyOnWriteArrayList<>();

        final Map<Long, ResolvedEvent> events = new ConcurrentHashMap<>();
        final PersistentSubscription subscription;
        private final BiConsumer<PersistentSubscription, ResolvedEvent> answer;

        Consumer(
                String stream,
                int buffer,
                BiConsumer<PersistentSubscription, ResolvedEvent> answer) {
            this.answer = answer;
            subscription =
                    kurrent.subscribeToStream(
                                    stream,
                                    "work",
                                    SubscribePersistentSubscriptionOptions.get().bufferSize(buffer),
                                    this)
                            .join();
        }

        @Override
        public void onEvent(PersistentSubscription source, int retries, ResolvedEvent event) {
            events.put(event.getEvent().getRevision(), event);
            seen.add(event.getEvent().getRevision() + "/" + retries);
            answer.accept(source, event);
        }

        void awaitSeen(String... deliveries) {
            until(() -> assertThat(seen).containsExactly(deliveries));
        }

        void leave(String stream) {
            subscription.stop();
            until(() -> assertThat(status(stream).members()).isEmpty());
        }
    }

    private static Position append(String stream, int events) {
        Append append = client.append(stream);
        IntStream.range(0, events).forEach(_ -> append.event("Happened", "{}"));
        return append.send().position();
    }

    private static CreatePersistentSubscriptionToStreamOptions options(
            NamedConsumerStrategy strategy) {
        return CreatePersistentSubscriptionToStreamOptions.get()
                .fromStart()
                .namedConsumerStrategy(strategy)
                .messageTimeoutInMs(0);
    }

    private static GroupStatus status(String stream) {
        return client.groups().status("work--" + stream);
    }

    private static PersistentSubscriptionToStreamSettings settings(String stream) {
        return kurrent.getInfoToStream(stream, "work").join().orElseThrow().getSettings();
    }

    private static List<Long> parked(String stream) {
        return client.groups().parked("work--" + stream, "", 0).streams().stream()
                .map(ParkedStream::version)
                .toList();
    }

    private static void await(String stream, Position write) {
        client.group("work--" + stream).await(write, PATIENCE);
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    @Test
    void eachAnswerCountsByItselfAndFreesAPlace() {
        append("answers", 6);
        kurrent.createToStream("answers", "work", options(NamedConsumerStrategy.DISPATCH_TO_SINGLE))
                .join();
        Consumer first = new Consumer("answers", 3, (_, _) -> {});
        first.awaitSeen("0/0", "1/0", "2/0");

        first.subscription.ack(first.events.get(2L));
        first.awaitSeen("0/0", "1/0", "2/0", "3/0");
        first.subscription.nack(NackAction.Park, "no mail server", first.events.get(1L));
        first.awaitSeen("0/0", "1/0", "2/0", "3/0", "4/0");
        until(() -> assertThat(parked("answers")).containsExactly(1L));
        first.leave("answers");
        until(() -> assertThat(status("answers").lagEvents()).hasValue(5));

        Consumer second = new Consumer("answers", 3, PersistentSubscription::ack);
        second.awaitSeen("0/0", "3/0", "4/0", "5/0");
        second.leave("answers");
    }

    @Test
    void twoEventsWithOneIdAreNeverOpenTogether() {
        UUID transfer = UUID.randomUUID();
        client.append("twin-ann").event(EventData.json("Booked", "{}").withId(transfer)).send();
        append("twin-bob", 1);
        client.append("twin-bob").event(EventData.json("Booked", "{}").withId(transfer)).send();
        append("twin-bob", 1);
        kurrent.createToStream(
                        "$ce-twin",
                        "work",
                        options(NamedConsumerStrategy.DISPATCH_TO_SINGLE).resolveLinkTos())
                .join();
        List<ResolvedEvent> twins = new CopyOnWriteArrayList<>();
        Consumer consumer =
                new Consumer(
                        "$ce-twin",
                        10,
                        (_, event) -> {
                            if (event.getEvent().getEventId().equals(transfer)) {
                                twins.add(event);
                            }
                        });
        consumer.awaitSeen("0/0", "0/0", "2/0");

        consumer.subscription.ack(twins.getFirst());

        consumer.awaitSeen("0/0", "0/0", "2/0", "1/0");
        consumer.subscription.stop();
    }

    @Test
    void anIdleConsumerTakesTheEventsThatWaitBehindALongJob() {
        kurrent.createToStream("jobs", "work", options(NamedConsumerStrategy.ROUND_ROBIN)).join();
        Consumer busy = new Consumer("jobs", 1, (_, _) -> {});
        Consumer idle = new Consumer("jobs", 1, PersistentSubscription::ack);
        until(() ->
                assertThat(status("jobs").members())
                        .map(GroupStatus.Member::share)
                        .containsExactly(0.5, 0.5));

        Position write = append("jobs", 8);

        until(() -> assertThat(idle.seen).hasSize(7).doesNotHaveDuplicates());
        assertThat(busy.seen).hasSize(1).doesNotContainAnyElementsOf(idle.seen);
        busy.subscription.ack(busy.events.values().iterator());
        await("jobs", write);
        busy.subscription.stop();
        idle.leave("jobs");
    }

    @Test
    void aParkedEventBlocksOnlyItsOwnWriteAndIsReplayedAlone() {
        Position bad = append("parking", 3);
        kurrent.createToStream(
                        "parking", "work", options(NamedConsumerStrategy.PINNED).maxRetryCount(1))
                .join();
        Set<Long> failing = ConcurrentHashMap.newKeySet();
        failing.addAll(List.of(0L, 1L));
        Consumer consumer =
                new Consumer(
                        "parking",
                        10,
                        (source, event) -> {
                            if (failing.contains(event.getEvent().getRevision())) {
                                source.nack(NackAction.Retry, "no mail server", event);
                            } else {
                                source.ack(event);
                            }
                        });
        await("parking", append("parking", 1));
        assertThat(consumer.seen)
                .containsExactlyInAnyOrder("0/0", "0/1", "1/0", "1/1", "2/0", "3/0");
        assertThatThrownBy(() -> await("parking", bad))
                .hasMessageContaining("parked the event of stream parking at version 0");
        assertThat(client.groups().parked("work--parking", "", 0).streams())
                .map(ParkedStream::error)
                .containsExactly("no mail server", "no mail server");
        assertThat(
                        kurrent.getInfoToStream("parking", "work")
                                .join()
                                .orElseThrow()
                                .getStats()
                                .getParkedMessageCount())
                .isEqualTo(2);

        failing.clear();
        consumer.seen.clear();
        kurrent.replayParkedMessagesToStream(
                        "parking", "work", ReplayParkedMessagesOptions.get().stopAt(1))
                .join();
        consumer.awaitSeen("0/0");
        assertThat(parked("parking")).containsExactly(1L);
        kurrent.replayParkedMessagesToStream("parking", "work").join();
        await("parking", bad);
        consumer.awaitSeen("0/0", "1/0");
        consumer.leave("parking");
    }

    @Test
    void aRetryComesBeforeNewEvents() {
        append("retried", 2);
        kurrent.createToStream("retried", "work", options(NamedConsumerStrategy.PINNED)).join();
        Consumer consumer = new Consumer("retried", 1, (_, _) -> {});
        consumer.awaitSeen("0/0");

        for (int retry = 1; retry <= 4; retry++) {
            int deliveries = retry + 1;
            consumer.subscription.nack(NackAction.Retry, "no mail server", consumer.events.get(0L));
            until(() -> assertThat(consumer.seen).hasSize(deliveries));
            assertThat(consumer.seen).endsWith("0/" + retry);
        }
        consumer.subscription.ack(consumer.events.get(0L));
        until(() -> assertThat(consumer.seen).endsWith("0/4", "1/0"));
        consumer.leave("retried");
    }

    @Test
    void aRetryAlsoComesFirstIfAnotherPlaceBecomesFree() {
        append("overtaken", 3);
        kurrent.createToStream("overtaken", "work", options(NamedConsumerStrategy.PINNED)).join();
        Consumer consumer = new Consumer("overtaken", 2, (_, _) -> {});
        consumer.awaitSeen("0/0", "1/0");

        consumer.subscription.nack(NackAction.Retry, "no mail server", consumer.events.get(0L));
        consumer.subscription.ack(consumer.events.get(1L));
        until(() -> assertThat(consumer.seen).containsExactly("0/0", "1/0", "0/1", "2/0"));
        consumer.leave("overtaken");
    }

    /// A retry that came too early would also be acknowledged early, and let the last event
    /// overtake the later retries.
    @Test
    void answersThatArriveTogetherBringTheSameEventsAsSingleOnes() {
        append("waves", 41);
        kurrent.createToStream("waves", "work", options(NamedConsumerStrategy.PINNED)).join();
        Set<Long> failed = ConcurrentHashMap.newKeySet();
        Consumer consumer =
                new Consumer(
                        "waves",
                        10,
                        (source, event) -> {
                            if (failed.add(event.getEvent().getRevision())) {
                                source.nack(NackAction.Retry, "no mail server", event);
                            } else {
                                source.ack(event);
                            }
                        });

        until(() -> assertThat(consumer.seen).hasSize(82));
        assertThat(consumer.seen).endsWith("39/1", "40/0", "40/1");
        consumer.leave("waves");
    }

    /// The first versions of these streams are in an even and in an odd range.
    @ParameterizedTest
    @ValueSource(strings = {"turns-4", "turns-1"})
    void twoConsumersTakeTurns(String stream) {
        kurrent.createToStream(stream, "work", options(NamedConsumerStrategy.ROUND_ROBIN)).join();
        Consumer first = new Consumer(stream, 10, PersistentSubscription::ack);
        Consumer second = new Consumer(stream, 10, PersistentSubscription::ack);
        // On a busy machine, the confirmation may come before the share.
        until(() ->
                assertThat(status(stream).members())
                        .map(GroupStatus.Member::share)
                        .containsExactly(0.5, 0.5));

        await(stream, append(stream, 6));
        assertThat(first.seen).containsExactly("0/0", "2/0", "4/0");
        assertThat(second.seen).containsExactly("1/0", "3/0", "5/0");
        List.of(first, second).forEach(each -> each.subscription.stop());
    }

    @Test
    void aConsumerIsConfirmedEvenIfItGetsNoShare() {
        kurrent.createToStream("paused", "work", options(NamedConsumerStrategy.ROUND_ROBIN)).join();
        client.groups().pause("work--paused");

        Consumer consumer = new Consumer("paused", 10, PersistentSubscription::ack);
        until(() ->
                assertThat(status("paused").members())
                        .map(GroupStatus.Member::share)
                        .containsExactly(0.0));
        consumer.subscription.stop();
    }

    @Test
    void onlyTheUnansweredEventTimesOut() {
        append("late", 3);
        kurrent.createToStream(
                        "late",
                        "work",
                        options(NamedConsumerStrategy.ROUND_ROBIN)
                                .maxRetryCount(1)
                                .messageTimeoutInMs(2_000))
                .join();
        Consumer consumer =
                new Consumer(
                        "late",
                        10,
                        (source, event) -> {
                            if (event.getEvent().getRevision() != 1) {
                                source.ack(event);
                            }
                        });
        until(() -> assertThat(parked("late")).containsExactly(1L));
        assertThat(consumer.seen).containsSubsequence("1/0", "2/0", "1/1");
        consumer.leave("late");
    }

    @Test
    void theStrategyDividesOneStreamAndCanBeChanged() {
        kurrent.createToStream("divided", "work", options(NamedConsumerStrategy.ROUND_ROBIN))
                .join();
        List<Consumer> consumers =
                Stream.generate(() -> new Consumer("divided", 10, PersistentSubscription::ack))
                        .limit(4)
                        .toList();
        awaitEqualShares();
        await("divided", append("divided", 128));
        assertThat(consumers).allSatisfy(each -> assertThat(each.seen).hasSize(32));

        long generation =
                status("divided").members().stream()
                        .mapToLong(GroupStatus.Member::generation)
                        .max()
                        .orElseThrow();
        kurrent.updateToStream(
                        "divided",
                        "work",
                        UpdatePersistentSubscriptionToStreamOptions.get()
                                .namedConsumerStrategy(NamedConsumerStrategy.PINNED))
                .join();
        assertThat(status("divided").affinity()).contains(GroupAffinity.STREAM);
        until(() ->
                assertThat(status("divided").members())
                        .allMatch(each -> each.generation() > generation && each.share() == 0.25));
        consumers.forEach(each -> each.seen.clear());
        await("divided", append("divided", 20));
        assertThat(consumers).map(each -> each.seen.size()).containsExactlyInAnyOrder(20, 0, 0, 0);
        consumers.forEach(each -> each.subscription.stop());
    }

    private static void awaitEqualShares() {
        until(() ->
                assertThat(status("divided").members())
                        .map(GroupStatus.Member::share)
                        .containsExactly(0.25, 0.25, 0.25, 0.25));
    }

    @Test
    void pinningByCorrelationGivesEverythingToOneConsumer() {
        kurrent.createToStream(
                        "correlated", "work", options(NamedConsumerStrategy.PINNED_BY_CORRELATION))
                .join();
        Consumer oldest = new Consumer("correlated", 10, PersistentSubscription::ack);
        until(() -> assertThat(status("correlated").members()).hasSize(1));
        Consumer standby = new Consumer("correlated", 10, PersistentSubscription::ack);
        until(() -> assertThat(status("correlated").members()).hasSize(2));

        await("correlated", append("correlated", 20));

        assertThat(List.of(oldest.seen.size(), standby.seen.size())).containsExactly(20, 0);
        assertThat(status("correlated").affinity()).contains(GroupAffinity.ALL);
        assertThat(settings("correlated").getNamedConsumerStrategy())
                .hasToString("PinnedByCorrelation");
        standby.subscription.stop();
        oldest.leave("correlated");
    }

    @Test
    void anUpdatedStartIsShownButPassesNoEvent() {
        append("updated", 4);
        kurrent.createToStream(
                        "updated", "work", options(NamedConsumerStrategy.PINNED).startFrom(1))
                .join();

        UpdatePersistentSubscriptionToStreamOptions update =
                UpdatePersistentSubscriptionToStreamOptions.get();
        kurrent.updateToStream("updated", "work", update.fromEnd()).join();
        assertThat(settings("updated").getStartFrom().isEnd()).isTrue();
        kurrent.updateToStream("updated", "work", update.startFrom(3)).join();
        assertThat(settings("updated").getStartFrom().getPosition()).contains(3L);

        Consumer consumer = new Consumer("updated", 10, PersistentSubscription::ack);
        until(() -> assertThat(consumer.seen).containsExactlyInAnyOrder("1/0", "2/0", "3/0"));
        consumer.leave("updated");
    }

    @Test
    void settingsThatDoNotSuitTheModeAreRefused() {
        assertThatThrownBy(() -> client.group("ordered").shared().parkedMax(1_001).create())
                .hasMessageContaining("exceeds the limit of 1000");
        assertThatThrownBy(() -> client.group("notices").byEvent().erasureNotices().create())
                .hasMessageContaining("could overtake");
        Cli cli = Cli.inThisJvm(folder, node.port());
        assertThat(cli.run("group", "create", "ordered", "--affinity", "all").err())
                .contains("--affinity needs --mode by-event");
        assertThat(
                        cli.json(
                                        "group",
                                        "create",
                                        "pinned",
                                        "--mode",
                                        "by-event",
                                        "--affinity",
                                        "stream")
                                .get("affinity")
                                .asText())
                .isEqualTo("stream");
        assertThatThrownBy(() -> client.group("pinned").byEvent().create())
                .hasMessageContaining("another definition (by event with affinity stream");
    }

    /// The leader searches once a second, and counts parked events as they are reported.
    @Test
    void anEventThatIsParkedAfterASearchCountsOnceInTheLag() {
        append("counted", 100);
        Group group =
                client.group("work--counted")
                        .source(Source.stream("counted"))
                        .byEvent()
                        .attempts(1);
        group.create();
        until(() -> assertThat(status("counted").lagEvents()).hasValue(100));
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        Set<Long> lags = new HashSet<>();

        try (GroupMember _ =
                group.concurrency(2)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (event.version() < 99) {
                                throw new IllegalStateException("no mail server");
                            }
                            release.join();
                        })) {
            try {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .pollInSameThread()
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> {
                            GroupStatus status = status("counted");
                            status.lagEvents().ifPresent(lags::add);
                            return status.parkedStreams() >= 50;
                        });
            } finally {
                release.complete(true);
            }
        }

        assertThat(lags).containsExactly(100L);
    }

    /// The limit is reached with `-Dit.parked=100000`. This test comes last, since it kills the
    /// node.
    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("ci")
    void thousandsOfParkedEventsSurviveACrash() {
        int events = TestEnvironment.setting("it.parked", 5_000);
        IntStream.range(0, events / 500).forEach(_ -> append("many", 500));
        try (GroupMember _ =
                client.group("work--many")
                        .source(Source.stream("many"))
                        .byEvent()
                        .attempts(1)
                        .concurrency(16)
                        .listener(new GroupMember.Listener() {})
                        .start(_ -> {
                            throw new IllegalStateException("no mail server");
                        })) {
            until(() -> assertThat(status("many").parkedStreams()).isEqualTo(events));
        }
        node.kill();
        node = launcher.port(node.port()).start();
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreException(RefusedException.class)
                .until(() -> status("many").parkedStreams() == events);

        Cli cli = Cli.inThisJvm(folder, node.port());
        assertThat(cli.lines("group", "parked", "work--many"))
                .hasSize(events)
                .allMatch(event -> event.get("lastError").asText().endsWith("no mail server"));
        assertThat(
                        cli.json(
                                        "group",
                                        "skip",
                                        "work--many",
                                        "many",
                                        "--at-version",
                                        "7",
                                        "--yes")
                                .get("events")
                                .asInt())
                .isOne();
        JsonNode skipped = cli.json("group", "skip", "work--many", "--all", "--yes");
        assertThat(skipped.get("eventsLeft").asInt()).isEqualTo(events - 1_001);
        assertThat(cli.json("group", "retry", "work--many", "--all").get("events").asInt())
                .isEqualTo(events - 1_001);
        Set<Long> handled = ConcurrentHashMap.newKeySet();
        try (GroupMember _ =
                client.group("work--many").start(event -> handled.add(event.version()))) {
            await("many", Position.START);
        }
        assertThat(handled).hasSize(events - 1_001).allMatch(version -> version > 1_000);
    }
}
