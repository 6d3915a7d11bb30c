package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// A local cluster whose nodes are in zones, between which the links can be cut.
final class Regions implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path folder;
    private final List<String> zones;
    private final NetworkProxy network = new NetworkProxy();
    final LocalCluster cluster;

    /// Starts the nodes.
    ///
    /// @param zones the zone of each node
    Regions(Path folder, int replicas, List<String> zones, UnaryOperator<Node.Launcher> more) {
        this.folder = folder;
        this.zones = zones;
        cluster =
                LocalCluster.inZones(
                        folder,
                        zones,
                        network::link,
                        launcher ->
                                more.apply(
                                        launcher.with("ridgeline.partitions", "4")
                                                .with(
                                                        "ridgeline.replicas",
                                                        Integer.toString(replicas))));
        cluster.start();
    }

    List<Integer> nodesIn(String zone) {
        return cluster.numbers().stream().filter(node -> zones.get(node - 1).equals(zone)).toList();
    }

    List<String> addresses() {
        return List.of(cluster.addresses().split(",", -1));
    }

    /// Cuts the links between a zone and the others. Clients still reach all nodes.
    void cutOff(String zone) {
        for (int inside : nodesIn(zone)) {
            for (int outside : cluster.numbers()) {
                if (!nodesIn(zone).contains(outside)) {
                    network.cut(inside, outside);
                    network.cut(outside, inside);
                }
            }
        }
    }

    void heal() {
        network.heal();
    }

    /// Runs a command at the first node of a zone, and prints it with its output.
    Outcome run(String zone, String line) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ", -1)));
        // Nodes that start at once may keep a small machine busy for longer than the default.
        arguments.add("--timeout=30s");
        Outcome outcome =
                Cli.inThisJvm(folder, cluster.node(nodesIn(zone).getFirst()).port())
                        .run(arguments.toArray(String[]::new));
        System.out.print("$ ridgeline " + line + "\n" + outcome.out() + outcome.err());
        return outcome;
    }

    /// Runs a command that must succeed.
    ///
    /// @return its output
    String succeed(String zone, String line) {
        Outcome outcome = run(zone, line);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }

    /// Waits until the nodes of a zone coordinate all partitions.
    void awaitCoordinatorsIn(String zone, RidgelineClient client) {
        List<String> names = nodesIn(zone).stream().map(node -> "n" + node).toList();
        cluster.eventually(
                PATIENCE,
                () ->
                        assertThat(Admin.of(client).layout().partitions())
                                .extracting(LayoutStatus.Partition::coordinator)
                                .isSubsetOf(names));
    }

    @Override
    public void close() {
        cluster.close();
        network.close();
    }
}
