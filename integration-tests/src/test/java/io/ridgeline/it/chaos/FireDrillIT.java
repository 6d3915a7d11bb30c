package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.admin.QuorumRecovery;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.load.ClusterLoad.Acknowledged;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.process.TmpfsDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fire drill: five nodes under load suffer one fault after the other, and only the remedies
/// that `docs/operating/repair.md` lists repair them. No acknowledged event is lost, except those
/// that `recover` has announced. `integration-tests/fire-drill` runs it, and prints the commands
/// with their output.
@Tag("long")
@Processes
class FireDrillIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SYSTEM = Integer.toUnsignedString(LayoutStatus.SYSTEM_PARTITION);
    private static final int SMALL_DISK = 3;

    private final Path folder = TestEnvironment.folder(FireDrillIT.class, "cluster");
    private final LocalCluster cluster =
            LocalCluster.withMembersFile(folder, 6, FireDrillIT::configure);
    private final RidgelineClient client =
            RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();

    /// The acknowledged events whose loss a recovery has announced.
    private final Set<UUID> announced = new HashSet<>();

    private static Node.Launcher configure(Node.Launcher launcher) {
        return launcher.with("ridgeline.partitions", "6")
                .with("ridgeline.storage.file.segment-size", "2M");
    }

    @Test
    void documentedCommandsRepairEveryFault() {
        Optional<TmpfsDisk> disk = TmpfsDisk.mount(cluster.disk(SMALL_DISK), 256);
        try (cluster;
                client) {
            cluster.list(1, 2, 3, 4, 5);
            cluster.join(1, 2, 3, 4, 5);
            cluster.numbers()
                    .forEach(each -> cluster.launcher(each).with("ridgeline.found", "false"));
            try (ClusterLoad load =
                    ClusterLoad.startTolerant(cluster.addresses(), 2, Duration.ofSeconds(1))) {
                drill("no fault yet", load, () -> {});
                drill("a node is wiped", load, this::wipeNode);
                drill("a segment is corrupt", load, this::corruptSegment);
                disk.ifPresent(small -> drill("a disk is full", load, () -> fillDisk(small)));
                drill("a host is replaced", load, this::replaceHost);
                drill("a partition loses its quorum", load, () -> loseQuorum(load));
                drill("the system partition loses its quorum", load, () -> loseSystemQuorum(load));
                load.finish();
                ridgeline("partition", "verify", "--all");
                check(load);
                int stopped = nodesOf(LayoutStatus.SYSTEM_PARTITION).getFirst();
                cluster.terminate(stopped);
                assertThat(
                                ridgeline(
                                                "storage",
                                                "verify",
                                                "--data",
                                                cluster.disk(stopped).resolve("data").toString())
                                        .out())
                        .contains("partition " + SYSTEM + " is in history");
            }
        } finally {
            disk.ifPresent(TmpfsDisk::close);
        }
    }

    private void drill(String title, ClusterLoad load, Runnable faultAndRemedy) {
        System.out.println("\n== " + title);
        cluster.logOnFailure(() -> {
            faultAndRemedy.run();
            Findings.awaitHealthy(client);
            load.awaitMore(TestEnvironment.setting("it.drill.writes", 200));
        });
    }

    private void wipeNode() {
        cluster.kill(1);
        Findings.await(client, "SILENT", "n1");
        cluster.wipe(1);
        cluster.restart(1);
    }

    private void corruptSegment() {
        String mark = "the event that is damaged";
        int partition =
                client.append("corrupt").event("Marked", '"' + mark + '"').send().partition();
        // Closes the segment.
        IntStream.range(0, 5).forEach(_ -> appendLarge("corrupt"));
        int node = nodesOf(partition).getLast();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> SegmentFiles.damage(cluster.node(node).data(), mark) > 0);

        assertThat(ridgeline("partition", "verify", Integer.toString(partition)).out())
                .contains("repaired");
    }

    private void appendLarge(String stream) {
        client.append(stream).event("Filled", "1".repeat(500_000)).send();
    }

    private void fillDisk(TmpfsDisk disk) {
        disk.fill();
        Findings.awaitSick(cluster.node(SMALL_DISK), "its disk is full");
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> !cluster.coordinators(SMALL_DISK).containsValue(SMALL_DISK));
        // Uses up the space that the node has allocated in advance.
        IntStream.range(0, 40).forEach(i -> appendLarge("large-" + i));
        Findings.await(client, "STALLED", "n" + SMALL_DISK);
        ridgeline("status");

        disk.free();
    }

    private void replaceHost() {
        cluster.kill(5);
        cluster.list(1, 2, 3, 4, 6);
        cluster.join(6);

        ridgeline("node", "replace", "n5", "--by", "n6", "--wait");
    }

    /// The survivor misses an event. One of the others comes back later with its disk, and one
    /// without.
    private void loseQuorum(ClusterLoad load) {
        AppendResult kept = client.append("fork").event("Kept", "1").send();
        List<Integer> nodes = nodesOf(kept.partition());
        int survivor = nodes.get(0);
        int returning = nodes.get(1);
        int destroyed = nodes.get(2);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        cluster.status(survivor).getPartitionsList().stream()
                                .anyMatch(each ->
                                        each.getPartition() == kept.partition()
                                                && each.getWatermark() >= kept.lastSequence()));
        cluster.terminate(survivor);
        AppendResult lost = client.append("fork").event("Lost", "2").send();
        cluster.kill(returning);
        cluster.kill(destroyed);
        cluster.wipe(destroyed);
        cluster.launch(survivor);

        recover(load, Set.of(returning, destroyed));

        cluster.awaitReady(survivor);
        assertThat(client.append("fork").event("Later", "3").send().lastVersion()).isEqualTo(1);
        assertThat(typesAfter(kept.position())).containsExactly("Later");
        assertThatThrownBy(() -> typesAfter(lost.position()))
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH))
                .hasMessageContaining("after the fork");

        cluster.launch(returning);
        cluster.launch(destroyed);
        rejoin(returning, "lost.jsonl");
        // The only coordinator that the partition has fails while the others copy its log.
        cluster.kill(survivor);
        cluster.launch(survivor);
        nodes.forEach(cluster::awaitReady);
        Findings.awaitHealthy(client);
        ridgeline("import", "lost.jsonl");
        assertThat(typesAfter(kept.position())).containsExactly("Later", "Lost");
    }

    private List<String> typesAfter(Position position) {
        try (Stream<RecordedEvent> events =
                client.read(Source.stream("fork")).after(position).linearizable().stream()) {
            return events.map(RecordedEvent::type).toList();
        }
    }

    /// Three of five disks are lost, and with them the quorums of other partitions.
    private void loseSystemQuorum(ClusterLoad load) {
        List<Integer> all = nodesOf(LayoutStatus.SYSTEM_PARTITION);
        List<Integer> survivors =
                all.stream()
                        .flatMap(one ->
                                all.stream()
                                        .filter(other -> other > one)
                                        .map(other -> List.of(one, other)))
                        .filter(pair ->
                                client.lineage().partitions().stream()
                                        .noneMatch(
                                                each -> Collections.disjoint(nodesOf(each), pair)))
                        .findFirst()
                        .orElseThrow();
        Set<Integer> destroyed = new TreeSet<>(all);
        destroyed.removeAll(survivors);
        destroyed.forEach(cluster::kill);
        destroyed.forEach(cluster::wipe);

        JsonNode system = recover(load, destroyed).getLast();

        assertThat(system.get("partition").asText()).isEqualTo(SYSTEM);
        survivors.stream()
                .filter(each -> !system.get("node").asText().equals("n" + each))
                .forEach(each -> rejoin(each, "system.jsonl"));
        cluster.join(destroyed.toArray(Integer[]::new));
        ridgeline("node", "remove", "n" + survivors.getFirst(), "--wait");
        assertThat(ridgeline("status").out())
                .contains("recovered: the system partition", "fire drill");
    }

    /// Recovers all partitions that have lost their quorum with some nodes.
    ///
    /// @return the steps that the command has announced
    private List<JsonNode> recover(ClusterLoad load, Set<Integer> lostNodes) {
        List<Integer> stuck =
                Admin.of(client).layout().partitions().stream()
                        .map(LayoutStatus.Partition::partition)
                        .filter(each ->
                                2 * nodesOf(each).stream().filter(lostNodes::contains).count()
                                        > nodesOf(each).size())
                        .toList();
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> {
                    QuorumRecovery recovery = Admin.of(client).recovery();
                    assertThat(recovery.unavailablePartitions()).isEqualTo(stuck);
                    assertThat(recovery.plan(stuck, null).obstacles()).isEmpty();
                });
        assertThat(run("partition", "recover", "--all", "--accept-loss", "outdated").err())
                .contains("repeat the dry run");
        JsonNode plan = ridgeline("partition", "recover", "--all", "--dry-run", "--json").json();
        List<JsonNode> steps = plan.get("partitions").valueStream().toList();
        for (JsonNode step : steps) {
            load.events().stream()
                    .filter(each ->
                            each.partition() == step.get("partition").asLong()
                                    && each.sequence() > step.get("lastSafeSequence").asLong())
                    .forEach(each -> announced.add(each.id()));
        }
        ridgeline(
                "partition",
                "recover",
                "--all",
                "--accept-loss",
                plan.get("token").asText(),
                "--reason",
                "fire drill");
        return steps;
    }

    private void rejoin(int number, String file) {
        String node = "n" + number;
        Findings.await(client, "FENCED", node);
        // All of its replicas have heard of their recoveries.
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(Admin.of(client).health().findings())
                                .filteredOn(each -> each.node().equals(node))
                                .allMatch(each -> each.code().equals("FENCED")));
        ridgeline("partition", "rejoin", "--all", "--node", node, "--dry-run");
        ridgeline("partition", "rejoin", "--all", "--node", node, "--export", file, "--yes");
    }

    private void check(ClusterLoad load) {
        Map<UUID, Acknowledged> stored;
        try (Stream<RecordedEvent> events = client.read(Source.all()).linearizable().stream()) {
            // Fails if an event is stored twice.
            stored =
                    events.collect(
                            Collectors.toMap(
                                    RecordedEvent::id,
                                    each ->
                                            new Acknowledged(
                                                    each.id(),
                                                    each.partition(),
                                                    each.sequence(),
                                                    each.version())));
        }
        assertThat(load.events())
                .filteredOn(each ->
                        !announced.contains(each.id()) && !each.equals(stored.get(each.id())))
                .as("acknowledged events that are lost or have moved")
                .isEmpty();
        System.out.printf(
                "%n%,d events were acknowledged. The recoveries put %,d of them at risk, and %,d of those are lost.%n",
                load.acknowledged(),
                announced.size(),
                announced.stream().filter(id -> !stored.containsKey(id)).count());
    }

    private List<Integer> nodesOf(int partition) {
        return Admin.of(client).layout().partitions().stream()
                .filter(each -> each.partition() == partition)
                .flatMap(each -> each.nodes().stream())
                .map(name -> Integer.parseInt(name.substring(1)))
                .toList();
    }

    /// Runs a command that must succeed.
    private Outcome ridgeline(String... arguments) {
        Outcome outcome = run(arguments);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome;
    }

    private Outcome run(String... arguments) {
        List<String> patient = new ArrayList<>(List.of(arguments));
        if (!patient.contains("storage")) {
            // Five nodes that start at once may keep a small machine busy for longer than the
            // default.
            patient.add("--timeout=30s");
        }
        Outcome outcome =
                Command.ridgeline(folder, patient)
                        .with("RIDGELINE_SERVER", cluster.addresses())
                        .run(PATIENCE);
        System.out.print(
                "$ ridgeline "
                        + String.join(" ", arguments)
                        + "\n"
                        + outcome.out()
                        + outcome.err());
        return outcome;
    }
}
