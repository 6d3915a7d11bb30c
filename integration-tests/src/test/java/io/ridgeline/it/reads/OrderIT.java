package io.ridgeline.it.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Status;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Query;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Ordinals;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster order on three nodes with two replicas, so that each lacks some partitions. The
/// clock of the third one is an hour behind. All reads are plain gRPC, without routing.
@Tag("ci")
class OrderIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int PARTITIONS = 6;
    private static final int LARGE_CHARS_MIN = 100_000;

    private final Path folder = TestEnvironment.folder(OrderIT.class, "cluster");
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();

    /// The ordinals of all events so far, each of which is caused by the one before.
    private final List<Long> chain = new ArrayList<>();

    @Test
    void everyNodeServesEveryReadInOneOrder() {
        try (LocalCluster cluster =
                        LocalCluster.of(
                                folder,
                                3,
                                launcher ->
                                        launcher.with("ridgeline.replicas", "2")
                                                .with(
                                                        "ridgeline.partitions",
                                                        Integer.toString(PARTITIONS)));
                calls) {
            if (LocalCluster.canShiftClocks()) {
                cluster.shiftClock(3, -3_600);
            }
            cluster.start();
            cluster.logOnFailure(() -> {
                List<Iterator<SubscribeFrame>> live =
                        cluster.nodes().stream().map(this::subscribeToAll).toList();
                extendChain(cluster, 60);
                replaysAgree(cluster);
                streamsAreReadAndFollowedAnywhere(cluster);
                Cli.inThisJvm(folder, cluster.node(1).port())
                        .lines("partition", "split", "0", "--wait");
                extendChain(cluster, 30);
                for (Iterator<SubscribeFrame> frames : live) {
                    assertThat(take(frames, chain.size()))
                            .extracting(RecordedEvent::getOrdinal)
                            .isEqualTo(chain);
                }
                replaysAgree(cluster);
                aPartitionWithoutAQuorumStopsOnlyOrderedReaders(cluster, live.getFirst());
                trimsHideEventsAnywhere(cluster);
                membersJoinAnywhere(cluster);
            });
        }
    }

    /// One of the nodes has no replica of the groups' stream.
    private void membersJoinAnywhere(LocalCluster cluster) {
        for (Node node : cluster.nodes()) {
            List<Long> handled = new CopyOnWriteArrayList<>();
            try (RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
                    GroupMember _ =
                            client.group("at-" + node.port())
                                    .start(event -> handled.add(event.ordinal()))) {
                extendChain(cluster, 3);
                client.group("at-" + node.port()).await(Position.START, PATIENCE);
                assertThat(handled)
                        .endsWith(chain.getLast())
                        .isEqualTo(
                                client.read(Source.all()).ordered().stream()
                                        .map(event -> event.ordinal())
                                        .toList());
                assertThat(client.groups().status("at-" + node.port()).members().getFirst().node())
                        .isEqualTo(node.ready().get("node").asText());
            }
        }
    }

    /// Each event goes to another node and stream than its cause.
    private void extendChain(LocalCluster cluster, int events) {
        for (int i = 0; i < events; i++) {
            append(cluster.node(1 + chain.size() % 3), "s-" + chain.size() % 20, "{}");
        }
    }

    private void append(Node node, String stream, String data) {
        NewEvent event = Requests.event(stream, chain.size() % 4 == 0 ? "Rare" : "Common", data);
        AppendRequest request =
                Requests.append(event).toBuilder()
                        .setAfterOrdinal(chain.isEmpty() ? 0 : chain.getLast())
                        .build();
        // A forwarded append times out after two seconds, which a large event can take beside other
        // tests. Its repeat gets the first result.
        Set<Status.Code> repeated =
                data.length() > LARGE_CHARS_MIN
                        ? Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED)
                        : Set.of(Status.Code.UNAVAILABLE);
        chain.add(eventually(() -> node.events().append(request), repeated).getLastOrdinal());
    }

    /// Repeats a call that fails for the moment, as during a split or a takeover.
    private static <T> T eventually(Callable<T> call) {
        return eventually(call, Set.of(Status.Code.UNAVAILABLE));
    }

    private static <T> T eventually(Callable<T> call, Set<Status.Code> repeated) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(e -> repeated.contains(Status.fromThrowable(e).getCode()))
                .until(call, _ -> true);
    }

    private Iterator<SubscribeFrame> subscribeToAll(Node node) {
        return subscribe(
                node,
                SubscribeRequest.newBuilder()
                        .setAll(SubscribeRequest.AllSource.newBuilder().setOrdered(true))
                        .setHeartbeats(true));
    }

    /// {@return the frames after the first one}
    private Iterator<SubscribeFrame> subscribe(Node node, SubscribeRequest.Builder request) {
        return eventually(() ->
                calls.call(() -> {
                    Iterator<SubscribeFrame> frames =
                            node.events()
                                    .withDeadlineAfter(5, TimeUnit.MINUTES)
                                    .subscribe(request.build());
                    assertThat(frames.next().hasEvents()).isFalse();
                    return frames;
                }));
    }

    private static List<RecordedEvent> take(Iterator<SubscribeFrame> frames, int count) {
        List<RecordedEvent> events = new ArrayList<>();
        while (events.size() < count) {
            events.addAll(frames.next().getEvents().getEventsList());
        }
        return events;
    }

    private static List<RecordedEvent> events(Supplier<Iterator<ReadResponse>> read) {
        return eventually(() -> {
            List<RecordedEvent> events = new ArrayList<>();
            read.get().forEachRemaining(each -> events.addAll(each.getEventsList()));
            return events;
        });
    }

    private static List<RecordedEvent> readAll(Node node, ReadAllRequest.Builder request) {
        return events(() ->
                node.events().readAll(request.setConsistency(Consistency.LINEARIZABLE).build()));
    }

    private void replaysAgree(LocalCluster cluster) {
        assertThat(chain).isSorted();
        for (Node node : cluster.nodes()) {
            List<RecordedEvent> all = readAll(node, ReadAllRequest.newBuilder());
            assertThat(all).extracting(RecordedEvent::getOrdinal).isEqualTo(chain);
            assertThat(all)
                    .allSatisfy(event ->
                            assertThat(
                                            Duration.between(
                                                            Instant.EPOCH.plus(
                                                                    event.getCommitMicros(),
                                                                    ChronoUnit.MICROS),
                                                            Instant.now())
                                                    .abs())
                                    .as("the slow clock is outvoted")
                                    .isLessThan(Duration.ofMinutes(30)));
            ReadAllRequest ordered = ReadAllRequest.newBuilder().setOrdered(true).build();
            assertThat(readAll(node, ordered.toBuilder())).isEqualTo(all);
            assertThat(readAll(node, ordered.toBuilder().setDirection(Direction.BACKWARD)))
                    .isEqualTo(all.reversed());
            assertThat(
                            readAll(
                                    node,
                                    ordered.toBuilder()
                                            .setStart(
                                                    OrderStart.newBuilder()
                                                            .setOrdinal(chain.get(40)))))
                    .isEqualTo(all.subList(41, all.size()));
            assertThat(
                            readAll(
                                    node,
                                    ordered.toBuilder()
                                            .setFilter(Filter.newBuilder().addTypes("Rare"))))
                    .isEqualTo(all.stream().filter(each -> each.getType().equals("Rare")).toList());
            assertThat(
                            GrpcError.by(() ->
                                            node.events()
                                                    .withInterceptors(Requests.localOnly())
                                                    .readAll(ordered)
                                                    .hasNext())
                                    .code())
                    .isEqualTo("NOT_REPLICA");
        }
    }

    /// One of the nodes lacks the partition of the stream.
    private void streamsAreReadAndFollowedAnywhere(LocalCluster cluster) {
        SubscribeRequest.Builder follow =
                SubscribeRequest.newBuilder()
                        .setStream(SubscribeRequest.StreamSource.newBuilder().setStream("large"));
        List<Iterator<SubscribeFrame>> followers =
                cluster.nodes().stream().map(node -> subscribe(node, follow)).toList();
        for (int i = 0; i < 40; i++) {
            append(cluster.node(1), "large", i % 20 == 5 ? '"' + "x".repeat(900_000) + '"' : "{}");
        }
        List<RecordedEvent> written = take(followers.getFirst(), 40);
        followers
                .subList(1, 3)
                .forEach(frames -> assertThat(take(frames, 40).equals(written)).isTrue());
        for (Node node : cluster.nodes()) {
            assertThat(readLarge(node).equals(written)).isTrue();
            Filter rare =
                    Filter.newBuilder()
                            .setQuery(
                                    Query.newBuilder()
                                            .addItems(Query.Item.newBuilder().addTypes("Rare")))
                            .build();
            assertThat(
                            events(() ->
                                    node.events()
                                            .readQuery(
                                                    ReadQueryRequest.newBuilder()
                                                            .setPartitionKey("large")
                                                            .setFilter(rare)
                                                            .build())))
                    .hasSize(10);
            assertThat(
                            node.events()
                                    .getBounds(
                                            GetBoundsRequest.newBuilder()
                                                    .setPartitionKey("large")
                                                    .setStream("large")
                                                    .build())
                                    .getNextVersion())
                    .isEqualTo(40);
            for (String key : List.of("", "large")) {
                assertThat(
                                node.events()
                                        .getEvent(
                                                GetEventRequest.newBuilder()
                                                        .setId(written.getFirst().getId())
                                                        .setPartitionKey(key)
                                                        .build())
                                        .getEvent())
                        .isEqualTo(written.getFirst());
            }
        }
    }

    private static List<RecordedEvent> readLarge(Node node) {
        return events(() ->
                node.events()
                        .readStream(
                                ReadStreamRequest.newBuilder()
                                        .setStream("large")
                                        .setConsistency(Consistency.LINEARIZABLE)
                                        .build()));
    }

    private void aPartitionWithoutAQuorumStopsOnlyOrderedReaders(
            LocalCluster cluster, Iterator<SubscribeFrame> live) {
        Set<Integer> affected = cluster.partitionsOf(2);
        Node node = cluster.node(1);
        String unaffected =
                readAll(node, ReadAllRequest.newBuilder()).reversed().stream()
                        .filter(each ->
                                each.getPartition() != 0 && !affected.contains(each.getPartition()))
                        .findFirst()
                        .orElseThrow()
                        .getStream();
        cluster.kill(2);
        // A coordinator may close times up to its horizon without a quorum.
        chain.add(chain.getLast() + Ordinals.spanOf(TimeUnit.SECONDS.toMicros(30)));
        append(node, unaffected, "{}");
        chain.remove(chain.size() - 2);

        SubscribeFrame frame = live.next();
        while (frame.getHeartbeat().getStalledPartitionsCount() == 0) {
            assertThat(frame.hasEvents()).isFalse();
            frame = live.next();
        }
        assertThat(frame.getHeartbeat().getStalledPartitionsList()).isSubsetOf(affected);
        Awaitility.await("the finding")
                .atMost(PATIENCE)
                .until(() ->
                        node.metric("ridgeline_health_findings", "code=\"ORDER_STALLED\"") > 0);
        assertThat(
                        events(() ->
                                node.events()
                                        .readAll(
                                                ReadAllRequest.newBuilder()
                                                        .setConsistency(Consistency.LOCAL)
                                                        .build())))
                .extracting(RecordedEvent::getOrdinal)
                .isEqualTo(chain);

        cluster.restart(2);
        assertThat(take(live, 1))
                .extracting(RecordedEvent::getOrdinal)
                .containsExactly(chain.getLast());
    }

    private static void trimsHideEventsAnywhere(LocalCluster cluster) {
        AppendRequest trim =
                AppendRequest.newBuilder()
                        .setTrim(
                                Trim.newBuilder()
                                        .setId(Requests.bytes(UUID.randomUUID()))
                                        .setStream("large")
                                        .setKeepLast(2))
                        .build();
        eventually(() -> cluster.node(1).events().append(trim));
        for (Node node : cluster.nodes()) {
            assertThat(readLarge(node))
                    .extracting(RecordedEvent::getVersion)
                    .containsExactly(38L, 39L);
        }
    }
}
