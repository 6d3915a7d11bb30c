package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Uses two servers with the same store. The client asks the first one first.
class AdminTest {
    private static final Set<Integer> ALL = Set.of(0, 1, 2, 3);

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer first = new FakeServer(store, "n1");
    private final FakeServer second = new FakeServer(store, "n2");
    private final RidgelineClient client = client(Duration.ofSeconds(10));

    private RidgelineClient client(Duration timeout) {
        return RidgelineClient.builder()
                .servers(first.address() + "," + second.address())
                .timeout(timeout)
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    private static Optional<Error> error(
            io.ridgeline.api.v1.ErrorCode code, Map<String, String> metadata) {
        return Optional.of(InMemoryEventStore.error(code, "because", metadata).getError());
    }

    private static Optional<Error> coordinator(FakeServer server) {
        return error(
                io.ridgeline.api.v1.ErrorCode.NOT_COORDINATOR,
                Map.of("coordinator_address", server.address()));
    }

    @Test
    void theStatusDescribesTheNode() {
        client.append("b").event("T", "100").event("T", "101").event("T", "102").send();

        NodeStatus status = Admin.of(client).status();

        assertThat(status.node()).isEqualTo("n1");
        assertThat(status.partitions()).hasSize(InMemoryEventStore.PARTITIONS);
        assertThat(status.partitions().get(InMemoryEventStore.partitionOf("b")).watermark())
                .isEqualTo(2);
        assertThat(status.members().get(0).clientAddress()).isEqualTo(first.address());
        assertThat(status.members().get(0).protocol()).contains(new NodeStatus.Protocol(1, 2, 2));
    }

    @Test
    void aCommandGoesToTheCoordinator() {
        first.refuseCommands(partition -> coordinator(second));
        Admin.of(client).transfer(3, "n2");
        Admin.of(client).takeOver(3, "n2");
        TransferPartitionRequest request =
                TransferPartitionRequest.newBuilder().setPartition(3).setNode("n2").build();
        assertThat(second.commands())
                .containsExactly(request, request.toBuilder().setForce(true).build());
        assertThat(first.commands()).hasSameSizeAs(second.commands());
    }

    @Test
    void aCommandWaitsWhileNodesNameEachOtherDuringATakeover() {
        AtomicInteger refusals = new AtomicInteger(6);
        first.refuseCommands(partition -> coordinator(second));
        second.refuseCommands(partition ->
                refusals.getAndDecrement() > 0 ? coordinator(first) : Optional.empty());
        long started = System.nanoTime();
        Admin.of(client).transfer(3, "n2");
        assertThat(Duration.ofNanos(System.nanoTime() - started))
                .isGreaterThan(Duration.ofMillis(50));
    }

    @Test
    void aRefusalIsReportedAtOnce() {
        first.refuseCommands(
                partition -> error(io.ridgeline.api.v1.ErrorCode.COMMAND_REFUSED, Map.of()));
        RefusedException refused =
                catchThrowableOfType(
                        RefusedException.class, () -> Admin.of(client).transfer(3, "n2"));
        assertThat(refused.code()).isEqualTo(ErrorCode.COMMAND_REFUSED);
        assertThat(refused.outcome()).isEqualTo(Outcome.NOTHING_HAPPENED);
        assertThat(first.commands()).hasSize(1);
        assertThat(second.commands()).isEmpty();
    }

    @Test
    void anAttemptWithoutADefiniteAnswerMakesTheOutcomeUnknown() {
        AtomicInteger attempts = new AtomicInteger();
        first.refuseCommands(partition ->
                error(
                        attempts.getAndIncrement() == 0
                                ? io.ridgeline.api.v1.ErrorCode.INDETERMINATE
                                : io.ridgeline.api.v1.ErrorCode.NOT_READY,
                        Map.of()));
        second.refuseCommands(
                partition -> error(io.ridgeline.api.v1.ErrorCode.NOT_READY, Map.of()));
        try (RidgelineClient hasty = client(Duration.ofSeconds(3))) {
            IndeterminateException unknown =
                    catchThrowableOfType(
                            IndeterminateException.class, () -> Admin.of(hasty).transfer(3, "n2"));
            assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
    }

    @Test
    void noAttemptOfADryRunCanHaveTakenEffect() {
        AtomicInteger attempts = new AtomicInteger();
        for (FakeServer server : List.of(first, second)) {
            server.refuseCommands(partition ->
                    error(
                            attempts.getAndIncrement() == 0
                                    ? io.ridgeline.api.v1.ErrorCode.INDETERMINATE
                                    : io.ridgeline.api.v1.ErrorCode.COMMAND_REFUSED,
                            Map.of()));
        }

        RidgelineException refusal =
                catchThrowableOfType(
                        RidgelineException.class,
                        () -> Admin.of(client).planLayout(LayoutChange.add("n4")));

        assertThat(refusal.code()).isEqualTo(ErrorCode.COMMAND_REFUSED);
        assertThat(refusal.outcome()).isEqualTo(Outcome.NOTHING_HAPPENED);
    }

    @Test
    void aCommandThatReachesNoServerHasNoEffect() {
        first.stop();
        second.stop();
        try (RidgelineClient hasty = client(Duration.ofMillis(500))) {
            RefusedException refused =
                    catchThrowableOfType(
                            RefusedException.class, () -> Admin.of(hasty).transfer(3, "n2"));
            assertThat(refused.outcome()).isEqualTo(Outcome.NOTHING_HAPPENED);
        }
    }

    @Test
    void aCommandThatTimesOutWhileItConnectsHasNoEffect() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                RidgelineClient hasty =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + silent.getLocalPort())
                                .timeout(Duration.ofMillis(500))
                                .build()) {
            RefusedException refused =
                    catchThrowableOfType(
                            RefusedException.class, () -> Admin.of(hasty).transfer(3, "n2"));
            assertThat(refused.code()).isEqualTo(ErrorCode.TIMEOUT);
            assertThat(refused.outcome()).isEqualTo(Outcome.NOTHING_HAPPENED);
        }
    }

    @Test
    void aCommandThatTimesOutAtItsServerMayHaveTakenEffect() {
        CompletableFuture<Optional<Error>> answer = new CompletableFuture<>();
        first.refuseCommands(partition -> answer.join());
        second.refuseCommands(partition -> answer.join());
        try (RidgelineClient hasty = client(Duration.ofSeconds(3))) {
            IndeterminateException unknown =
                    catchThrowableOfType(
                            IndeterminateException.class, () -> Admin.of(hasty).transfer(3, "n2"));
            assertThat(unknown.code()).isEqualTo(ErrorCode.TIMEOUT);
        } finally {
            answer.complete(Optional.empty());
        }
    }

    @Test
    void anEventThatWasReadCanBeSkipped() {
        client.append("a").event("T", "1").event("T", "2").send();
        RecordedEvent event;
        try (EventIterator events = client.read(Source.stream("a")).backward().iterator()) {
            event = events.next();
        }
        assertThat(event.isSkipped()).isFalse();
        Admin.of(client).skip(event, "no such customer");
        assertThat(first.commands())
                .containsExactly(
                        SkipEventRequest.newBuilder()
                                .setPartition(event.partition())
                                .setSequence(1)
                                .setReason("no such customer")
                                .build());
    }

    @Test
    void aPlaceholderIsRecognizedByItsType() {
        client.append("a").event("$skipped", "").event("_skipped", "").send();
        try (EventIterator events = client.read(Source.stream("a")).iterator()) {
            assertThat(events.next().isSkipped()).isTrue();
            assertThat(events.next().isSkipped()).isFalse();
        }
    }

    @Test
    void anUpgradeIsFinishedInAllPartitionsThatAllowIt() {
        FakeServer.cluster(List.of(first, second), List.of(ALL, ALL));
        first.refuseCommands(partition ->
                partition == 2
                        ? error(io.ridgeline.api.v1.ErrorCode.COMMAND_REFUSED, Map.of())
                        : Optional.empty());
        UpgradeStatus before = Admin.of(client).upgradeStatus();
        assertThat(before.newestVersion()).isEqualTo(2);
        assertThat(before.isFinished()).isFalse();
        assertThat(before.logVersions()).isEqualTo(Map.of(0, 1, 1, 1, 2, 1, 3, 1));

        assertThat(Admin.of(client).finishUpgrade()).containsOnlyKeys(2);
        assertThat(Admin.of(client).upgradeStatus().logVersions())
                .isEqualTo(Map.of(0, 2, 1, 2, 2, 1, 3, 2));

        first.refuseCommands(partition -> Optional.empty());
        assertThat(Admin.of(client).finishUpgrade()).isEmpty();
        assertThat(Admin.of(client).upgradeStatus().isFinished()).isTrue();
    }
}
