package io.ridgeline.it.fronts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.fronts.Driver.Kind;
import io.ridgeline.it.fronts.Driver.Option;
import io.ridgeline.it.fronts.Driver.Proposal;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A read without options is linearizable, and a reader of everything gets the cluster order.
class DefaultReadsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class AtANodeThatHasMissedAWriteAndReachesNoPeer {
        private static final String STREAM = "access-7";

        private final Path folder = TestEnvironment.folder(DefaultReadsIT.class, "alone");
        private final Proposal granted = Proposal.of(STREAM, "Granted");
        private final Proposal revoked = Proposal.of(STREAM, "Revoked");
        private final LocalCluster cluster =
                LocalCluster.of(folder, 3, each -> each.replacing("ridgeline.partitions", "1"));
        private Node alone;

        @BeforeAll
        void missAWrite() {
            cluster.start();
            try (Driver third = JavaDriver.connect(cluster.node(3).port(), "")) {
                third.append(granted);
                assertThat(third.read(STREAM, 0)).hasSize(1);
            }
            cluster.terminate(3);
            try (Driver first = JavaDriver.connect(cluster.node(1).port(), "")) {
                first.append(revoked);
            }
            cluster.kill(1);
            cluster.kill(2);
            alone = cluster.restart(3);
        }

        @AfterAll
        void stop() {
            cluster.close();
        }

        private RidgelineClient client() {
            return RidgelineClient.builder()
                    .servers("localhost:" + alone.port())
                    .timeout(Duration.ofSeconds(1))
                    .readTimeout(Duration.ofSeconds(8))
                    .build();
        }

        private Driver driver(Kind kind) {
            return switch (kind) {
                case GRPC -> new GrpcDriver(alone.channel());
                case JAVA -> new JavaDriver(client());
                case CLI ->
                        new CliDriver(
                                List.of("--server=localhost:" + alone.port(), "--timeout=1s"));
                case HTTP -> new HttpDriver(alone.managementPort(), "");
                case KURRENTDB -> new KurrentDbDriver(alone.channel());
            };
        }

        @ParameterizedTest
        @EnumSource(Kind.class)
        void everyFrontFailsInsteadOfShowingTheOldState(Kind kind) {
            try (Driver front = driver(kind)) {
                assertFails(() -> front.read(STREAM, 0));
                assertFails(() -> front.readAll(Option.NONE, ""));
                if (kind != Kind.KURRENTDB && kind != Kind.GRPC) {
                    assertFails(() -> front.readKey(STREAM, "0:0:0"));
                }
                if (kind != Kind.KURRENTDB) {
                    assertFails(() -> front.get(revoked.id()));
                }
            }
        }

        private static void assertFails(Runnable read) {
            assertThatThrownBy(read::run)
                    .isInstanceOfSatisfying(
                            Driver.Failed.class,
                            failed ->
                                    assertThat(failed.code)
                                            .as(failed.getMessage())
                                            .isIn("QUORUM_UNAVAILABLE", "UNAVAILABLE"));
        }

        @Test
        void theListOfStreamsFailsToo() {
            try (RidgelineClient client = client()) {
                assertThatThrownBy(() -> client.streams("", "", 10))
                        .isInstanceOf(RidgelineException.class);
            }
        }

        @Test
        void aLocalReadShowsTheEventsOfTheNode() {
            try (RidgelineClient client = client()) {
                for (Source source : List.of(Source.stream(STREAM), Source.all())) {
                    assertThat(client.read(source).local().stream().map(RecordedEvent::type))
                            .containsExactly("Granted");
                }
            }
            assertThat(Cli.inThisJvm(folder, alone.port()).lines("read", "--all", "--local"))
                    .hasSize(1);
            ReadAllRequest local =
                    ReadAllRequest.newBuilder().setConsistency(Consistency.LOCAL).build();
            assertThat(alone.events().readAll(local).next().getEventsCount()).isOne();
        }
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class ASubscriptionToEverything {
        private final Node node =
                Node.on(TestEnvironment.folder(DefaultReadsIT.class, "single"))
                        .with("ridgeline.partitions", "2")
                        .start();
        private final RidgelineClient client = RidgelineClient.connect("localhost:" + node.port());

        @AfterAll
        void stop() {
            client.close();
            node.close();
        }

        /// Only the cluster order has opaque checkpoints.
        @Test
        void hasTheClusterOrderUnlessItAsksForLess() {
            SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
            request.getAllBuilder();
            assertThat(firstCheckpoint(request)).isNotEmpty();
            request.getAllBuilder().setOrdered(false);
            assertThat(firstCheckpoint(request)).isEmpty();

            try (Subscription plain = client.subscribe(Source.all()).start(_ -> {});
                    Subscription less = client.subscribe(Source.all()).unordered().start(_ -> {})) {
                assertThat(plain.checkpoint()).isNotEmpty();
                assertThatThrownBy(less::checkpoint).hasMessageContaining("ordered");
            }
        }

        private String firstCheckpoint(SubscribeRequest.Builder request) {
            return node.events()
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .subscribe(request.build())
                    .next()
                    .getOpaqueCheckpoint();
        }

        @Test
        void canSelectPlaceholders() {
            try (Node own =
                            Node.on(TestEnvironment.folder(DefaultReadsIT.class, "erased"))
                                    .start();
                    RidgelineClient eraser = RidgelineClient.connect("localhost:" + own.port())) {
                eraser.append("person-1").event("Told", "{}").send();
                eraser.erasures().erase(Erase.stream("person-1"));
                List<String> streams = new CopyOnWriteArrayList<>();
                try (Subscription _ =
                        eraser.subscribe(Source.all())
                                .type("$skipped")
                                .start(event -> streams.add(event.stream()))) {
                    Awaitility.await().atMost(PATIENCE).until(() -> streams.contains("person-1"));
                }
            }
        }

        @Test
        void hearsOfTrimmedEventsOnceForEachRun() {
            client.append("cart-1").event("A", "{}").event("B", "{}").event("C", "{}").send();
            client.append("cart-2").event("D", "{}").send();
            client.trim("cart-1").keepLast(1).send();
            List<String> calls = new CopyOnWriteArrayList<>();
            EventHandler handler =
                    new EventHandler() {
                        @Override
                        public void onEvent(RecordedEvent event) {
                            calls.add(event.type());
                        }

                        @Override
                        public void onTrimmed(String stream) {
                            calls.add("trimmed " + stream);
                        }
                    };

            try (Subscription _ = client.subscribe(Source.all()).start(handler)) {
                Awaitility.await().atMost(PATIENCE).until(() -> calls.contains("D"));
            }

            assertThat(calls).containsExactly("trimmed cart-1", "C", "D");
        }
    }
}
