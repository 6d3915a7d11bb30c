package io.ridgeline.it.kurrentdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.CreatePersistentSubscriptionToAllOptions;
import io.kurrent.dbclient.CreatePersistentSubscriptionToStreamOptions;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.NackAction;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionInfo;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.PersistentSubscriptionToStreamInfo;
import io.kurrent.dbclient.PersistentSubscriptionToStreamStats;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.SubscribePersistentSubscriptionOptions;
import io.kurrent.dbclient.SubscriptionFilter;
import io.kurrent.dbclient.UpdatePersistentSubscriptionToStreamOptions;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.SubscriptionInfo;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The persistent subscriptions of KurrentDB's Java client on one node. Each test has streams and
/// groups of its own.
class PersistentSubscriptionsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Node node =
            Node.on(TestEnvironment.folder(PersistentSubscriptionsIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());
    private static final KurrentDBPersistentSubscriptionsClient kurrent =
            KurrentDBPersistentSubscriptionsClient.create(
                    KurrentDBConnectionString.parseOrThrow(
                            "kurrentdb://127.0.0.1:"
                                    + node.port()
                                    + "?tls=false&defaultDeadline=60000"));

    /// Each delivery as `STREAM@REVISION/RETRIES`.
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AfterAll
    static void stop() {
        kurrent.shutdown().join();
        client.close();
        node.close();
    }

    private static void append(String... streams) {
        for (String stream : streams) {
            client.append(stream).event("Happened", "{}").send();
        }
    }

    private static void awaitAll(String group) {
        client.group(group).await(Position.START, PATIENCE);
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    private static CreatePersistentSubscriptionToAllOptions withPrefix(String prefix) {
        return CreatePersistentSubscriptionToAllOptions.get()
                .fromStart()
                .filter(SubscriptionFilter.newBuilder().addStreamNamePrefix(prefix).build());
    }

    /// Records the deliveries, and answers each as a function of its text says.
    private final class Consumer extends PersistentSubscriptionListener {
        final CompletableFuture<String> dropped = new CompletableFuture<>();
        private final Function<String, String> answer;

        /// @param answer `ack`, `none`, or the name of a [NackAction]
        Consumer(Function<String, String> answer) {
            this.answer = answer;
        }

        @Override
        public void onEvent(PersistentSubscription subscription, int retries, ResolvedEvent event) {
            String delivery =
                    event.getEvent().getStreamId()
                            + "@"
                            + event.getEvent().getRevision()
                            + "/"
                            + retries;
            seen.add(delivery);
            String action = answer.apply(delivery);
            if (action.equals("ack")) {
                subscription.ack(event);
            } else if (!action.equals("none")) {
                subscription.nack(NackAction.valueOf(action), "no mail server", event);
            }
        }

        @Override
        public void onCancelled(PersistentSubscription subscription, Throwable reason) {
            dropped.complete(String.valueOf(reason));
        }
    }

    private Consumer acknowledging() {
        return new Consumer(_ -> "ack");
    }

    @Test
    void aSubscriptionToAStreamBeginsWhereItIsToldAndResumes() {
        String stream = "größe/1";
        append(stream, stream);
        kurrent.createToStream(
                        stream,
                        "a b",
                        CreatePersistentSubscriptionToStreamOptions.get().startFrom(1))
                .join();
        kurrent.createToStream(
                        stream, "new", CreatePersistentSubscriptionToStreamOptions.get().fromEnd())
                .join();
        kurrent.createToStream(
                        stream,
                        "later",
                        CreatePersistentSubscriptionToStreamOptions.get().startFrom(3))
                .join();
        append(stream, stream);

        for (String name : List.of("a b", "new", "later", "a b")) {
            PersistentSubscription subscription =
                    kurrent.subscribeToStream(stream, name, acknowledging()).join();
            awaitAll(
                    client.groups().list().stream()
                            .map(GroupStatus::name)
                            .filter(each -> each.startsWith(name.replace(' ', '_') + "--gr"))
                            .findFirst()
                            .orElseThrow());
            subscription.stop();
        }

        assertThat(seen)
                .map(each -> each.substring(stream.length()))
                .containsExactly("@1/0", "@2/0", "@3/0", "@2/0", "@3/0", "@3/0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theStartBindsEveryMemberUntilAReset(int start) {
        String stream = "reset" + start;
        String group = "g--" + stream;
        append(stream, stream);
        kurrent.createToStream(
                        stream,
                        "g",
                        CreatePersistentSubscriptionToStreamOptions.get().startFrom(start))
                .join();
        append(stream, stream);
        List<Long> versions = new CopyOnWriteArrayList<>();
        try (GroupMember _ = client.group(group).start(event -> versions.add(event.version()))) {
            awaitAll(group);
        }
        assertThat(versions).isEqualTo(LongStream.range(start, 4).boxed().toList());

        client.groups().reset(group, GroupStart.START, false);
        PersistentSubscription subscription =
                kurrent.subscribeToStream(stream, "g", acknowledging()).join();
        awaitAll(group);
        subscription.stop();

        assertThat(seen)
                .map(each -> each.substring(stream.length()))
                .containsExactly("@0/0", "@1/0", "@2/0", "@3/0");
    }

    @Test
    void aStartBeyondTheEndOfACategoryHoldsUntilAReset() {
        append("far-1");
        var options = CreatePersistentSubscriptionToStreamOptions.get().resolveLinkTos();
        kurrent.createToStream("$ce-far", "far", options.startFrom(2)).join();
        append("far-1", "far-1");

        assertStartsAtTwoUntilAReset("$ce-far", "far", "far-1");
    }

    /// Release 0.4 stores such a start only among the settings in the label.
    @Test
    void soDoesOneBeyondTheEndOfAStreamThatTheGroupDoesNotHave() {
        SubscriptionInfo settings =
                SubscriptionInfo.newBuilder()
                        .setEventSource("old")
                        .setGroupName("old")
                        .setStartFrom("2")
                        .setNamedConsumerStrategy("RoundRobin")
                        .build();
        CreateGroupRequest.Builder create = CreateGroupRequest.newBuilder().setGroup("old--old");
        create.getDefinitionBuilder()
                .setStream("old")
                .putLabels("kurrentdb", Base64.getEncoder().encodeToString(settings.toByteArray()));
        var _ = ConsumerGroupsGrpc.newBlockingStub(node.channel()).createGroup(create.build());
        append("old", "old", "old");

        assertStartsAtTwoUntilAReset("old", "old", "old");
    }

    private void assertStartsAtTwoUntilAReset(String source, String name, String stream) {
        String group =
                client.groups().list().stream()
                        .map(GroupStatus::name)
                        .filter(each -> each.startsWith(name + "--"))
                        .findFirst()
                        .orElseThrow();
        PersistentSubscription subscription =
                kurrent.subscribeToStream(source, name, acknowledging()).join();
        awaitAll(group);
        assertThat(seen).containsExactly(stream + "@2/0");
        seen.clear();

        client.groups().reset(group, GroupStart.START, false);
        awaitAll(group);
        subscription.stop();

        assertThat(seen).containsExactly(stream + "@0/0", stream + "@1/0", stream + "@2/0");
    }

    @Test
    void eventsWithOneIdAreAllDelivered() {
        EventData booked = EventData.json("Booked", "{}").withId(UUID.randomUUID());
        List.of("twin-1", "twin-2", "twin-3")
                .forEach(stream -> client.append(stream).event(booked).send());
        kurrent.createToAll("twins", withPrefix("twin-")).join();

        PersistentSubscription subscription =
                kurrent.subscribeToAll("twins", acknowledging()).join();
        awaitAll("twins");
        subscription.stop();

        assertThat(seen).containsExactlyInAnyOrder("twin-1@0/0", "twin-2@0/0", "twin-3@0/0");
    }

    @Test
    void consumersOfKurrentDbAndJavaShareOneGroup() {
        kurrent.createToAll("mixed", withPrefix("mixed-")).join();
        PersistentSubscription subscription =
                kurrent.subscribeToAll("mixed", acknowledging()).join();
        try (GroupMember _ =
                client.group("mixed").start(event -> seen.add(event.stream() + "@java"))) {

            until(() ->
                    assertThat(client.groups().status("mixed").members())
                            .map(GroupStatus.Member::share)
                            .containsExactly(0.5, 0.5));
            append(IntStream.range(0, 60).mapToObj(i -> "mixed-" + i).toArray(String[]::new));
            awaitAll("mixed");
        }
        subscription.stop();

        assertThat(seen)
                .anyMatch(each -> each.endsWith("@java"))
                .anyMatch(each -> each.endsWith("@0/0"))
                .map(each -> each.substring(0, each.indexOf('@')))
                .hasSize(60)
                .doesNotHaveDuplicates();
    }

    @Test
    void failedEventsAreRetriedParkedAndReplayed() throws Exception {
        append("fail-retry", "fail-skip", "fail-park", "fail-ok");
        kurrent.createToAll("failing", withPrefix("fail-").maxRetryCount(2)).join();
        AtomicBoolean isFixed = new AtomicBoolean();
        Map<String, String> answers =
                Map.of("retry", "Retry", "skip", "Skip", "park", "Park", "ok", "ack");
        PersistentSubscription subscription =
                kurrent.subscribeToAll(
                                "failing",
                                new Consumer(each ->
                                        isFixed.get()
                                                ? "ack"
                                                : answers.getOrDefault(
                                                        each.substring(5, each.indexOf('@')), "")))
                        .join();

        until(() ->
                assertThat(
                                kurrent.getInfoToAll("failing")
                                        .join()
                                        .orElseThrow()
                                        .getStats()
                                        .getParkedMessageCount())
                        .isEqualTo(2));
        assertThat(client.groups().parked("failing", "", 10).streams())
                .map(ParkedStream::error)
                .containsOnly("no mail server");
        assertThat(seen)
                .containsExactlyInAnyOrder(
                        "fail-retry@0/0",
                        "fail-retry@0/1",
                        "fail-retry@0/2",
                        "fail-skip@0/0",
                        "fail-park@0/0",
                        "fail-ok@0/0");
        until(() ->
                assertThat(
                                Cli.inThisJvm(node.data().resolve(".."), node.port())
                                        .run("health")
                                        .out())
                        .contains("ridgeline.kurrentdb.work-queues=true"));
        seen.clear();
        isFixed.set(true);
        append("fail-park");
        kurrent.replayParkedMessagesToAll("failing").join();
        awaitAll("failing");
        subscription.stop();

        assertThat(seen)
                .containsExactlyInAnyOrder("fail-retry@0/0", "fail-park@0/0", "fail-park@1/0")
                .containsSubsequence("fail-park@0/0", "fail-park@1/0");
    }

    @Test
    void anEventThatEndsEachOfItsConsumersIsParked() {
        append("deadly");
        kurrent.createToAll("deadly", withPrefix("deadly").maxRetryCount(1).messageTimeoutInMs(0))
                .join();
        for (int consumers = 1; consumers <= 4; consumers++) {
            int deliveries = consumers;
            PersistentSubscription subscription =
                    kurrent.subscribeToAll("deadly", new Consumer(_ -> "none")).join();
            until(() -> assertThat(seen).hasSize(deliveries));
            subscription.stop();
        }

        // The first two deaths only narrow down the suspects.
        assertThat(seen).containsExactly("deadly@0/0", "deadly@0/0", "deadly@0/0", "deadly@0/1");
        until(() ->
                assertThat(client.groups().parked("deadly", "", 10).streams())
                        .map(ParkedStream::stream)
                        .containsExactly("deadly"));
    }

    @Test
    void aSilentConsumerGetsEventsAgainAndIsDroppedInTheEnd() {
        append("silent-1", "silent-2", "silent-3", "silent-4");
        kurrent.createToAll("silent", withPrefix("silent-").maxRetryCount(1).messageTimeoutInMs(50))
                .join();
        Consumer consumer = new Consumer(_ -> "none");
        kurrent.subscribeToAll("silent", consumer).join();

        assertThat(consumer.dropped)
                .succeedsWithin(PATIENCE)
                .asString()
                .contains("was dropped", "time out");
        assertThat(seen).contains("silent-1@0/0").anyMatch(each -> each.endsWith("/1"));
        assertThat(client.groups().status("silent").parkedStreams()).isLessThan(4);
    }

    @Test
    void subscriptionsAreCreatedOnceChangedListedAndDeleted() {
        kurrent.createToStream(
                        "managed",
                        "mail",
                        CreatePersistentSubscriptionToStreamOptions.get()
                                .startFrom(2)
                                .liveBufferSize(77))
                .join();
        assertThatThrownBy(() -> kurrent.createToStream("managed", "mail").join())
                .hasMessageContaining("ALREADY_EXISTS");
        kurrent.updateToStream(
                        "managed",
                        "mail",
                        UpdatePersistentSubscriptionToStreamOptions.get()
                                .maxRetryCount(3)
                                .maxSubscriberCount(1)
                                .extraStatistics(true)
                                .liveBufferSize(78))
                .join();

        PersistentSubscriptionToStreamInfo info =
                kurrent.getInfoToStream("managed", "mail").join().orElseThrow();
        assertThat(
                        List.of(
                                info.getSettings().getMaxRetryCount(),
                                info.getSettings().getLiveBufferSize()))
                .containsExactly(3, 78);
        assertThat(info.getSettings().getStartFrom().getPosition()).contains(2L);
        assertThat(kurrent.listToStream("managed").join())
                .map(PersistentSubscriptionInfo::getGroupName)
                .containsExactly("mail");

        Consumer first = acknowledging();
        kurrent.subscribeToStream(
                        "managed",
                        "mail",
                        SubscribePersistentSubscriptionOptions.get()
                                .header("connection-name", "mailer"),
                        first)
                .join();
        until(() -> assertThat(client.groups().status("mail--managed").members()).hasSize(1));
        assertThat(kurrent.listToStream("managed").join().getFirst().getConnections())
                .singleElement()
                .satisfies(consumer -> {
                    assertThat(consumer.getConnectionName()).isEqualTo("mailer");
                    assertThat(consumer.getExtraStatistics())
                            .containsKeys("Mean", "Quintile 3", "Highest");
                });
        assertThatThrownBy(
                        () -> kurrent.subscribeToStream("managed", "mail", acknowledging()).join())
                .hasMessageContaining("Maximum subscriptions reached");

        kurrent.deleteToStream("managed", "mail").join();
        assertThat(first.dropped)
                .succeedsWithin(PATIENCE)
                .asString()
                .contains("was dropped: it was deleted");
        assertThat(kurrent.getInfoToStream("managed", "mail").join()).isEmpty();
        assertThatThrownBy(() -> kurrent.updateToStream("managed", "mail").join())
                .hasMessageContaining("does not exist");
    }

    @Test
    void theLagOfAStreamIsGivenInRevisions() {
        append(Collections.nCopies(9, "lagging").toArray(String[]::new));
        kurrent.createToStream(
                        "lagging",
                        "mail",
                        CreatePersistentSubscriptionToStreamOptions.get().startFrom(3))
                .join();

        PersistentSubscriptionToStreamStats stats =
                kurrent.getInfoToStream("lagging", "mail").join().orElseThrow().getStats();
        assertThat(
                        List.of(
                                stats.getLastCheckpointedEventRevision(),
                                stats.getLastKnownEventRevision()))
                .containsExactly(Optional.of(2L), Optional.of(8L));
    }

    @Test
    void whatGroupsCannotDoIsRefusedWithTheAlternative() {
        assertThatThrownBy(() -> kurrent.createToStream("$streams", "names").join())
                .hasMessageContaining("ridgeline streams");
        assertThatThrownBy(() -> kurrent.restartSubsystem().join())
                .hasMessageContaining("need no restart");
    }
}
