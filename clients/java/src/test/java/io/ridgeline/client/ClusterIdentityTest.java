package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.net.Inet6Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Uses two clusters. Some addresses of the first one lead to the second one.
class ClusterIdentityTest {
    private static final UUID OURS = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final InMemoryEventStore otherStore = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    private final FakeServer other = new FakeServer(otherStore, "n1");

    @BeforeEach
    void found() {
        server.clusterId(OURS);
        other.clusterId(OTHER);
    }

    @AfterEach
    void stop() {
        server.close();
        other.close();
    }

    private static AppendResult notCoordinator(String address) {
        return InMemoryEventStore.error(
                io.ridgeline.api.v1.ErrorCode.NOT_COORDINATOR,
                "ask the coordinator",
                Map.of("coordinator", "n2", "coordinator_address", address));
    }

    @Test
    void nothingIsWrittenToAnotherClusterAtAnAdvertisedAddress() {
        AtomicInteger attempts = new AtomicInteger();
        server.refuse(request ->
                attempts.getAndIncrement() % 2 == 0
                        ? Optional.of(notCoordinator(other.address()))
                        : Optional.empty());
        try (RidgelineClient client = RidgelineClient.connect(server.address())) {
            for (int i = 0; i < 50; i++) {
                client.append("s" + i).event("T", "{}").send();
            }
            String large = "\"" + "x".repeat(2 * 1024 * 1024) + "\"";
            client.append("large").event("T", large).send();
        }
        assertThat(otherStore.size()).isZero();
        assertThat(store.size()).isEqualTo(51);
    }

    @Test
    void onlyAddressesOfTheFirstClusterThatAnswersAreUsed() {
        String both = server.address() + "," + other.address();
        try (RidgelineClient client = RidgelineClient.connect(both)) {
            client.append("a").event("T", "1").send();
            server.stop();
            server.restart();
            client.append("a").event("T", "2").send();
        }
        assertThat(store.size()).isEqualTo(2);
        assertThat(otherStore.size()).isZero();
    }

    @Test
    void callsFailIfAllAddressesBelongToAnotherCluster() {
        try (RidgelineClient client = RidgelineClient.connect(server.address())) {
            client.append("a").event("T", "1").send();
            server.stop();
            server.clusterId(OTHER);
            server.restart();
            for (Runnable call :
                    List.<Runnable>of(
                            () -> client.append("a").event("T", "2").send(),
                            () -> client.read(Source.stream("a")).iterator().next(),
                            () -> client.get(UUID.randomUUID()))) {
                RefusedException refused = catchThrowableOfType(RefusedException.class, call::run);
                assertThat(refused.code()).isEqualTo(ErrorCode.WRONG_CLUSTER);
                assertThat(refused.outcome()).isEqualTo(Outcome.NOTHING_HAPPENED);
                assertThat(refused).hasMessageContaining(server.address());
            }
        }
        assertThat(store.size()).isEqualTo(1);
    }

    @Test
    void positionsContainTheClusterId() {
        try (RidgelineClient client = RidgelineClient.connect(server.address())) {
            Position position = client.append("a").event("T", "1").send().position();
            assertThat(position.cluster()).isEqualTo(OURS);
            assertThat(position.toString())
                    .isEqualTo(OURS + "/" + InMemoryEventStore.partitionOf("a") + ":0:0");
            assertThat(Position.parse(position.toString())).isEqualTo(position);
        }
        assertThatThrownBy(() -> Position.parse("nonsense/0:0:0"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static long requiredPositions(FakeServer asked) {
        return asked.requiredPositions().getLast().getPartitionsList().stream()
                .filter(it -> it.getPartition() == InMemoryEventStore.partitionOf("a"))
                .mapToLong(PartitionPosition::getSequence)
                .findFirst()
                .orElse(-1);
    }

    @Test
    void sessionReadsIncludeEverythingThatTheClientHasWrittenOrRead() {
        store.append("a", "T", 3);
        try (RidgelineClient client = RidgelineClient.connect(server.address())) {
            assertThat(client.read(Source.stream("a")).atLeast(Position.START).stream()).hasSize(3);
            assertThat(requiredPositions(server)).isEqualTo(-1);
            assertThat(client.read(Source.stream("a")).atLeast(Position.START).stream()).hasSize(3);
            assertThat(requiredPositions(server)).as("read before").isEqualTo(2);
            client.append("a").event("T", "1").send();
            assertThat(client.read(Source.stream("a")).atLeast(Position.START).stream()).hasSize(4);
            assertThat(requiredPositions(server)).as("written").isEqualTo(3);
            assertThat(client.read(Source.stream("a")).local().stream()).hasSize(4);
            assertThat(requiredPositions(server)).as("on request").isEqualTo(-1);
        }
    }

    /// A client remembers the positions that it has seen, but plain reads must not fail because of
    /// them.
    @Test
    void readsContinueAfterTheClusterWasRestoredFromABackup() {
        other.clusterId(OURS);
        String both = server.address() + "," + other.address();
        try (RidgelineClient client = RidgelineClient.connect(both)) {
            client.append("a").event("T", "1").send();
            client.append("a").event("T", "2").send();
            server.stop();
            assertThat(client.read(Source.stream("a")).stream()).isEmpty();
            InvalidRequestException refused =
                    catchThrowableOfType(
                            InvalidRequestException.class,
                            () ->
                                    client.read(Source.stream("a"))
                                            .atLeast(
                                                    Position.parse(
                                                            "%d:0:1"
                                                                    .formatted(
                                                                            InMemoryEventStore
                                                                                    .partitionOf(
                                                                                            "a"))))
                                            .iterator()
                                            .hasNext());
            assertThat(refused.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH);
        }
    }

    @Test
    void configuredAndAdvertisedAddressesMayBeIpv6() throws Exception {
        try (FakeServer six = new FakeServer(store, "n2", Inet6Address.getAllByName("::1")[0])) {
            six.clusterId(OURS);
            try (RidgelineClient client = RidgelineClient.connect(six.address())) {
                client.append("a").event("T", "1").send();
            }
            assertThat(six.messages()).hasSize(1);
            server.refuse(request -> Optional.of(notCoordinator(six.address())));
            try (RidgelineClient client = RidgelineClient.connect(server.address())) {
                client.append("a").event("T", "2").send();
            }
            assertThat(six.messages()).hasSize(2);
        }
    }

    @Test
    void invalidAddressesAreRefusedWithTheExpectedFormat() {
        for (String wrong : List.of("::1:8080", "host", "host:0", "a b:80", "host:80,")) {
            assertThatThrownBy(() -> RidgelineClient.connect(wrong))
                    .as(wrong)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("[IPv6]:PORT");
        }
    }
}
