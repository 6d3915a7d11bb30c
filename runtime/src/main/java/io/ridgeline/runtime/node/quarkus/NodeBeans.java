package io.ridgeline.runtime.node.quarkus;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.opentelemetry.api.trace.Tracer;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.ManagementInterface;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.monitoring.RecentLogs;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.service.ClientPorts;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.node.service.NodeEnvironment;
import io.ridgeline.runtime.time.WallClock;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.BindException;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.ConfigProvider;

/// Creates the [NodeAssembly] from the beans of Quarkus, and starts and stops it with the
/// application.
@Singleton
final class NodeBeans {
    private final RecentLogs logs = new RecentLogs();

    @Produces
    @Singleton
    @SuppressWarnings("deprecation") // the registry that the Quarkus extension provides
    NodeAssembly assembly(
            Vertx vertx,
            ClientTls tls,
            Tracer tracer,
            MeterRegistry registry,
            PrometheusMeterRegistry prometheus) {
        return new NodeAssembly(
                NodeConfiguration.of(
                        ConfigProvider.getConfig().unwrap(SmallRyeConfig.class), System.getenv()),
                new NodeEnvironment(
                        WallClock.SYSTEM,
                        MemoryBudget.ofThisProcess(),
                        vertx,
                        tls,
                        tracer,
                        registry,
                        prometheus::scrape,
                        logs::text));
    }

    @Produces
    @Singleton
    Node node(NodeAssembly assembly) {
        return assembly.node();
    }

    void onRouter(@Observes ManagementInterface management, NodeAssembly assembly) {
        // Quarkus's first route would buffer 10 MB for each request, uncounted and before its
        // login.
        management.router().getRoutes().getFirst().disable();
        assembly.addRoutes(management.router());
    }

    void onStart(@Observes StartupEvent event, NodeAssembly assembly, Vertx vertx) {
        requireGrpcServer(vertx, assembly.node().configuration().values());
        Logger.getLogger("").addHandler(logs);
        assembly.start(_ -> Quarkus.asyncExit(1));
    }

    /// Quarkus only logs an error if the port was taken a moment ago, and counts all event loops
    /// but one as started. It binds the management port later.
    private static void requireGrpcServer(Vertx vertx, RidgelineConfig config) {
        if (ClientPorts.listening(vertx).isEmpty()) {
            int port =
                    ConfigProvider.getConfig().getValue("quarkus.grpc.server.port", Integer.class);
            throw new IllegalStateException(
                    new BindException(
                            "cannot listen on %s:%d; the log has the cause; check --host and --port"
                                    .formatted(config.host(), port)));
        }
    }

    void onStop(@Observes ShutdownEvent event, NodeAssembly assembly) {
        Logger.getLogger("").removeHandler(logs);
        assembly.stop();
    }
}
