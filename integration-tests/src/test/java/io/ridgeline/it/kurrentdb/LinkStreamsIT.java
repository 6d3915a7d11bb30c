package io.ridgeline.it.kurrentdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.CreatePersistentSubscriptionToStreamOptions;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.PersistentSubscriptionToStreamStats;
import io.kurrent.dbclient.ReadResult;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.SubscribeToStreamOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionListener;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// `$ce-` and `$et-` on two nodes, of which the first uses PostgreSQL. A link is written as
/// `REVISION VERSION@STREAM`, and ends with `!` if it does not resolve.
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkStreamsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String LARGE = "\"" + "x".repeat(500) + "\"";

    private final Path folder = TestEnvironment.folder(LinkStreamsIT.class, "cluster");
    private final TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
    private final Map<String, String> tables = database.newSettings();
    private final LocalCluster cluster =
            LocalCluster.of(
                    folder.resolve("nodes"),
                    2,
                    node ->
                            node.with("ridgeline.partitions", "3")
                                    .with("ridgeline.storage.file.segment-size", "64K"));
    private final RidgelineClient client =
            RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    private final List<KurrentDBClient> clients = new ArrayList<>();

    @BeforeAll
    void start() {
        Node.Launcher first = cluster.launcher(1).with("ridgeline.storage.type", "postgres");
        tables.forEach((name, value) -> first.with("ridgeline.storage.postgres." + name, value));
        cluster.start().nodes().forEach(node -> clients.add(connect(node)));
    }

    @AfterAll
    void stop() {
        clients.forEach(each -> each.shutdown().join());
        client.close();
        String logs = cluster.logs();
        cluster.close();
        database.close();
        assertThat(logs).doesNotContain("internal error");
    }

    private static KurrentDBClient connect(Node node) {
        return KurrentDBClient.create(
                KurrentDBConnectionString.parseOrThrow(
                        "kurrentdb://127.0.0.1:"
                                + node.port()
                                + "?tls=false&defaultDeadline=60000&gossipTimeout=60000"));
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    /// Appends to the streams 0 to 4 of a category in turns.
    ///
    /// @param links those of the category so far, to which the new ones are added
    private void append(String category, int transactions, int events, List<String> links) {
        for (int i = 0; i < transactions; i++) {
            String stream = category + "-" + i % 5;
            long version = links.stream().filter(link -> link.contains("@" + stream)).count();
            Append append = client.append(stream);
            for (int j = 0; j < events; j++) {
                append.event("In" + category, LARGE);
                links.add(links.size() + " " + (version + j) + "@" + stream);
            }
            append.send();
        }
    }

    private static String text(ResolvedEvent resolved) {
        RecordedEvent link = resolved.getLink();
        RecordedEvent event = resolved.getEvent();
        String target = new String(link.getEventData(), UTF_8);
        assertThat(link.getEventType()).isEqualTo("$>");
        if (event != null) {
            assertThat(event.getRevision() + "@" + event.getStreamId()).isEqualTo(target);
        }
        return link.getRevision() + " " + target + (event == null ? "!" : "");
    }

    private static List<String> read(
            KurrentDBClient kurrent, String stream, ReadStreamOptions options) {
        return kurrent.readStream(stream, options.resolveLinkTos()).join().getEvents().stream()
                .map(LinkStreamsIT::text)
                .toList();
    }

    private static void assertLinks(KurrentDBClient kurrent, String stream, List<String> links) {
        assertThat(read(kurrent, stream, ReadStreamOptions.get().fromEnd().backwards()))
                .isEqualTo(links.reversed());
        assertThat(read(kurrent, stream, ReadStreamOptions.get())).isEqualTo(links);
        for (int from : new int[] {0, 255, 256, 257, 512, links.size() - 1, links.size() + 7}) {
            int end = Math.min(from + 1, links.size());
            assertThat(
                            read(
                                    kurrent,
                                    stream,
                                    ReadStreamOptions.get().fromRevision(from).maxCount(3)))
                    .isEqualTo(links.stream().skip(from).limit(3).toList());
            assertThat(
                            read(
                                    kurrent,
                                    stream,
                                    ReadStreamOptions.get()
                                            .fromRevision(from)
                                            .backwards()
                                            .maxCount(3)))
                    .isEqualTo(links.subList(Math.max(0, end - 3), end).reversed());
        }
    }

    @Test
    void revisionsAreTheSameOnAllNodesAfterTrimsErasuresASplitAndARestore() {
        List<String> links = new ArrayList<>();
        append("order", 20, 30, links);
        client.append("orders-1").event("Other", "{}").send();
        assertLinks(clients.getFirst(), "$ce-order", links);
        until(() -> assertThat(ByteSearch.inFiles(cluster.disk(2), "$rank-mark")).isNotEmpty());

        client.trim("order-1").keepLast(0).send();
        client.erasures().erase(Erase.stream("order-2"));
        links.replaceAll(link -> link.matches(".*order-[12]") ? link + "!" : link);
        until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
        int parent = client.end(Source.key("order-3")).partitions().firstKey();
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RidgelineException.class)
                .untilAsserted(() -> Admin.of(client).changeLayout(LayoutChange.split(parent)));
        append("order", 10, 30, links);
        for (KurrentDBClient kurrent : clients) {
            assertLinks(kurrent, "$ce-order", links);
            // Nobody has counted this type before its events were deleted.
            assertLinks(kurrent, "$et-Inorder", links);
        }
        assertThat(client.read(Source.all()).stream())
                .noneMatch(event -> event.stream().startsWith("$ranks"));

        String backups = folder.resolve("backups").toString();
        Cli.inThisJvm(folder, cluster.node(2).port())
                .json("backup", "create", backups, "--timeout", "60s");
        try (Node restored =
                Node.on(folder.resolve("restored")).with("ridgeline.partitions", "3").start()) {
            Cli.inThisJvm(folder, restored.port()).json("restore", backups, "--timeout", "60s");
            KurrentDBClient copy = connect(restored);
            assertLinks(copy, "$ce-order", links);
            assertLinks(copy, "$et-Inorder", links);
            copy.shutdown().join();
        }
    }

    @Test
    void withoutResolvingTheLinksAreTheEvents() {
        assertThatThrownBy(() -> read(clients.getFirst(), "$ce-plain", ReadStreamOptions.get()))
                .hasCauseInstanceOf(StreamNotFoundException.class);
        append("plain", 3, 1, new ArrayList<>());

        ReadResult result =
                clients.getLast()
                        .readStream(
                                "$ce-plain", ReadStreamOptions.get().fromRevision(1).maxCount(1))
                        .join();
        RecordedEvent link = result.getEvents().getFirst().getEvent();
        assertThat(
                        List.of(
                                link.getStreamId(),
                                link.getRevision(),
                                link.getEventType(),
                                new String(link.getEventData(), UTF_8),
                                result.getLastStreamPosition()))
                .isEqualTo(List.of("$ce-plain", 1L, "$>", "0@plain-1", 2L));
    }

    private List<String> subscribe(String stream, SubscribeToStreamOptions options) {
        List<String> seen = new CopyOnWriteArrayList<>();
        clients.getLast()
                .subscribeToStream(
                        stream,
                        new SubscriptionListener() {
                            @Override
                            public void onEvent(Subscription subscription, ResolvedEvent event) {
                                seen.add(text(event));
                            }
                        },
                        options.resolveLinkTos())
                .join();
        return seen;
    }

    @Test
    void subscriptionsContinueAfterTheirRevision() {
        List<String> links = new ArrayList<>();
        List<String> early = subscribe("$ce-cart", SubscribeToStreamOptions.get().fromRevision(0));
        append("cart", 10, 30, links);
        List<String> all = subscribe("$et-Incart", SubscribeToStreamOptions.get().fromStart());
        List<String> resumed =
                subscribe("$ce-cart", SubscribeToStreamOptions.get().fromRevision(270));
        List<String> live = subscribe("$ce-cart", SubscribeToStreamOptions.get().fromEnd());
        assertThatThrownBy(() ->
                        subscribe("$ce-cart", SubscribeToStreamOptions.get().fromRevision(300)))
                .hasMessageContaining("has had only 300 events");
        append("cart", 5, 1, links);

        until(() ->
                assertThat(List.of(all, early, resumed, live))
                        .isEqualTo(
                                IntStream.of(0, 1, 271, 300)
                                        .mapToObj(first -> links.subList(first, links.size()))
                                        .toList()));
    }

    @Test
    void aPersistentSubscriptionGetsTheSameLinks() {
        List<String> links = new ArrayList<>();
        append("mail", 20, 30, links);
        var subscriptions = KurrentDBPersistentSubscriptionsClient.from(clients.getLast());
        subscriptions
                .createToStream(
                        "$ce-mail",
                        "sender",
                        CreatePersistentSubscriptionToStreamOptions.get()
                                .startFrom(250)
                                .resolveLinkTos())
                .join();
        List<String> seen = new CopyOnWriteArrayList<>();
        PersistentSubscription consumer =
                subscriptions
                        .subscribeToStream(
                                "$ce-mail",
                                "sender",
                                new PersistentSubscriptionListener() {
                                    @Override
                                    public void onEvent(
                                            PersistentSubscription subscription,
                                            int retries,
                                            ResolvedEvent event) {
                                        seen.add(text(event));
                                        subscription.ack(event);
                                    }
                                })
                        .join();
        append("mail", 5, 1, links);

        until(() -> assertThat(seen).containsExactlyInAnyOrderElementsOf(links.subList(250, 605)));
        until(() -> {
            PersistentSubscriptionToStreamStats stats =
                    subscriptions
                            .getInfoToStream("$ce-mail", "sender")
                            .join()
                            .orElseThrow()
                            .getStats();
            assertThat(
                            List.of(
                                    stats.getLastCheckpointedEventRevision(),
                                    stats.getLastKnownEventRevision()))
                    .containsOnly(Optional.of(604L));
        });
        assertThat(subscriptions.listToStream("$ce-mail").join()).hasSize(1);
        consumer.stop();
    }
}
