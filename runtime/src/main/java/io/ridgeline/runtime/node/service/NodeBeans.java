package io.ridgeline.runtime.node.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.trace.Tracer;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.erasure.ErasureService;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.monitoring.Diagnostics;
import io.ridgeline.runtime.monitoring.MonitoringCalls;
import io.ridgeline.runtime.monitoring.NodeMetrics;
import io.ridgeline.runtime.monitoring.NodeMonitor;
import io.ridgeline.runtime.monitoring.SecurityChecks;
import io.ridgeline.runtime.node.Features;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.rank.RankService;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.retention.RetentionService;
import io.ridgeline.runtime.store.StoreCommands;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.thread.Threads;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.BindException;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/// Produces the beans of the node, and starts and stops it with the application.
@Singleton
final class NodeBeans {
    private static final Logger LOG = Logger.getLogger(NodeBeans.class);

    @Produces
    @Singleton
    NodeConfiguration configuration() {
        return NodeConfiguration.of(
                ConfigProvider.getConfig().unwrap(SmallRyeConfig.class), System.getenv());
    }

    @Produces
    @Singleton
    NodeMetrics metrics(NodeConfiguration configuration, MeterRegistry registry, Tracer tracer) {
        return new NodeMetrics(registry, tracer, configuration.values().monitoring().latencies());
    }

    @Produces
    @Singleton
    NodeMonitor monitor(
            Node node,
            NodeMetrics metrics,
            MeterRegistry registry,
            AccessControl access,
            ClientTls tls,
            RetentionService retention,
            RankService ranks) {
        SecurityChecks security =
                new SecurityChecks(
                        access,
                        node.features().users()::fileDifferences,
                        tls::certificates,
                        node.configuration().values().monitoring().stuckAfter());
        security.register(registry);
        return new NodeMonitor(
                node.monitored(),
                metrics,
                security,
                retention.loop(),
                node.features().schemas()::isDamaged,
                ranks::haveRanksChanged,
                registry);
    }

    @Produces
    @Singleton
    MonitoringCalls monitoringCalls(
            Node node,
            AccessControl access,
            AuditLog audit,
            NodeMonitor monitor,
            Diagnostics diagnostics) {
        return new MonitoringCalls(
                node.monitored(),
                access,
                audit,
                monitor,
                diagnostics,
                node.features().monitoringQueries());
    }

    @Produces
    @Singleton
    AuditLog auditLog(NodeConfiguration configuration) {
        return new AuditLog(configuration.node(), configuration.dataFolder());
    }

    @Produces
    @Singleton
    AccessControl accessControl(NodeConfiguration configuration, NodeMetrics metrics) {
        AccessControl access = AccessControl.of(configuration.values());
        metrics.register(access);
        return access;
    }

    @Produces
    @Singleton
    Node node(NodeConfiguration configuration, NodeMetrics metrics, AccessControl access) {
        Node node = new Node(configuration, metrics, access, MemoryBudget.ofThisProcess());
        metrics.register(node.monitored());
        metrics.register(node.features().clients());
        return node;
    }

    @Produces
    @Singleton
    OpenCalls openCalls(AccessControl access) {
        return new OpenCalls(access);
    }

    @Produces
    @Singleton
    RankService ranks(Node node) {
        return new RankService(node.features().context(), node.features().reads());
    }

    @Produces
    @Singleton
    Stores stores(
            Node node,
            RankService ranks,
            RetentionService retention,
            ErasureService erasures,
            AuditLog audit,
            AccessControl access,
            OpenCalls openCalls) {
        Features features = node.features();
        return new Stores(
                features.appends(),
                retention,
                features.reads(),
                features.subscriptions(),
                ranks,
                features.groups(),
                new StoreCommands(features.groups(), erasures, features.reads(), audit),
                access,
                openCalls,
                features.unreadResponses(),
                features.clients());
    }

    @Produces
    @Singleton
    RetentionService retention(Node node) {
        return new RetentionService(
                node.features().context(),
                node.features().reads(),
                node.features().appends(),
                node.configuration().values().retention(),
                node.features().groups(),
                () -> Require.started(node.running()).storage());
    }

    @Produces
    @Singleton
    ErasureService erasures(Node node) {
        return new ErasureService(
                node.features().context(),
                node.features().reads(),
                node::running,
                node.configuration().values().storage().type());
    }

    void onStart(
            @Observes StartupEvent event,
            Node node,
            NodeMonitor monitor,
            Diagnostics diagnostics,
            AccessControl access,
            RetentionService retention,
            ErasureService erasures,
            Vertx vertx) {
        requireGrpcServer(vertx, node.configuration().values());
        diagnostics.start();
        node.configuration().warnings().forEach(LOG::warn);

        access.setDelegatedLogins(node::delegatedLogins);
        node.start();
        monitor.start();
        retention.loop().start();
        erasures.start();
        // Uses another thread, since that of the transport may report the failure.
        node.onFailure(failure -> Threads.start("shutdown", () -> shutDown(node, failure)));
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

    private static void shutDown(Node node, RuntimeException failure) {
        node.markFailed();
        LOG.errorf("shutting down: %s", failure.getMessage());
        Quarkus.asyncExit(1);
    }

    void onStop(
            @Observes ShutdownEvent event,
            Node node,
            NodeMetrics metrics,
            Diagnostics diagnostics) {
        diagnostics.close();
        metrics.flush();
        node.stop();
        metrics.flush();
    }
}
