package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.NotLeaderException;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionListener;
import io.kurrent.dbclient.proto.gossip.GossipGrpc;
import io.kurrent.dbclient.proto.gossip.GossipOuterClass.MemberInfo;
import io.kurrent.dbclient.proto.shared.Shared;
import io.restassured.RestAssured;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.chaos.NetworkProxy;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SlowDisk;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Makes the coordinator of three nodes sick, or restarts it, while a client writes. Each sickness
/// has a node of its own, and n3 has the automatic handover turned off.
@Tag("slow")
@Processes
class SickHostIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration SLOW_SYNC = Duration.ofMillis(400);
    private static final Path FOLDER = TestEnvironment.folder(SickHostIT.class, "cluster");

    private static NetworkProxy network;
    private static LocalCluster cluster;
    private static RidgelineClient client;
    private static ClusterLoad load;

    @BeforeAll
    static void start() {
        network = new NetworkProxy();
        cluster =
                LocalCluster.of(
                        FOLDER,
                        3,
                        network::link,
                        launcher ->
                                launcher.withoutHandBack()
                                        .noticingSlowness()
                                        .warmingUp()
                                        .with("ridgeline.kurrentdb.redirects", "true")
                                        .with("ridgeline.partitions", "2"));
        cluster.launcher(3).withoutHandOver();
        cluster.start();
        client = RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
        load = ClusterLoad.start(cluster.addresses(), 1, PATIENCE);
    }

    @AfterAll
    static void stop() {
        load.close();
        client.close();
        cluster.close();
        network.close();
    }

    @AfterEach
    void noAppendHasFailed() {
        load.awaitMore(10);
    }

    private static void eventually(ThrowingRunnable assertion) {
        cluster.eventually(PATIENCE, assertion);
    }

    /// Waits until all hosts are well, and lets one coordinate everything.
    private static void coordinateOn(int node) {
        eventually(() -> {
            cluster.numbers().forEach(each -> assertThat(diagnoses(each)).isEmpty());
            client.lineage()
                    .partitions()
                    .forEach(each -> Admin.of(client).transfer(each, "n" + node));
            assertThat(cluster.coordinators(node).values()).containsOnly(node);
        });
    }

    private static List<String> diagnoses(int node) {
        return Findings.diagnoses(cluster.node(node));
    }

    private static void awaitDiagnosis(int node, String... parts) {
        eventually(() -> assertThat(diagnoses(node)).singleElement().asString().contains(parts));
    }

    private static int trafficProbe(int node) {
        int port = cluster.node(node).managementPort();
        return RestAssured.get("http://127.0.0.1:" + port + "/q/health/group/traffic").statusCode();
    }

    private static KurrentDBClient foreignClient(int node) {
        return KurrentDBClient.create(
                KurrentDBConnectionString.parseOrThrow(
                        "kurrentdb://127.0.0.1:"
                                + cluster.node(node).port()
                                + "?tls=false&gossipTimeout=60000"));
    }

    /// {@return the port of the node to which the client was sent; 0 if it was served}
    private static int readAt(KurrentDBClient foreign) {
        try {
            foreign.readAll(ReadAllOptions.get().maxCount(1)).join();
            return 0;
        } catch (CompletionException e) {
            if (e.getCause() instanceof NotLeaderException redirect) {
                return redirect.getLeaderEndpoint().getPort();
            }
            throw e;
        }
    }

    /// The consumer of a new persistent subscription.
    private static final class Consumer extends PersistentSubscriptionListener
            implements AutoCloseable {
        /// The type of its first event, or the error that has dropped it before.
        final CompletableFuture<String> next = new CompletableFuture<>();

        private final KurrentDBPersistentSubscriptionsClient connection;
        private final PersistentSubscription subscription;

        Consumer(String stream, String address) {
            connection =
                    KurrentDBPersistentSubscriptionsClient.create(
                            KurrentDBConnectionString.parseOrThrow(
                                    "kurrentdb://" + address + "?tls=false&defaultDeadline=60000"));
            connection.createToStream(stream, "g").join();
            subscription = connection.subscribeToStream(stream, "g", this).join();
        }

        @Override
        public void onEvent(PersistentSubscription source, int retries, ResolvedEvent event) {
            source.ack(event);
            next.complete(event.getEvent().getEventType());
        }

        @Override
        public void onCancelled(PersistentSubscription source, Throwable cause) {
            next.complete(String.valueOf(cause));
        }

        @Override
        public void close() {
            subscription.stop();
            connection.shutdown().join();
        }
    }

    @Test
    void aHostWithASlowDiskLosesItsPartitionsAndItsCallersUntilItIsWell() {
        coordinateOn(1);
        Iterator<SubscribeFrame> frames =
                cluster.node(1)
                        .events()
                        .withDeadline(null)
                        .subscribe(
                                SubscribeRequest.newBuilder()
                                        .setPartition(
                                                SubscribeRequest.PartitionSource
                                                        .getDefaultInstance())
                                        .build());
        frames.next();
        CompletableFuture<Void> subscription =
                CompletableFuture.runAsync(
                        () -> frames.forEachRemaining(_ -> {}), Thread::startVirtualThread);

        KurrentDBClient foreign = foreignClient(1);
        CompletableFuture<Throwable> dropped = new CompletableFuture<>();
        foreign.subscribeToAll(
                        new SubscriptionListener() {
                            @Override
                            public void onCancelled(Subscription ended, Throwable cause) {
                                dropped.complete(cause);
                            }
                        })
                .join();

        String advertised = "127.0.0.1:" + cluster.node(1).port();
        Consumer direct = new Consumer("direct", advertised);
        Consumer proxied = new Consumer("proxied", advertised.replace("127.0.0.1", "localhost"));

        try (direct;
                proxied;
                SlowDisk _ = new SlowDisk(FOLDER, cluster.node(1), SLOW_SYNC)) {
            awaitDiagnosis(1, "its syncs take", "other nodes coordinate all its partitions");
            assertThat(direct.next).succeedsWithin(PATIENCE).asString().contains("UNAVAILABLE");
            client.append("proxied").event("Happened", "{}").send();
            assertThat(proxied.next).succeedsWithin(PATIENCE).isEqualTo("Happened");
            assertThat(subscription)
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContainingAll("UNAVAILABLE", "node n1 is not well");
            assertThat(dropped).succeedsWithin(PATIENCE).asString().contains("UNAVAILABLE");
            assertThat(readAt(foreign)).isIn(cluster.node(2).port(), cluster.node(3).port());
            assertThat(readAt(foreign)).isZero();
            foreign.shutdown().join();
            KurrentDBClient insisting = foreignClient(1);
            assertThat(readAt(insisting)).as("a client that knows no other node").isZero();
            insisting.shutdown().join();
            eventually(() -> {
                assertThat(cluster.numbers())
                        .map(SickHostIT::trafficProbe)
                        .containsExactly(503, 200, 200);
                assertThat(
                                GossipGrpc.newBlockingStub(cluster.node(2).channel())
                                        .read(Shared.Empty.getDefaultInstance())
                                        .getMembersList())
                        .map(MemberInfo::getIsAlive)
                        .containsExactly(false, true, true);
            });
        }
        eventually(() -> assertThat(trafficProbe(1)).isEqualTo(200));
    }

    @Test
    void aHostWithLossyLinksHandsOver() {
        coordinateOn(2);
        for (int peer : List.of(1, 3)) {
            network.lose(2, peer);
            network.lose(peer, 2);
        }
        try {
            awaitDiagnosis(2, "loses packets", "other nodes coordinate all its partitions");
        } finally {
            network.heal();
        }
    }

    @Test
    void aNodeHandsOverBeforeItStopsDespiteTheKeyAndIsReadyOnceItIsLevelAndWarm() {
        coordinateOn(3);

        assertThat(cluster.terminate(3).exit()).isZero();

        assertThat(cluster.coordinators(1).values()).isSubsetOf(1, 2);
        load.awaitMore(50);
        ClusterLoad.Acknowledged missed = load.events().getLast();
        cluster.restart(3);
        assertThat(cluster.status(3).getPartitions(missed.partition()).getWatermark())
                .isGreaterThanOrEqualTo(missed.sequence());
        assertThat(cluster.node(3).log().contains("has caught up and compiled its code"))
                .as("only a JVM waits for its compilers")
                .isEqualTo(!TestEnvironment.isNative());
    }

    @Test
    void aKeyLeavesOnlyTheFinding() {
        coordinateOn(3);
        try (SlowDisk _ = new SlowDisk(FOLDER, cluster.node(3), SLOW_SYNC)) {
            awaitDiagnosis(3, "its syncs take", "ridgeline.health.hand-over is false");
            load.awaitMore(3);
            assertThat(cluster.coordinators(3).values()).containsOnly(3);
            assertThat(trafficProbe(3)).isEqualTo(200);
        }
    }
}
