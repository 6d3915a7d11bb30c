package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// `AppendInOrder` and `import`, on three nodes with three partitions. Each test begins with n1 as
/// their coordinator.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class OrderedImportIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SYNCS = "ridgeline_sync_seconds_count";
    private static final String DISORDER = "IMPORT_REORDERED";

    private final Path folder = TestEnvironment.folder(OrderedImportIT.class, "cluster");
    private final Random random = TestEnvironment.random(OrderedImportIT.class);
    private final LocalCluster cluster =
            LocalCluster.of(
                            folder,
                            3,
                            node -> node.withoutHandBack().with("ridgeline.partitions", "3"))
                    .start();
    private final RidgelineClient client =
            RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    private String prefix = "";

    @BeforeEach
    void coordinateOnTheFirstNode() {
        prefix = UUID.randomUUID() + "-";
        List.of(0, 1, 2).forEach(partition -> transfer(partition, 1));
    }

    @AfterAll
    void stop() {
        client.close();
        cluster.close();
    }

    private void transfer(int partition, int node) {
        cluster.eventually(
                PATIENCE,
                () -> {
                    Admin.of(client).transfer(partition, "n" + node);
                    cluster.numbers()
                            .forEach(each ->
                                    assertThat(cluster.coordinators(each))
                                            .containsEntry(partition, node));
                });
    }

    /// {@return an append to a new stream in a partition}
    private Append appendIn(int partition) {
        return Stream.generate(() -> prefix + random.nextLong())
                .filter(key -> client.end(Source.key(key)).partitions().containsKey(partition))
                .map(stream -> client.append(stream).event("Happened", "{}"))
                .findFirst()
                .orElseThrow();
    }

    private List<RecordedEvent> stored() {
        return client.read(Source.all()).streamPrefix(prefix).ordered().stream().toList();
    }

    private List<UUID> storedIds() {
        return stored().stream().map(RecordedEvent::id).toList();
    }

    private static List<UUID> ids(List<Append> appends) {
        return appends.stream().flatMap(each -> each.eventIds().stream()).toList();
    }

    /// Sends appends until all have a result.
    private void appendAll(List<Append> appends) {
        for (int done = 0; done < appends.size(); ) {
            done += client.appendInOrder(appends.subList(done, appends.size())).size();
        }
    }

    @Test
    void oneCallOrdersTheAppendsOfACoordinatorAndPassesRepeats() {
        List<Append> appends = IntStream.range(0, 30).mapToObj(i -> appendIn(2 - i % 3)).toList();
        appendAll(appends.subList(0, 10));

        // The client may still know an earlier coordinator.
        List<AppendResult> results =
                Awaitility.await()
                        .atMost(PATIENCE)
                        .pollDelay(Duration.ZERO)
                        .until(
                                () -> client.appendInOrder(appends),
                                all -> all.size() == appends.size());

        assertThat(results.subList(0, 10)).allMatch(AppendResult::isDuplicate);
        assertThat(results).map(AppendResult::lastOrdinal).isSorted();
        assertThat(storedIds()).isEqualTo(ids(appends));
    }

    @Test
    void nothingOvertakesAnAppendOfAnotherCoordinator() {
        transfer(1, 2);
        List<Append> appends = IntStream.range(0, 30).mapToObj(i -> appendIn(i % 3)).toList();

        appendAll(appends);

        assertThat(storedIds()).isEqualTo(ids(appends));
    }

    @Test
    void aClientFindsANewCoordinatorAfterOneForwardedAppend() {
        List<Append> appends = IntStream.range(0, 10).mapToObj(_ -> appendIn(0)).toList();
        appendAll(List.of(appendIn(0)));
        try (RidgelineClient operator = RidgelineClient.connect(cluster.addresses())) {
            cluster.eventually(
                    PATIENCE,
                    () -> {
                        Admin.of(operator).transfer(0, "n2");
                        cluster.numbers()
                                .forEach(each ->
                                        assertThat(cluster.coordinators(each)).containsEntry(0, 2));
                    });
        }

        appendAll(appends.subList(0, 1));

        assertThat(client.appendInOrder(appends.subList(1, 10))).hasSize(9);
    }

    @Test
    void nothingFollowsAnAppendThatFails() {
        Append first = appendIn(0);
        Append conflict = appendIn(1).expect(Expect.version(5));
        Append invalid = client.append("$groups").event("Happened", "{}");

        for (Append failing : List.of(conflict, invalid)) {
            assertThat(client.appendInOrder(List.of(first, failing, appendIn(2)))).hasSize(1);
        }

        assertThatThrownBy(() -> client.appendInOrder(List.of(conflict, appendIn(2))))
                .isInstanceOf(VersionConflictException.class);
        assertThatThrownBy(() -> client.appendInOrder(List.of(invalid, appendIn(2))))
                .isInstanceOf(RidgelineException.class)
                .hasMessageContaining("$groups");
        assertThat(storedIds()).isEqualTo(first.eventIds());
    }

    private List<UUID> fill(FakeKurrentDb source, int events) {
        List<UUID> ids = new ArrayList<>();
        for (int i = 0; i < events; i++) {
            ids.add(source.append(prefix + random.nextInt(20), "Happened", "" + i));
        }
        return ids;
    }

    /// Changes the content of an event. An import may read it from any node.
    private void skipOnAllNodes(RecordedEvent event) {
        Admin.of(client).skip(event, "changes its content");
        cluster.eventually(
                PATIENCE,
                () -> {
                    assertThat(cluster.status(1).getPartitionsList())
                            .flatMap(PartitionStatus::getProgressList)
                            .allMatch(each -> each.getMissingEntries() == 0);
                    assertThat(cluster.numbers())
                            .flatMap(node -> cluster.status(node).getPartitionsList())
                            .allMatch(each -> each.getUnconfirmedEntries() == 0);
                });
    }

    private Outcome importFrom(FakeKurrentDb source) {
        return Cli.inThisJvm(folder, cluster.node(3).port())
                .run("import", "--from", "kurrentdb", "--timeout", "1m", source.url());
    }

    @Test
    void anImportKeepsTheOrderBetweenStreamsAndRunsAndNoticesAChangedEvent() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            List<UUID> ids = fill(source, 1_200);
            double syncs = cluster.node(1).metric(SYNCS);
            assertThat(importFrom(source).out()).contains("1,200 new events");
            assertThat(cluster.node(1).metric(SYNCS) - syncs).isBetween(1.0, 300.0);
            ids.addAll(fill(source, 300));

            Outcome second = importFrom(source);

            assertThat(second.out())
                    .contains("300 new events, 1,200 already existed", "1,500 of 1,500");
            assertThat(second.err()).doesNotContain("warning");
            assertThat(storedIds()).isEqualTo(ids);

            skipOnAllNodes(stored().get(700));
            assertThat(importFrom(source).err()).contains("event 701", "missing or different");
        }
    }

    /// The events exceed the memory for reading ahead, and fill two parts.
    @Test
    void anImportChecksEachPartWhileItStoresTheNext() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            String data = '"' + "x".repeat(60_000) + '"';
            List<UUID> ids =
                    IntStream.range(0, 400)
                            .mapToObj(i -> source.append(prefix + i / 10, "Happened", data))
                            .toList();

            assertThat(importFrom(source).out()).contains("400 new events", "400 of 400");
            List<RecordedEvent> events = stored();
            assertThat(events).map(RecordedEvent::id).isEqualTo(ids);

            skipOnAllNodes(events.get(4));
            assertThat(importFrom(source).err()).contains("event 5:", "missing or different");
        }
    }

    @Test
    void anImportWarnsOfAnEventThatAnEarlierImportHasOvertaken() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb();
                FakeKurrentDb later = new FakeKurrentDb()) {
            source.append(prefix + "lost", "Happened", "1");
            later.append(
                    prefix + "kept",
                    "Happened",
                    "2",
                    source.append(prefix + "kept", "Happened", "2"));
            assertThat(importFrom(later).exit()).isZero();

            assertThat(importFrom(source).err()).contains("warning", "event 1 ");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aKilledCoordinatorCostsNoEventAndNoStreamItsOrder() throws IOException {
        try (FakeKurrentDb source = new FakeKurrentDb()) {
            List<UUID> ids = fill(source, 6_000);
            CompletableFuture<Outcome> running =
                    CompletableFuture.supplyAsync(
                            () -> importFrom(source), Thread::startVirtualThread);
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> client.range(prefix + 0, "").count() > 0);

            cluster.kill(1);

            assertThat(running).isNotDone();
            Outcome outcome = running.join();
            if (outcome.exit() == 0) {
                assertThat(outcome.out())
                        .contains("6,000 new events")
                        .doesNotContain("already existed");
            } else {
                assertThat(outcome.err()).contains(DISORDER);
            }
            List<RecordedEvent> events = stored();
            assertThat(events).hasSameSizeAs(ids);
            for (int stream = 0; stream < 20; stream++) {
                String name = prefix + stream;
                assertThat(events.stream().filter(each -> each.stream().equals(name)))
                        .map(each -> Integer.parseInt(each.dataText()))
                        .isSorted();
            }
            assertThat(outcome.err().contains(DISORDER)).isEqualTo(!storedIds().equals(ids));
        }
    }
}
