package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.HttpRequests;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.erasure.ErasureService;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.monitoring.Diagnostics;
import io.ridgeline.runtime.monitoring.MonitoringCalls;
import io.ridgeline.runtime.monitoring.NodeMetrics;
import io.ridgeline.runtime.monitoring.NodeMonitor;
import io.ridgeline.runtime.monitoring.SecurityChecks;
import io.ridgeline.runtime.node.Features;
import io.ridgeline.runtime.node.Front;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.rank.RankService;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.retention.RetentionService;
import io.ridgeline.runtime.store.StoreCommands;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.runtime.timer.TimerService;
import io.vertx.ext.web.Router;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/// The wiring of a node: creates its parts, connects them to the two ports, and starts and stops
/// them. The program that runs it provides the two servers:
///
/// - the gRPC port, with [#configure], and [#services] behind [#serviceInterceptor];
/// - the management port, with [#addRoutes], [#health] and the metrics.
public final class NodeAssembly {
    private static final Logger LOG = Logger.getLogger(NodeAssembly.class);

    private final NodeThreads threads = new NodeThreads();
    private final NodeEnvironment environment;
    private final NodeMetrics metrics;
    private final AccessControl access;
    private final Node node;
    private final AuditLog audit;
    private final RetentionService retention;
    private final ErasureService erasures;
    private final TimerService timers;
    private final Stores stores;
    private final NodeMonitor monitor;
    private final MonitoringCalls monitoring;
    private final GrpcGuards guards;
    private final List<Front> fronts;

    /// Creates the parts. Opens no port, and no data.
    ///
    /// @throws io.ridgeline.spi.config.ConfigurationException if the user must change the
    ///   configuration
    public NodeAssembly(NodeConfiguration configuration, NodeEnvironment environment) {
        this.environment = environment;
        RidgelineConfig config = configuration.values();
        metrics =
                new NodeMetrics(
                        environment.metrics(), environment.tracer(), environment.clock(), threads);
        access = AccessControl.of(config);
        metrics.register(access);
        node =
                new Node(
                        configuration,
                        metrics,
                        access,
                        environment.memory(),
                        environment.clock(),
                        threads);
        Features features = node.features();
        metrics.register(node.monitored());
        metrics.register(features.clients());
        audit =
                new AuditLog(
                        configuration.node(),
                        configuration.dataFolder(),
                        environment.clock(),
                        threads);
        retention =
                new RetentionService(
                        features.context(),
                        features.reads(),
                        features.appends(),
                        config.retention(),
                        features.groups(),
                        () -> Require.started(node.running()).storage());
        erasures =
                new ErasureService(
                        features.context(),
                        features.reads(),
                        node::running,
                        config.storage().type());
        timers =
                new TimerService(
                        features.context(),
                        features.reads(),
                        () -> Require.started(node.running()).storage(),
                        features.memory().share(MemoryUse.APPENDS));
        RankService ranks = new RankService(features.context(), features.reads());
        OpenCalls openCalls = new OpenCalls(access);
        stores =
                new Stores(
                        features.appends(),
                        retention,
                        features.reads(),
                        features.subscriptions(),
                        ranks,
                        features.groups(),
                        new StoreCommands(
                                features.groups(), erasures, timers, features.reads(), audit),
                        access,
                        openCalls,
                        features.unreadResponses(),
                        features.clients());
        SecurityChecks security =
                new SecurityChecks(
                        access,
                        features.users()::fileDifferences,
                        environment.encryption()::certificates,
                        config.monitoring().stuckAfter());
        security.register(environment.metrics());
        monitor =
                new NodeMonitor(
                        node.monitored(),
                        metrics,
                        security,
                        retention.loop(),
                        timers.loop(),
                        features.schemas()::isDamaged,
                        ranks::haveRanksChanged,
                        environment.metrics());
        monitoring =
                new MonitoringCalls(
                        node.monitored(),
                        access,
                        audit,
                        monitor,
                        new Diagnostics(
                                configuration, environment.metricsText(), environment.recentLog()),
                        features.monitoringQueries());
        guards = new GrpcGuards(node, access, openCalls, environment.encryption());
        fronts =
                loadFronts(
                        new Front.Dependencies(
                                node,
                                access,
                                stores,
                                environment.vertx(),
                                environment.encryption()::certificates));
    }

    private static List<Front> loadFronts(Front.Dependencies dependencies) {
        return ServiceLoader.load(Front.Provider.class).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparingInt(Front.Provider::order))
                .map(provider -> provider.create(dependencies))
                .toList();
    }

    /// {@return the life cycle and the features}
    public Node node() {
        return node;
    }

    /// {@return the stores through which callers append and read}
    public Stores stores() {
        return stores;
    }

    /// {@return the fronts that were found}
    public List<Front> fronts() {
        return fronts;
    }

    /// {@return the health checks}
    public NodeHealth health() {
        return new NodeHealth(node, monitor);
    }

    AuditLog audit() {
        return audit;
    }

    RetentionService retention() {
        return retention;
    }

    MonitoringCalls monitoring() {
        return monitoring;
    }

    /// {@return new instances of the gRPC services of Ridgeline} Quarkus creates them as beans.
    public List<BindableService> services() {
        return List.of(
                new EventStoreService(this),
                new ConsumerGroupsService(this),
                new ErasuresService(this),
                new RetentionRulesService(this),
                new TimersService(this),
                new SchemaRegistryService(this),
                new UsersService(this),
                new AdminService(this));
    }

    /// {@return the interceptor of [#services]} Quarkus creates it as a bean.
    public ServerInterceptor serviceInterceptor() {
        return new ClusterIdInterceptor(this);
    }

    /// {@return the context of a node that accepts connections both with and without TLS}
    public Optional<SslContext> optionalTls() {
        return guards.optionalTls();
    }

    /// Adds encryption, access control, limits and the fronts to the gRPC server. Call it for each
    /// of its event loops.
    public void configure(NettyServerBuilder server) {
        guards.addTo(server);
        fronts.forEach(front -> front.addServices(server));
    }

    /// Adds access control, limits and the fronts to the management port.
    public void addRoutes(Router router) {
        // Precedes all of our routes, and matches any path, even a malformed one.
        router.routeWithRegex("(?s).*")
                .useNormalizedPath(false)
                .setName(HttpRequests.ROUTE)
                .order(Integer.MIN_VALUE)
                .handler(HttpRequests::count);
        fronts.forEach(front -> front.addRoutes(router));
        new ManagementAccess(access).protect(router);
    }

    /// Makes new connections count in the memory budget. Call it once both ports are bound.
    public void countConnections(int grpcPort) {
        new ClientPorts(
                        node.features().clients(),
                        grpcPort,
                        environment.encryption().context().isPresent())
                .countConnections(environment.vertx());
    }

    /// Recovers the data, and starts the work in the background; see [Node#start].
    ///
    /// @param onFailure must call [#stop]; runs on a thread of its own if the node fails later
    public void start(Consumer<RuntimeException> onFailure) {
        guards.startTimers();
        node.configuration().warnings().forEach(LOG::warn);
        access.setDelegatedLogins(node::delegatedLogins);
        node.start();
        monitor.start();
        retention.loop().start();
        timers.loop().start();
        erasures.start();
        // Uses another thread, since that of the transport may report the failure.
        node.onFailure(failure ->
                Threads.start(
                        "shutdown",
                        () -> {
                            node.markFailed();
                            LOG.errorf("shutting down: %s", failure.getMessage());
                            onFailure.accept(failure);
                        }));
    }

    /// Does the work that is due by the wall clock now, without waiting for its interval.
    ///
    /// @return whether this node is in charge of retention and has finished it, and all nodes have
    ///   fired their due timers
    public CompletableFuture<Boolean> runDueWork() {
        return retention
                .loop()
                .enforceNow()
                .thenCompose(isDone ->
                        isDone
                                ? timers.haveDueTimersFired()
                                : CompletableFuture.completedFuture(false));
    }

    /// Hands the work over, and stops; see [Node#stop()]. Idempotent.
    public void stop() {
        stop(node::stop);
    }

    /// Stops at once; see [Node#abort]. Idempotent.
    public void abort() {
        stop(node::abort);
    }

    private void stop(Runnable stopNode) {
        metrics.flush();
        try {
            stopNode.run();
        } finally {
            fronts.forEach(Front::close);
            threads.end();
            metrics.flush();
        }
    }
}
