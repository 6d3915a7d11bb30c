package io.ridgeline.it.layout;

import static io.ridgeline.it.load.OrderedLoad.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.it.chaos.NodeDatabase;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.load.OrderedLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Slots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

/// Splits and merges partitions under load. No write fails, each key keeps its order, and all
/// positions stay valid.
class SplitIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// It is in partition 0 of 2, and always in the child with the lower slots.
    private static final String FOLLOWED =
            STREAMS.stream()
                    .filter(stream -> Slots.slotOf(stream) < Slots.COUNT / 8)
                    .findFirst()
                    .orElseThrow();

    /// Five nodes with three replicas of each partition; the first node uses PostgreSQL.
    ///
    /// ```
    /// 0 ─┬─ 2 ─┬─ 4 ─┐
    ///    │     └─ 5  │
    ///    └─ 3 ─┬─ 6  ├─ 8
    ///          └─ 7  │
    /// 1 ─────────────┘
    /// ```
    @Test
    @Processes
    void subscribersFollowTwoGenerationsAndAMergeWhileNodesAreKilled() {
        Path folder = TestEnvironment.folder(SplitIT.class, "cluster");
        try (NodeDatabase database = new NodeDatabase(folder.resolve("postgres"));
                LocalCluster cluster =
                        LocalCluster.of(
                                folder,
                                5,
                                launcher ->
                                        launcher.with("ridgeline.partitions", "2")
                                                .with("ridgeline.buckets", "1"))) {
            database.configure(cluster.launcher(NodeDatabase.NODE));
            cluster.start();
            try (RidgelineClient client = connect(cluster.addresses())) {
                cluster.logOnFailure(() -> new ClusterRun(cluster, client).run());
            }
        }
    }

    private static RidgelineClient connect(String servers) {
        return RidgelineClient.builder()
                .servers(servers)
                .timeout(PATIENCE)
                .readTimeout(PATIENCE)
                .build();
    }

    /// The events that a subscriber has got, by stream.
    private static final class Received implements EventHandler {
        final Map<String, List<UUID>> ids = new ConcurrentHashMap<>();
        final CompletableFuture<Position> caughtUp = new CompletableFuture<>();
        final CompletableFuture<List<Integer>> children = new CompletableFuture<>();
        final Subscription subscription;

        Received(SubscriptionBuilder builder) {
            subscription = builder.start(this);
        }

        @Override
        public void onEvent(RecordedEvent event) {
            if (STREAMS.contains(event.stream())) {
                ids.computeIfAbsent(event.stream(), _ -> new CopyOnWriteArrayList<>())
                        .add(event.id());
            }
        }

        @Override
        public void onCaughtUp(Position position) {
            caughtUp.complete(position);
        }

        @Override
        public void onPartitionEnded(int partition, List<Integer> continuing) {
            children.complete(continuing);
        }

        void await(Map<String, List<UUID>> expected) {
            try {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .failFast(() -> subscription.done().getNow(null))
                        .until(() -> ids.equals(expected));
            } catch (ConditionTimeoutException e) {
                // Describing the difference takes too long to do it at each poll.
                assertThat(ids).isEqualTo(expected);
                throw e;
            }
            subscription.close();
        }
    }

    private record ClusterRun(LocalCluster cluster, RidgelineClient client) {
        void run() {
            Received all = new Received(client.subscribe(Source.all()));
            Received stream = new Received(client.subscribe(Source.stream(FOLLOWED)));
            Received key =
                    new Received(
                            client.subscribe(Source.key(FOLLOWED))
                                    .matching(Query.ofTypes("Booked")));
            Received parent = new Received(client.subscribe(Source.partition(0)));
            List<Position> checkpoints = new ArrayList<>();
            OrderedLoad load = new OrderedLoad(client);
            try (load) {
                List<Runnable> steps =
                        List.of(
                                this::splitWithoutAFailedWrite,
                                this::splitAndKillBeforeTheEnd,
                                this::splitAndKillAfterTheEnd,
                                this::mergeAndKillAReplica,
                                this::moveAChildToANodeWithoutItsAncestors);
                for (Runnable step : steps) {
                    load.awaitRound();
                    checkpoints.add(all.subscription.position());
                    step.run();
                }
                load.awaitRound();
            }

            all.await(load.all());
            stream.await(Map.of(FOLLOWED, load.ids(FOLLOWED)));
            key.await(Map.of(FOLLOWED, load.ids(FOLLOWED)));
            assertThat(parent.children).succeedsWithin(PATIENCE).isEqualTo(List.of(2, 3));
            assertThat(parent.subscription.done()).succeedsWithin(PATIENCE);
            assertThat(parent.ids).isEqualTo(idsOf(client.read(Source.partition(0)), _ -> true));
            assertThat(idsOf(client.read(Source.all()), _ -> true)).isEqualTo(load.all());
            assertThat(
                            events(client.read(Source.stream(FOLLOWED))).stream()
                                    .map(RecordedEvent::partition)
                                    .distinct())
                    .containsExactly(0, 2, 4, 8);
            checkpoints.forEach(this::resumesWithoutGapsOrDuplicates);
            subscribesFromTheEnd();
            trimsTheAncestorsOnAllReplicas();
            assertThat(cluster.logs()).doesNotContain("internal error", "lost data");
        }

        /// These writers do not repeat a request, so they see every refusal.
        private void splitWithoutAFailedWrite() {
            AtomicBoolean isDone = new AtomicBoolean();
            List<CompletableFuture<Void>> writers =
                    cluster.nodes().stream()
                            .map(node ->
                                    CompletableFuture.runAsync(
                                            () -> writeUntil(isDone, node),
                                            Thread::startVirtualThread))
                            .toList();
            try {
                Admin.of(client).changeLayout(LayoutChange.split(0));
                awaitSettled(3);
            } finally {
                isDone.set(true);
            }
            writers.forEach(CompletableFuture::join);
        }

        private static void writeUntil(AtomicBoolean isDone, Node node) {
            String stream =
                    IntStream.iterate(0, i -> i + 1)
                            .mapToObj(i -> node.port() + "-" + i)
                            .filter(name -> Slots.slotOf(name) < Slots.COUNT / 2)
                            .findFirst()
                            .orElseThrow();

            for (long version = -1; !isDone.get(); version++) {
                AppendRequest request =
                        Requests.append(Requests.event(stream, "Probed", "{}")).toBuilder()
                                .addConditions(Requests.exactly(stream, version))
                                .build();

                var _ = node.events().append(request);
            }
        }

        /// The end takes at least a heartbeat after the plan, so the successor usually appends it.
        private void splitAndKillBeforeTheEnd() {
            int coordinator = number(partition(2).coordinator());
            Admin.of(client).changeLayout(LayoutChange.split(2));
            cluster.kill(coordinator);
            await(layout ->
                    layout.partition(5)
                            .filter(child -> !child.coordinator().isEmpty())
                            .isPresent());
            cluster.restart(coordinator);
            awaitSettled(5);
        }

        private void splitAndKillAfterTheEnd() {
            int coordinator = number(partition(3).coordinator());
            Admin.of(client).changeLayout(LayoutChange.split(3));
            Awaitility.await("the end of the parent")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            cluster.status(coordinator).getPartitionsList().stream()
                                    .anyMatch(each ->
                                            each.getPartition() == 3
                                                    && each.getChildrenCount() > 0));
            cluster.kill(coordinator);
            cluster.restart(coordinator);
            awaitSettled(7);
        }

        /// The second parent must move first. One of its new nodes is killed meanwhile.
        private void mergeAndKillAReplica() {
            List<String> newNodes = new ArrayList<>(partition(4).nodes());
            newNodes.removeAll(partition(1).nodes());
            Admin.of(client).changeLayout(LayoutChange.merge(4, 1));
            cluster.kill(number(newNodes.getFirst()));
            cluster.restart(number(newNodes.getFirst()));
            awaitSettled(8);
        }

        /// Afterwards, that node must find the versions of all streams in its own copies.
        private void moveAChildToANodeWithoutItsAncestors() {
            int target =
                    cluster.numbers().stream()
                            .filter(number -> !cluster.partitionsOf(number).contains(0))
                            .findFirst()
                            .orElseThrow();
            Admin.of(client)
                    .changeLayout(
                            LayoutChange.move(8, partition(8).nodes().getFirst(), "n" + target));
            awaitSettled(8);
            assertThat(cluster.partitionsOf(target)).containsExactly(0, 1, 2, 4, 8);
            Admin.of(client).transfer(8, "n" + target);
        }

        private void resumesWithoutGapsOrDuplicates(Position checkpoint) {
            Map<String, List<UUID>> rest =
                    idsOf(
                            client.read(Source.all()),
                            event ->
                                    !checkpoint.partitions().containsKey(event.partition())
                                            || event.sequence()
                                                    > checkpoint
                                                            .partitions()
                                                            .getOrDefault(
                                                                    event.partition(),
                                                                    new Position.Place(0, -1))
                                                            .sequence());
            Map<String, List<UUID>> restOfStream =
                    Map.of(FOLLOWED, rest.getOrDefault(FOLLOWED, List.of()));
            // A new client knows nothing of the children yet.
            try (RidgelineClient resumed = connect(cluster.addresses())) {
                new Received(resumed.subscribe(Source.all()).after(checkpoint)).await(rest);
                new Received(resumed.subscribe(Source.stream(FOLLOWED)).after(checkpoint))
                        .await(restOfStream);
                new Received(resumed.subscribe(Source.key(FOLLOWED)).after(checkpoint))
                        .await(restOfStream);
                assertThat(idsOf(resumed.read(Source.all()).after(checkpoint), _ -> true))
                        .isEqualTo(rest);
            }
        }

        private void subscribesFromTheEnd() {
            Received all = new Received(client.subscribe(Source.all()).fromEnd());
            Received stream = new Received(client.subscribe(Source.stream(FOLLOWED)).fromEnd());
            assertThat(CompletableFuture.allOf(all.caughtUp, stream.caughtUp))
                    .succeedsWithin(PATIENCE);
            List<UUID> last = client.append(FOLLOWED).event("Booked", "{}").send().eventIds();
            all.await(Map.of(FOLLOWED, last));
            stream.await(Map.of(FOLLOWED, last));
        }

        private void trimsTheAncestorsOnAllReplicas() {
            client.trim(FOLLOWED).keepLast(1).send();
            for (String name : partition(0).nodes()) {
                ReadAllRequest request =
                        ReadAllRequest.newBuilder()
                                .addAllPartitions(List.of(0))
                                .setConsistency(Consistency.LINEARIZABLE)
                                .build();
                List<String> streams = new ArrayList<>();
                cluster.node(number(name))
                        .events()
                        .readAll(request)
                        .forEachRemaining(page ->
                                page.getEventsList()
                                        .forEach(event -> streams.add(event.getStream())));
                assertThat(streams).as(name).isNotEmpty().doesNotContain(FOLLOWED);
            }
        }

        private LayoutStatus.Partition partition(int number) {
            return await(layout ->
                            layout.partition(number)
                                    .filter(each -> !each.coordinator().isEmpty())
                                    .isPresent())
                    .partition(number)
                    .orElseThrow();
        }

        private void awaitSettled(int newestChild) {
            await(layout -> layout.partition(newestChild).isPresent() && layout.settled());
        }

        private LayoutStatus await(Predicate<LayoutStatus> condition) {
            return Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(100))
                    .until(Admin.of(client)::layout, condition);
        }

        private static int number(String node) {
            return Integer.parseInt(node.substring(1));
        }
    }

    @Test
    void aSingleNodeServesAllKindsOfReadsAcrossGenerations() {
        Path folder = TestEnvironment.folder(SplitIT.class, "single");
        Node.Launcher launcher = Node.on(folder.resolve("data")).with("ridgeline.partitions", "1");
        List<AppendResult> written = new ArrayList<>();
        EventData first = EventData.json("Opened", "{}");
        try (Node node = launcher.start();
                RidgelineClient client = connect("127.0.0.1:" + node.port())) {
            Cli cli = Cli.inThisJvm(folder, node.port());
            written.add(client.append(FOLLOWED).event(first).send());
            written.add(client.append(FOLLOWED).event("Booked", "1").send());
            STREAMS.stream()
                    .filter(stream -> !stream.equals(FOLLOWED))
                    .forEach(stream -> client.append(stream).event("Opened", "{}").send());
            client.schemas().register("Count", SchemaDefinition.jsonSchema("{\"maximum\": 1}"));
            cli.lines("partition", "split", "0", "--wait");
            client.schemas().register("Count", SchemaDefinition.jsonSchema("{\"maximum\": 2}"));
            written.add(client.append(FOLLOWED).event("Booked", "2").send());
            cli.lines("partition", "merge", "1", "2", "--wait");
            written.add(client.append(FOLLOWED).event("Booked", "3").send());
            node.kill();
        }
        try (Node node = launcher.start();
                RidgelineClient client = connect("127.0.0.1:" + node.port())) {
            Source stream = Source.stream(FOLLOWED);
            assertThat(events(client.read(stream).linearizable()))
                    .extracting(
                            RecordedEvent::version,
                            RecordedEvent::partition,
                            RecordedEvent::sequence)
                    .containsExactly(
                            tuple(0L, 0, 0L), tuple(1L, 0, 1L), tuple(2L, 1, 0L), tuple(3L, 3, 0L));
            assertThat(versions(client.read(stream).backward().limit(3)))
                    .containsExactly(3L, 2L, 1L);
            assertThat(versions(client.read(stream).backward().from(2)))
                    .containsExactly(2L, 1L, 0L);
            assertThat(versions(client.read(stream).from(2))).containsExactly(2L, 3L);
            assertThat(versions(client.read(stream).after(written.getFirst().position())))
                    .containsExactly(1L, 2L, 3L);
            assertThat(versions(client.read(Source.all()).after(written.get(2).position())))
                    .containsExactly(3L);
            assertThat(versions(client.read(Source.key(FOLLOWED)).from(STREAMS.size() + 2L)))
                    .containsExactly(2L, 3L);
            assertThat(client.get(first.id(), FOLLOWED))
                    .get()
                    .extracting(RecordedEvent::partition)
                    .isEqualTo(0);
            assertThat(client.get(first.id())).isPresent();
            assertThat(listStreams(client))
                    .hasSize(STREAMS.size())
                    .allMatch(summary ->
                            summary.partition() == 3
                                    && summary.lastVersion()
                                            == (summary.stream().equals(FOLLOWED) ? 3 : 0));

            ListStreamsRequest ofUnknownChild =
                    ListStreamsRequest.newBuilder().setPageToken("4:0:3").build();
            assertThatThrownBy(() -> node.admin().listStreams(ofUnknownChild))
                    .hasMessageContaining("partition 4");

            assertThat(client.schemas().list("Count"))
                    .extracting(schema -> schema.schemaId())
                    .containsExactly(1, 2);

            assertAncestorsCauseNoLag(client, written.getLast().position());

            AppendResult retry = client.append(FOLLOWED).event(first).send();
            assertThat(retry.isDuplicate()).isTrue();
            assertThat(retry.position()).isEqualTo(written.getFirst().position());
            assertThatThrownBy(() ->
                            client.append(FOLLOWED)
                                    .event("Closed", "{}")
                                    .expectNone(
                                            Query.ofTypes("Booked"), written.getFirst().position())
                                    .send())
                    .isInstanceOf(QueryConflictException.class);
            assertThat(
                            client.append(FOLLOWED)
                                    .event("Closed", "{}")
                                    .expectNone(
                                            Query.ofTypes("Opened"), written.getFirst().position())
                                    .send()
                                    .lastVersion())
                    .isEqualTo(4);

            client.trim(FOLLOWED).upTo(2).send();
            assertThat(client.range(FOLLOWED, FOLLOWED)).isEqualTo(new StreamRange(3, 4));
            assertThat(versions(client.read(stream))).containsExactly(3L, 4L);
            assertThat(versions(client.read(stream).backward())).containsExactly(4L, 3L);
            assertThat(versions(client.read(Source.key(FOLLOWED)))).containsExactly(3L, 4L);
            assertThat(events(client.read(Source.all()))).hasSize(STREAMS.size() + 1);
            assertThat(client.get(first.id())).isEmpty();
            assertThat(Admin.of(client).health().findings()).isEmpty();
        }
    }

    /// The position names only the youngest partition.
    private static void assertAncestorsCauseNoLag(RidgelineClient client, Position end) {
        Received received = new Received(client.subscribe(Source.all()).after(end).name("late"));
        assertThat(received.caughtUp).succeedsWithin(PATIENCE);
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(
                                        Admin.of(client)
                                                .monitoring()
                                                .subscribers()
                                                .byNode()
                                                .values()
                                                .stream()
                                                .flatMap(List::stream))
                                .extracting(Subscriber::getName, Subscriber::getLagEvents)
                                .containsExactly(tuple("late", 0L)));
        received.subscription.close();
    }

    private static List<StreamPage.Summary> listStreams(RidgelineClient client) {
        List<StreamPage.Summary> all = new ArrayList<>();
        String token = "";
        do {
            StreamPage page = client.streams("", token, 7);
            all.addAll(page.streams());
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return all;
    }

    private static List<RecordedEvent> events(Read read) {
        try (Stream<RecordedEvent> events = read.stream()) {
            return events.toList();
        }
    }

    private static List<Long> versions(Read read) {
        return events(read).stream().map(RecordedEvent::version).toList();
    }

    /// {@return the ids of some events of the load, by stream, in the order of a read}
    private static Map<String, List<UUID>> idsOf(Read read, Predicate<RecordedEvent> isIncluded) {
        Map<String, List<UUID>> ids = new TreeMap<>();
        events(read).stream()
                .filter(event -> STREAMS.contains(event.stream()))
                .filter(isIncluded)
                .forEach(event ->
                        ids.computeIfAbsent(event.stream(), _ -> new ArrayList<>())
                                .add(event.id()));
        return ids;
    }
}
