package io.ridgeline.server;

import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Release;
import io.ridgeline.runtime.config.NodeVersion;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.quarkus.ManagementLoops;
import io.ridgeline.runtime.node.service.NodeAssembly;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.ConfigProvider;

/// Runs after the node has started: prints that it is ready, and waits until it stops.
public final class NodeApplication implements QuarkusApplication {
    private static final long READY_POLL_MILLIS = 5;

    /// Static because Quarkus creates the application.
    private static volatile boolean json;

    private final Node node;
    private final NodeAssembly assembly;
    private final ManagementLoops managementLoops;

    NodeApplication(NodeAssembly assembly, ManagementLoops managementLoops) {
        this.assembly = assembly;
        node = assembly.node();
        this.managementLoops = managementLoops;
    }

    static void setJson(boolean value) {
        json = value;
    }

    @Override
    public int run(String... args) throws Exception {
        assembly.countConnections(port("quarkus.grpc.server.port"));
        managementLoops.start(assembly.optionalTls());
        // Replicas on other nodes may need time. Meanwhile, the health check reports that the node
        // is not ready.
        while (!node.isReady() && node.isAlive() && !node.hasFailed() && !node.isAskedToStop()) {
            TimeUnit.MILLISECONDS.sleep(READY_POLL_MILLIS);
        }
        if (node.hasFailed()) {
            return 1;
        }
        if (node.isAskedToStop()) {
            // A signal stopped the start.
            return 0;
        }
        int port = node.configuration().values().port();
        int managementPort = port("quarkus.management.port");
        String name = node.configuration().values().node();
        String listened = node.configuration().values().host();
        String host = listened.indexOf(':') < 0 ? listened : "[" + listened + "]";
        Release release = NodeVersion.release();
        if (json) {
            System.out.println(
                    new JsonFields()
                            .put("ready", true)
                            .put("node", name)
                            .put("port", port)
                            .put("managementPort", managementPort)
                            .put("version", release.version())
                            .putOrNull("commit", release.commit()));
        } else {
            Path data = node.configuration().dataFolder().toAbsolutePath().normalize();
            System.out.println(
                    "Ridgeline node " + name + " is ready. Version " + release.describe() + ".");
            boolean isEncrypted = node.configuration().values().tls().certificate().isPresent();
            String management =
                    (isEncrypted ? "https://" : "http://") + host + ":" + managementPort;
            System.out.println(
                    "  clients      "
                            + host
                            + ":"
                            + port
                            + (isEncrypted ? " (gRPC with TLS)" : " (gRPC)"));
            if (node.configuration().values().http().enabled()) {
                System.out.println("  HTTP API     " + management + "/v1/events");
            }
            if (node.configuration().values().console().enabled()) {
                System.out.println("  console      " + management + "/console/");
            }
            System.out.println("  health       " + management + "/q/health");
            System.out.println("  metrics      " + management + "/q/metrics");
            System.out.println("  data         " + data);
        }
        Quarkus.waitForExit();
        return node.hasFailed() ? 1 : 0;
    }

    private static int port(String key) {
        return ConfigProvider.getConfig().getValue(key, Integer.class);
    }
}
