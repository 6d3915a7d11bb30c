package io.ridgeline.it.kurrentdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamState;
import io.kurrent.dbclient.SubscribeToAllOptions;
import io.kurrent.dbclient.SubscribeToStreamOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionListener;
import io.kurrent.dbclient.proto.gossip.GossipGrpc;
import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.KurrentDbNodeJs;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The published clients of KurrentDB with three nodes, one of which is killed.
@Tag("slow")
@Processes
class KurrentDbFailoverIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String OPTIONS =
            "?tls=false&defaultDeadline=60000&maxDiscoverAttempts=100";

    /// The number of streams of each Java writer, which reach the partitions of all nodes.
    private static final int STREAMS = 16;

    @Test
    void noAcknowledgedAppendIsLostOrDoubledAndTheOrderHolds() throws IOException {
        Path scripts = KurrentDbNodeJs.install(KurrentDbFailoverIT.class);
        try (LocalCluster cluster =
                LocalCluster.of(
                        TestEnvironment.folder(KurrentDbFailoverIT.class, "cluster"),
                        3,
                        Node.Launcher::withoutHandBack)) {
            if (LocalCluster.canShiftClocks()) {
                // Its partitions would order an effect before its cause, unless a forwarded append
                // has a time.
                cluster.shiftClock(2, -2);
            }
            cluster.start();
            for (int partition = 0; partition < 8; partition++) {
                cluster.node(cluster.coordinatorOf(partition))
                        .admin()
                        .transferPartition(
                                TransferPartitionRequest.newBuilder()
                                        .setPartition(partition)
                                        .setNode("n2")
                                        .build());
            }
            try (Command.Running nodeJs =
                    Command.of(
                                    scripts,
                                    "node",
                                    "count.mjs",
                                    "kurrentdb://" + cluster.addresses() + OPTIONS)
                            .start()) {
                cluster.logOnFailure(() -> killTheChosenNode(cluster, nodeJs));
            }
        }
    }

    private static void killTheChosenNode(LocalCluster cluster, Command.Running nodeJs) {
        awaitMore(nodeJs, List.of());
        int port = Integer.parseInt(nodeJs.out().lines().findFirst().orElseThrow());
        int victim =
                cluster.numbers().stream()
                        .filter(each -> cluster.node(each).port() == port)
                        .findFirst()
                        .orElseThrow();
        assertThat(cluster.coordinators(victim)).as("the leader coordinates").containsValue(victim);
        String survivor = "127.0.0.1:" + cluster.node(victim % 3 + 1).port();
        List<Writer> writers = new ArrayList<>();
        Writer oneHost = new Writer("one", survivor);
        writers.add(oneHost);
        for (int i = 0; i < 4; i++) {
            writers.add(new Writer("several" + i, cluster.addresses()));
        }
        Queue<UUID> subscribed = subscribe(oneHost.client);
        Queue<String> ofCategory = subscribeToLinks(oneHost.client, "$ce-one");
        Queue<String> ofType = subscribeToLinks(oneHost.client, "$et-Counted");
        try {
            awaitMore(nodeJs, writers);
            cluster.kill(victim);
            awaitMore(nodeJs, writers);
        } finally {
            writers.forEach(Writer::stop);
        }
        nodeJs.terminate();
        Outcome outcome = nodeJs.await(PATIENCE);
        assertThat(outcome.exit()).as(outcome.err()).isZero();
        writers.forEach(writer -> writer.done.join());

        List<RecordedEvent> all =
                oneHost.client.readAll(ReadAllOptions.get()).join().getEvents().stream()
                        .map(ResolvedEvent::getEvent)
                        .toList();
        assertThat(numbersOf(all, "node")).isEqualTo(upTo(acknowledged(nodeJs)));
        for (Writer writer : writers) {
            assertThat(numbersOf(all, writer.name))
                    .as(writer.name)
                    .isEqualTo(upTo(writer.acknowledged.get()));
        }
        assertThat(oneHost.failures).as("failures at a node that survives").hasValue(0);
        Awaitility.await("the subscription")
                .atMost(PATIENCE)
                .until(() -> subscribed.size() >= all.size());
        assertThat(List.copyOf(subscribed))
                .isEqualTo(all.stream().map(RecordedEvent::getEventId).toList());
        assertLinks(
                ofCategory,
                all.stream().filter(event -> event.getStreamId().startsWith("one-")).toList());
        assertLinks(ofType, all);
        assertLinks(subscribeToLinks(writers.getLast().client, "$et-Counted"), all);
        writers.forEach(writer -> writer.client.shutdown().join());

        cluster.kill((victim + 1) % 3 + 1);
        GossipGrpc.GossipBlockingStub gossip =
                GossipGrpc.newBlockingStub(cluster.node(victim % 3 + 1).channel());
        Awaitility.await("a node without a quorum that sends clients away")
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> gossip.read(Shared.Empty.getDefaultInstance()))
                                .hasMessageContaining("try another node"));
    }

    private static Queue<UUID> subscribe(KurrentDBClient client) {
        Queue<UUID> ids = new ConcurrentLinkedQueue<>();
        client.subscribeToAll(
                        new SubscriptionListener() {
                            @Override
                            public void onEvent(Subscription subscription, ResolvedEvent event) {
                                ids.add(event.getEvent().getEventId());
                            }
                        },
                        SubscribeToAllOptions.get().fromStart())
                .join();
        return ids;
    }

    /// {@return the revision of each link, and the id of its event}
    private static Queue<String> subscribeToLinks(KurrentDBClient client, String stream) {
        Queue<String> links = new ConcurrentLinkedQueue<>();
        client.subscribeToStream(
                        stream,
                        new SubscriptionListener() {
                            @Override
                            public void onEvent(Subscription subscription, ResolvedEvent event) {
                                links.add(
                                        event.getLink().getRevision()
                                                + " "
                                                + event.getEvent().getEventId());
                            }
                        },
                        SubscribeToStreamOptions.get().fromStart().resolveLinkTos())
                .join();
        return links;
    }

    private static void assertLinks(Queue<String> links, List<RecordedEvent> events) {
        Awaitility.await("the links").atMost(PATIENCE).until(() -> links.size() >= events.size());
        assertThat(List.copyOf(links))
                .isEqualTo(
                        IntStream.range(0, events.size())
                                .mapToObj(rank -> rank + " " + events.get(rank).getEventId())
                                .toList());
    }

    private static int acknowledged(Command.Running nodeJs) {
        return Math.max(0, Math.toIntExact(nodeJs.out().lines().count()) - 1);
    }

    /// Waits until each writer has appended to all its streams twice more, or has failed.
    private static void awaitMore(Command.Running nodeJs, List<Writer> writers) {
        int before = acknowledged(nodeJs);
        Awaitility.await("appends of Node.js")
                .atMost(PATIENCE)
                .failFast(() -> assertThat(nodeJs.process().isAlive()).as(nodeJs.err()).isTrue())
                .until(() -> acknowledged(nodeJs) > before + STREAMS);
        for (Writer writer : writers) {
            int wanted = writer.acknowledged.get() + 2 * STREAMS;
            Awaitility.await("appends of " + writer.name)
                    .atMost(PATIENCE)
                    .until(() -> writer.acknowledged.get() >= wanted || writer.done.isDone());
        }
    }

    private static List<Integer> numbersOf(List<RecordedEvent> all, String writer) {
        return all.stream()
                .filter(event -> event.getStreamId().startsWith(writer))
                .map(event -> Integer.valueOf(new String(event.getEventData(), UTF_8)))
                .toList();
    }

    private static List<Integer> upTo(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /// Appends the numbers from 0 to its streams in turn, with and without an expected revision.
    /// Repeats an event whose outcome is unknown.
    private static final class Writer {
        private static final Set<Status.Code> UNKNOWN =
                Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

        final String name;
        final KurrentDBClient client;
        final AtomicInteger acknowledged = new AtomicInteger();
        final AtomicInteger failures = new AtomicInteger();
        final CompletableFuture<Void> done;
        private volatile boolean isStopped;

        Writer(String name, String hosts) {
            this.name = name;
            client =
                    KurrentDBClient.create(
                            KurrentDBConnectionString.parseOrThrow(
                                    "kurrentdb://" + hosts + OPTIONS));
            done = CompletableFuture.runAsync(this::run, Thread.ofVirtual()::start);
        }

        private void run() {
            while (!isStopped) {
                int number = acknowledged.get();
                EventData event =
                        EventData.builderAsJson("Counted", Integer.toString(number).getBytes(UTF_8))
                                .build();
                StreamState expected =
                        number < STREAMS
                                ? StreamState.noStream()
                                : StreamState.streamRevision(number / STREAMS - 1);
                while (!tryAppend(
                        name + "-" + number % STREAMS,
                        number % 2 == 0 ? expected : StreamState.any(),
                        event)) {
                    failures.incrementAndGet();
                }
                acknowledged.incrementAndGet();
            }
        }

        private boolean tryAppend(String stream, StreamState expected, EventData event) {
            try {
                client.appendToStream(
                                stream, AppendToStreamOptions.get().streamState(expected), event)
                        .join();
                return true;
            } catch (CompletionException e) {
                if (!UNKNOWN.contains(Status.fromThrowable(e).getCode())) {
                    throw e;
                }
                return false;
            }
        }

        void stop() {
            isStopped = true;
        }
    }
}
