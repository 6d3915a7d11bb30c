package io.ridgeline.runtime.node;

import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.DelegatedLogins;
import io.ridgeline.runtime.access.users.UserCommands;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.monitoring.MonitoredNode;
import io.ridgeline.runtime.provider.ProviderException;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.repair.FolderIdentity;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoopListener;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.config.PrivateFiles;
import io.ridgeline.spi.schema.SchemaFormat;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.topology.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The life cycle of a node: start, readiness, failure and stop.
///
/// [#start] and [#stop()] are called once each. All other methods are thread-safe and may be called
/// before the start; [#running] is null until then.
public final class Node {
    private static final Logger LOG = Logger.getLogger(Node.class);

    private final NodeContext context;
    private final NodeConfiguration configuration;
    private final AccessControl access;
    private final ShardLoopListener listener;
    private final Features features;
    private volatile @Nullable RunningNode running;
    private volatile @Nullable DelegatedLogins delegatedLogins;
    private volatile boolean hasBeenReady;
    private volatile @Nullable StartupReadiness readiness;
    private volatile boolean isAskedToStop;
    private volatile boolean failed;

    /// Set when the record of the cluster takes long to arrive. The start then continues in the
    /// background.
    private volatile boolean isWaitingForCluster;

    /// Set if the other founders may not be running yet. The node then reports that it is ready,
    /// because an orchestrator may start the nodes one after the other.
    private volatile boolean isWaitingForFounders;

    /// Guarded by this, like the next two.
    private @Nullable Thread starter;

    private Consumer<RuntimeException> onFailure = failure -> {};

    private @Nullable RuntimeException lateFailure;

    /// @param listener observes the loops
    public Node(
            NodeConfiguration configuration,
            ShardLoopListener listener,
            AccessControl access,
            MemoryBudget memory,
            WallClock clock,
            NodeThreads threads) {
        context =
                new NodeContext(
                        configuration.node(),
                        clock,
                        threads,
                        this::partitions,
                        new Addresses(this::clientAddress));
        this.configuration = configuration;
        this.access = access;
        this.listener = listener;
        features = Features.create(context, configuration, access, memory, this::protocolVersions);
    }

    private @Nullable PartitionTable partitions() {
        RunningNode now = running;
        return now == null ? null : now.partitions();
    }

    private String clientAddress(NodeId node) {
        RunningNode now = running;
        return now == null ? "" : now.clientAddress(node);
    }

    private Optional<ProtocolVersions> protocolVersions(NodeId node) {
        return Optional.ofNullable(running).flatMap(now -> now.protocolVersions(node));
    }

    /// {@return the features, which refuse most requests until the node has started}
    public Features features() {
        return features;
    }

    /// {@return the plugin for a schema language, if it is installed}
    public Optional<SchemaFormat> schemaFormat(String id) {
        return features.schemas().format(id);
    }

    /// {@return the state of the started node; null until it has opened its partitions}
    public @Nullable RunningNode running() {
        return running;
    }

    /// {@return the parts of this node that are monitored}
    public MonitoredNode monitored() {
        return new MonitoredNode(
                context,
                configuration,
                this::running,
                this::isReady,
                features.memory(),
                features.remoteNodes(),
                features.appends(),
                features.subscriptions(),
                features.schemas().validator(),
                features.groups(),
                features.health(),
                features.copies(),
                features.backups()::lastBackupMillis);
    }

    /// {@return the tokens with which members vouch for client certificates; empty during the
    /// start}
    public Optional<DelegatedLogins> delegatedLogins() {
        return Optional.ofNullable(delegatedLogins);
    }

    /// {@return the commands about users, for the present members}
    ///
    /// @throws RefusedException while the node starts or stops
    public UserCommands userCommands() {
        RunningNode now = Require.started(running);
        context.requireNotStopping();
        List<NodeId> members = now.members().stream().map(Member::node).toList();
        return new UserCommands(
                context.self(),
                access,
                features.users(),
                members,
                members.stream().filter(now::isConnected).toList());
    }

    /// {@return the configuration}
    public NodeConfiguration configuration() {
        return configuration;
    }

    /// {@return whether load balancers should send clients here}
    ///
    /// It waits for [StartupReadiness], and then stays true until the node stops, even during a
    /// failover, when clients would not be served sooner elsewhere.
    public boolean isReady() {
        if (isAskedToStop || failed) {
            return false;
        }
        if (!hasBeenReady) {
            StartupReadiness now = readiness;
            hasBeenReady = now == null ? isWaitingForFounders : now.isReached();
        }
        return hasBeenReady;
    }

    /// {@return whether the node has recovered its data, or has none and waits for the other
    /// founders of its cluster}
    public boolean hasStarted() {
        return running != null || isWaitingForCluster;
    }

    /// {@return whether [#stop()] was called} The node serves until it has handed its work over.
    public boolean isAskedToStop() {
        return isAskedToStop;
    }

    /// {@return whether the node refuses requests because it stops}
    public boolean isStopping() {
        return context.isStopping();
    }

    /// {@return whether all loops work; if not, only a restart helps}
    public boolean isAlive() {
        RunningNode now = running;
        return now == null || now.loops().stream().allMatch(loop -> loop.failure() == null);
    }

    /// {@return whether the node shuts down because of a failure that [#onFailure] reported}
    public boolean hasFailed() {
        return failed;
    }

    /// Marks the node as failed: it is not ready any more.
    public void markFailed() {
        failed = true;
    }

    /// Registers an action for failures after [#start] returned: the node cannot join its cluster,
    /// or cannot open its partitions. Runs the action at once if that has already happened.
    public void onFailure(Consumer<RuntimeException> action) {
        RuntimeException already;
        RunningNode now;
        synchronized (this) {
            onFailure = action;
            already = lateFailure;
            now = running;
        }
        if (already != null) {
            action.accept(already);
        } else if (now != null) {
            now.onRejected(action::accept);
        }
    }

    /// Recovers the storage and starts to serve. Blocks until then; but if the other founders of a
    /// new cluster take long, it returns earlier and the start continues in the background.
    ///
    /// @throws io.ridgeline.spi.config.ConfigurationException if the user must change the
    ///   configuration
    /// @throws io.ridgeline.spi.storage.StorageException if the data cannot be used
    public void start() {
        configuration.requireIntendedDataFolder();
        try {
            PrivateFiles.folder(configuration.dataFolder());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create the data folder " + configuration.dataFolder(), e);
        }
        StorageMarker marker =
                new StorageMarker(
                        configuration.dataFolder(), configuration.values().storage().type());
        marker.check();
        features.schemas().createFormats(configuration);
        EventStorage storage =
                configuration
                        .provider(ProviderKind.STORAGE, EventStorageProvider.class)
                        .create(EventStorageProvider::create);
        marker.write();
        CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
        Thread thread = Threads.unstarted("start", () -> start(storage, started));
        synchronized (this) {
            if (isAskedToStop) {
                storage.close();
                throw new IllegalStateException("the node was stopped during its start");
            }
            thread.start();
            starter = thread;
        }
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /// @param started completed when [#start()] should return
    private void start(EventStorage storage, CompletableFuture<@Nullable Void> started) {
        try {
            start(
                    storage,
                    mayBeFirst -> {
                        isWaitingForCluster = true;
                        isWaitingForFounders = mayBeFirst;
                        started.complete(null);
                    });
            started.complete(null);
        } catch (Throwable e) {
            // Catches everything, because start() waits for the outcome. A signal interrupts a
            // start that waits for other nodes; the flag is cleared so that files can be closed.
            boolean interrupted = Thread.interrupted();
            storage.close();
            RuntimeException failure =
                    switch (e) {
                        case RuntimeException known -> known;
                        case LinkageError missing -> ProviderException.of(missing);
                        default -> new IllegalStateException(e);
                    };
            if (!started.completeExceptionally(failure) && !interrupted) {
                Consumer<RuntimeException> action;
                synchronized (this) {
                    lateFailure = failure;
                    action = onFailure;
                }
                action.accept(failure);
            }
        }
    }

    private void start(EventStorage storage, Consumer<Boolean> onWaitingForFounders) {
        long startNanos = System.nanoTime();
        features.users().load(storage);
        NodeStartup.Started result =
                new NodeStartup(configuration, features, listener, storage)
                        .start(onWaitingForFounders);
        RunningNode started = result.node();
        features.layouts().start(result.layouts());
        features.backups().start(configuration.dataFolder(), started.partitions());
        delegatedLogins =
                new DelegatedLogins(
                        started.clusterId(),
                        result.credentials().orElse(null),
                        identity ->
                                started.members().stream()
                                        .anyMatch(each -> each.identity().equals(identity)),
                        InstantSource.system());
        long startedNanos = System.nanoTime();
        Consumer<RuntimeException> action;
        synchronized (this) {
            running = started;
            action = onFailure;
        }
        readiness =
                new StartupReadiness(
                        started.partitions(), configuration.values().health().warmUp());
        started.onRejected(action::accept);
        features.schemas().start();
        features.groups().start();
        features.scrubber()
                .start(
                        context.threads(),
                        started.loops(),
                        started.partitions()::allIncludingSystem);
        LOG.infof(
                "node %s of cluster %s: %d partitions in %d buckets recovered in %d ms",
                started.self().node(),
                started.clusterId(),
                started.partitions().all().size(),
                started.loops().size(),
                TimeUnit.NANOSECONDS.toMillis(startedNanos - startNanos));
    }

    /// Moves the work to other nodes and finishes the writes in progress, within the configured
    /// grace period. Then it closes everything. Idempotent.
    public void stop() {
        stop(configuration.values().stopGrace(), true);
    }

    /// Closes everything without a handover, and without waiting for writes. The other nodes only
    /// notice that this one is gone. Idempotent.
    public void abort() {
        RunningNode now = running;
        if (now != null && !isAskedToStop) {
            now.transport().close();
        }
        stop(Duration.ZERO, false);
    }

    private void stop(Duration grace, boolean handsOver) {
        if (isAskedToStop) {
            return;
        }
        isAskedToStop = true;
        long startNanos = System.nanoTime();
        RunningNode now = running;
        if (handsOver && now != null && !failed && isAlive()) {
            new ShutdownHandover(now, features.health(), configuration.values().health().warmUp())
                    .await(grace.dividedBy(2));
        }
        Duration graceLeft = grace.minusNanos(System.nanoTime() - startNanos);
        features.stop();
        interruptStart();
        now = running;
        if (now == null) {
            context.threads().stopPools();
            return;
        }
        boolean ended = now.stopLoops(graceLeft);
        context.threads().stopPools();
        if (handsOver) {
            new FolderIdentity(configuration.dataFolder()).renew();
        }
        now.close();
        LOG.infof(
                ended
                        ? "node %s stopped"
                        : "node %s stopped before all writes were finished; their clients must"
                                + " repeat them",
                now.self().node());
    }

    /// Ends a start that still waits for other nodes.
    private void interruptStart() {
        Thread started;
        synchronized (this) {
            started = starter;
        }
        if (started != null && running == null) {
            started.interrupt();
            try {
                started.join(configuration.values().stopGrace());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
