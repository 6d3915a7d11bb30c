package io.ridgeline.server.dev;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.server.setup.DevCertificate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Prints the output of `ridgeline dev`. Thread-safe.
///
/// @param folder the folder of the cluster, as the user wrote it
record DevOutput(boolean json, Path folder) {
    private static final String ROW = "  %-6s %-8s %-16s %-16s %-16s %s%n";

    /// Reports that the process of a node was started.
    synchronized void started(DevNode node, long pid) {
        if (json) {
            System.out.println(
                    new JsonFields()
                            .put("node", node.name())
                            .put("pid", pid)
                            .put("port", node.port())
                            .put("managementPort", node.managementPort())
                            .put("clusterPort", node.clusterPort())
                            .put("data", node.data().toString())
                            .put("log", node.log().toString()));
        }
    }

    /// Reports that all nodes are ready.
    synchronized void ready(List<Supervisor.NodeProcess> nodes) {
        Optional<Path> authority = DevCertificate.authority(folder);
        if (json) {
            JsonFields ready = new JsonFields().put("ready", true);
            authority.ifPresent(file -> ready.put("ca", file.toString()));
            System.out.println(ready);
            return;
        }
        System.out.printf("A cluster of %d nodes is ready.%n%n", nodes.size());
        System.out.printf(ROW, "NODE", "PID", "CLIENTS", "HTTP", "CLUSTER", "LOG");
        for (Supervisor.NodeProcess each : nodes) {
            DevNode node = each.node();
            System.out.printf(
                    ROW,
                    node.name(),
                    each.process().pid(),
                    "localhost:" + node.port(),
                    "localhost:" + node.managementPort(),
                    "localhost:" + node.clusterPort(),
                    node.log());
        }
        DevNode first = nodes.getFirst().node();
        if (first.hasConsole()) {
            System.out.printf(
                    "%nConsole: %s://localhost:%d/console/%n",
                    first.userSettings().containsKey("ridgeline.tls.certificate")
                            ? "https"
                            : "http",
                    first.managementPort());
        }
        List<String> servers =
                nodes.stream().map(each -> "localhost:" + each.node().port()).toList();
        System.out.printf(
                "%nFor commands in another terminal:%n  export RIDGELINE_SERVER=%s%n",
                String.join(",", servers));
        authority.ifPresent(file -> System.out.printf("  export RIDGELINE_CA=%s%n", file));
        System.out.printf("%nCtrl-C stops all of them.%n");
    }

    /// Reports that the process of a node has ended unexpectedly.
    synchronized void died(DevNode node, long pid, int exit) {
        if (json) {
            System.out.println(
                    new JsonFields()
                            .put("node", node.name())
                            .put("pid", pid)
                            .put("died", true)
                            .put("exit", exit));
            return;
        }
        System.out.printf(
                "%s (pid %d) died with exit code %d (log: %s). Restart it with:%n"
                        + "  ridgeline dev restart %s --data %s%n",
                node.name(), pid, exit, node.log(), node.name(), folder);
    }

    /// Reports that a node was restarted and is ready.
    synchronized void restarted(DevNode node, long pid) {
        if (json) {
            started(node, pid);
        } else {
            System.out.printf("%s is ready again (pid %d).%n", node.name(), pid);
        }
    }
}
