package io.ridgeline.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.chaos.Nemesis;
import io.ridgeline.it.chaos.NetworkProxy;
import io.ridgeline.it.chaos.NodeDatabase;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/// Three nodes with TLS, logins and enforced schemas, which begin on the previous release. One
/// stores in PostgreSQL, and two in files with small segments that are soon packed.
final class SoakCluster implements AutoCloseable {
    static final String PARTITIONS = "8";

    /// After the upgrade, this node is never restarted, so that a leak adds up in it.
    private static final int SURVIVOR = 2;

    private final NetworkProxy network = new NetworkProxy();
    private final NodeDatabase database;
    private final LocalCluster cluster;
    private final Endpoints endpoints;
    private List<Path> logsOfThePreviousRelease = List.of();

    SoakCluster(Path folder, Path previous) {
        Path users = folder.resolve("users.properties");
        String token = Cli.addUser(folder, users, Endpoints.USER, "--role", "admin");
        // Only the certificates of this setup are used.
        String hosts = "n1=localhost:8080,n2=localhost:8090,n3=localhost:8100";
        assertSuccess(
                Command.ridgeline(folder, "cluster", "init", "--nodes", hosts, Endpoints.SETUP)
                        .run());
        database = new NodeDatabase(folder.resolve("postgres"));
        cluster =
                LocalCluster.of(
                        folder,
                        3,
                        network::link,
                        launcher ->
                                launcher.release(previous)
                                        .loggingIn(token)
                                        .with("ridgeline.auth.users", users.toString())
                                        .with("ridgeline.partitions", PARTITIONS)
                                        .with("ridgeline.schema.validation", "enforce")
                                        .with("ridgeline.retention.interval", "10s")
                                        .with("ridgeline.storage.file.segment-size", "4M"));
        database.configure(cluster.launcher(NodeDatabase.NODE));
        List<Integer> httpPorts = Stream.generate(FreePorts::tcp).limit(3).toList();
        endpoints = new Endpoints(folder, cluster.addresses(), httpPorts, token);
        for (int number : cluster.numbers()) {
            String certificate =
                    folder.resolve(Endpoints.SETUP, "n" + number, "conf/tls.pem").toString();
            cluster.launcher(number)
                    .managementPort(httpPorts.get(number - 1))
                    .trusting(endpoints.authority())
                    .with("ridgeline.tls.certificate", certificate)
                    .with("ridgeline.tls.key", certificate)
                    .with("ridgeline.tls.reload", "5s");
        }
    }

    Endpoints start() throws IOException {
        cluster.start();
        logsOfThePreviousRelease = logs();
        return endpoints;
    }

    Node survivor() {
        return cluster.node(SURVIVOR);
    }

    /// Shifted clocks are left out: they stay shifted, and would pause retention.
    Nemesis nemesis(Random random) {
        return new Nemesis(cluster, network, Map.of(), database, random)
                .sparing(SURVIVOR)
                .without(Nemesis.Fault.SHIFT_A_CLOCK);
    }

    /// Upgrades one node after the other, and finishes the upgrade.
    void upgrade() throws Exception {
        // The oldest node gets the partitions back after each fault, so the survivor begins.
        for (int number : List.of(SURVIVOR, 3, 1)) {
            assertSuccess(cluster.terminate(number));
            cluster.launcher(number)
                    .release(null)
                    .noticingSlowness()
                    .touchingHeap()
                    .with("ridgeline.storage.file.pack-after", "2m");
            cluster.restart(number);
            awaitReplicas();
        }
        assertSuccess(endpoints.command("upgrade", "finish", "--yes").run(Activities.PATIENCE));
    }

    /// Waits until every replica votes, and none is damaged or behind.
    void awaitReplicas() throws Exception {
        try (RidgelineClient client = endpoints.connect()) {
            Activities.await(
                    "intact replicas",
                    () ->
                            Admin.of(client).health().findings().stream()
                                    .allMatch(finding -> finding.code().equals("HOST_SICK")));
        }
    }

    /// Requires that all replicas are equal, and that a replay has exactly the ledger.
    void requireLedger(Ledger ledger, Received replay) {
        try (RidgelineClient client = endpoints.connect()) {
            Admin.of(client)
                    .verifyAll(
                            true,
                            report -> assertThat(report.isIntact()).as("%s", report).isTrue());
            replay.replay(client);
            replay.requireAll(ledger);
        }
    }

    /// Stops the nodes, and requires intact storages without erased content.
    void stopAndVerify() {
        cluster.numbers().forEach(number -> assertSuccess(cluster.terminate(number)));
        for (int number : cluster.numbers()) {
            assertSuccess(cluster.launcher(number).verifyStorage());
            assertThat(ByteSearch.inFiles(cluster.disk(number), Deletions.SECRET)).isEmpty();
        }
        assertThat(database.tablesWith(Deletions.SECRET)).isEmpty();
    }

    /// Requires that no node of this release has logged an internal error. Clients may hide one by
    /// repeating their call.
    void requireNoInternalError() throws IOException {
        for (Path log : logs()) {
            if (!logsOfThePreviousRelease.contains(log)) {
                assertThat(Files.readAllLines(log))
                        .filteredOn(line -> line.contains("internal error"))
                        .as("%s", log)
                        .isEmpty();
            }
        }
    }

    private List<Path> logs() throws IOException {
        List<Path> logs = new ArrayList<>();
        for (int number : cluster.numbers()) {
            try (Stream<Path> files = Files.list(cluster.disk(number).resolveSibling("output"))) {
                files.filter(file -> file.toString().endsWith(".err")).forEach(logs::add);
            }
        }
        return logs;
    }

    static void assertSuccess(Outcome outcome) {
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    @Override
    public void close() {
        cluster.close();
        database.close();
        network.close();
    }
}
