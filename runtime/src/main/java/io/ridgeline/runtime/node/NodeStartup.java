package io.ridgeline.runtime.node;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.log.LostConfigurations;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.Founding;
import io.ridgeline.runtime.cluster.FoundingFacts;
import io.ridgeline.runtime.cluster.Hello;
import io.ridgeline.runtime.cluster.Peers;
import io.ridgeline.runtime.cluster.PersistentNodeState;
import io.ridgeline.runtime.cluster.StartGaps;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.PeerMessages;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.layout.LayoutService;
import io.ridgeline.runtime.layout.LayoutStore;
import io.ridgeline.runtime.layout.ReplicaSurvey;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.provider.SelectedProvider;
import io.ridgeline.runtime.repair.CopyGuard;
import io.ridgeline.runtime.repair.FolderIdentity;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.shard.ShardLoopListener;
import io.ridgeline.runtime.thread.Threads;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Health;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.topology.TopologyProvider;
import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.Transport;
import io.ridgeline.spi.transport.TransportProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// Starts a node, in an order that is safe: first the persistent state, then an incarnation, then
/// the record of the cluster, and only then the engine.
final class NodeStartup {
    private static final Logger LOG = Logger.getLogger(NodeStartup.class);

    /// How often the log names the founders that are missing.
    private static final long FOUNDERS_REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// An orchestrator may start the next node only once this one is up. After this time, the node
    /// reports that it is, although other founders are missing.
    private static final long FOUNDERS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /// The maximum size of a message to another node beyond the transaction in it.
    private static final int MESSAGE_OVERHEAD_BYTES = 64 << 10;

    /// How long a node with an empty disk waits for the other nodes to tell it its latest start.
    private static final long LATEST_START_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Features features;
    private final NodeConfiguration configuration;
    private final ShardLoopListener listener;
    private final EventStorage storage;
    private final LayoutStore layouts;
    private final Topology topology;
    private final Transport transport;
    private final Optional<Credentials> credentials;
    private final QuorumPolicy quorum;

    NodeStartup(
            NodeConfiguration configuration,
            Features features,
            ShardLoopListener listener,
            EventStorage storage) {
        this.configuration = configuration;
        this.features = features;
        this.listener = listener;
        this.storage = storage;
        this.layouts = new LayoutStore(storage);
        quorum =
                configuration
                        .provider(ProviderKind.QUORUM, QuorumPolicyProvider.class)
                        .create(QuorumPolicyProvider::create);
        SelectedProvider<TransportProvider> transports =
                configuration.provider(ProviderKind.TRANSPORT, TransportProvider.class);
        credentials = transports.create(TransportProvider::credentials);
        topology =
                interruptedBySignals(() ->
                        configuration
                                .provider(ProviderKind.TOPOLOGY, TopologyProvider.class)
                                .call((provider, plugin) ->
                                        provider.create(
                                                plugin,
                                                configuration.values().cluster(),
                                                Protocol.VERSIONS,
                                                credentials)));
        try {
            transport = transports.create((provider, plugin) -> provider.create(plugin, topology));
        } catch (RuntimeException e) {
            topology.close();
            throw e;
        }
    }

    /// Runs a task that waits for other nodes, perhaps forever, and interrupts it if the process
    /// receives a signal. The hook that stops a running node does not exist yet.
    private static <T> T interruptedBySignals(Supplier<T> task) {
        Thread interrupter = Threads.unstarted("stop-waiting", Thread.currentThread()::interrupt);
        Runtime.getRuntime().addShutdownHook(interrupter);
        try {
            return task.get();
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(interrupter);
            } catch (IllegalStateException e) {
                LOG.debug("the process is shutting down", e);
            }
        }
    }

    /// The results of a start.
    ///
    /// @param layouts not started yet
    record Started(RunningNode node, LayoutService layouts, Optional<Credentials> credentials) {}

    /// Blocks until the node runs.
    ///
    /// @param onWaitingForFounders called if the other founders take long, with whether they may
    ///   not be running yet
    /// @throws ConfigurationException if the user must change the configuration
    Started start(Consumer<Boolean> onWaitingForFounders) {
        try {
            return startNode(onWaitingForFounders);
        } catch (RuntimeException e) {
            transport.close();
            topology.close();
            throw e;
        }
    }

    private Started startNode(Consumer<Boolean> onWaitingForFounders) {
        requireTransactionsFitMessages();
        FoundingFacts configured = foundingFacts(configuration.values(), topology.view());
        PersistentNodeState state = new PersistentNodeState(storage, configuration.dataFolder());
        long highestStart = state.highestStart();
        Incarnation run =
                state.newIncarnation(configuration.node(), features.context().wallClock().millis());
        ClusterLayout saved = layouts.load().orElse(null);
        Optional<ClusterRecord> recorded = state.record(configured.given(saved));
        if (recorded.isPresent()) {
            features.copies().expectData();
        }
        CopyGuard copyGuard = copyGuard(state, highestStart, run, recorded.isPresent());
        Hello hello =
                new Hello(
                        run,
                        AdvertisedAddress.of(configuration.values()),
                        Protocol.VERSIONS,
                        recorded.map(ClusterRecord::founding).orElse(configured),
                        recorded.orElse(null),
                        saved);
        PeerMessages messages = features.context().peerMessages();
        messages.attach(transport);
        Peers peers = new Peers(hello, messages::send, features.context().threads());
        topology.onChange(_ -> updateMembers(peers));
        updateMembers(peers);
        peers.onStartHeard(state::onStartHeard);
        peers.keepStarts(state.peerStarts(), state::savePeerStarts);
        peers.onOwnStartRemembered(copyGuard::onStartRemembered);
        PeerMessageDispatcher dispatcher =
                new PeerMessageDispatcher(
                        peers,
                        messages,
                        features.users(),
                        features.health(),
                        features.memory().share(MemoryUse.PEER_MESSAGES));
        features.users().start(() -> topology.view().members().stream().map(Member::node).toList());
        transport.start(dispatcher);
        ClusterRecord record =
                recorded.orElseGet(() ->
                        interruptedBySignals(
                                () -> joinOrFound(state, peers, configured, onWaitingForFounders)));
        peers.requireNotRejected();
        new FoundingMarker(configuration).write(record.clusterId());
        if (copyGuard.isFolderCopied()) {
            requireStillAlone(copyGuard, record, peers);
        }
        Incarnation self = recorded.isPresent() ? run : incarnationAfterDataLoss(run, state, peers);
        ClusterLayout layout =
                peers.newestLayout()
                        .filter(_ -> recorded.isEmpty())
                        .map(newest -> adopt(newest, peers))
                        .orElse(saved == null ? ClusterLayout.founding(record) : saved);
        NodeTime time = features.context().time();
        time.clock().onLayout(layout);
        time.ceiling().load(storage);
        List<ShardLoop> loops = new ArrayList<>();
        PartitionTable opened = openPartitions(self, record, layout, loops, copyGuard);
        copyGuard.onOpened(loops);
        ReplicaSurvey survey = new ReplicaSurvey(features.context(), loops, opened);
        dispatcher.attach(loops, opened);
        features.copies().start(loops);
        features.health().start(loops, peers::probed);
        time.waiters()
                .attach(wanted ->
                        loops.forEach(loop ->
                                loop.submit((shard, now) -> shard.onCloseWanted(wanted, now))));
        RunningNode running =
                new RunningNode(
                        self,
                        storage,
                        topology,
                        transport,
                        peers,
                        dispatcher::connected,
                        loops,
                        opened);
        LayoutService layoutService =
                new LayoutService(
                        features.context(),
                        configuration.values(),
                        record,
                        layout,
                        layouts,
                        peers,
                        running::reachableMembers,
                        loops,
                        Objects.requireNonNull(opened.getIncludingSystem(ClusterLayout.SYSTEM)),
                        survey);
        return new Started(running, layoutService, credentials);
    }

    private ClusterLayout adopt(ClusterLayout layout, Peers peers) {
        layouts.save(layout);
        peers.setLayout(layout);
        return layout;
    }

    /// A transaction that one node accepts must fit in a message to the others.
    private void requireTransactionsFitMessages() {
        long bytes = configuration.values().limits().transactionBytes().asLongValue();
        int fits = transport.messageBytesMax() - MESSAGE_OVERHEAD_BYTES;
        if (bytes > fits) {
            throw new ConfigurationException(
                    "ridgeline.limits.transaction-bytes",
                    bytes + " bytes",
                    "at most " + fits + " bytes, the limit of the transport between nodes");
        }
    }

    /// On an empty disk, a node does not know its earlier incarnations. Others do, and would reject
    /// one that seems to be older than those, as after a clock that was ahead (H8).
    private Incarnation incarnationAfterDataLoss(
            Incarnation run, PersistentNodeState state, Peers peers) {
        try {
            long latest = peers.awaitLatestOwnStart(LATEST_START_WAIT_NANOS);
            if (latest < run.startedAt()) {
                return run;
            }
            state.onStartHeard(latest);
            Incarnation next =
                    state.newIncarnation(run.node(), features.context().wallClock().millis());
            LOG.infof(
                    "other nodes know a later start of this node, %d: continuing as %s",
                    latest, next);
            peers.setIncarnation(next);
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for other nodes", e);
        }
    }

    /// @param highestStart the highest start time in the data, before that of this run
    private CopyGuard copyGuard(
            PersistentNodeState state, long highestStart, Incarnation run, boolean hasData) {
        FolderIdentity identity = new FolderIdentity(configuration.dataFolder());
        if (!hasData) {
            return new CopyGuard(identity, run.node(), _ -> false, false);
        }
        StartGaps gaps = state.addStartGap(highestStart, run);
        return new CopyGuard(
                identity,
                run.node(),
                startedAt -> startedAt > run.startedAt() || gaps.contain(startedAt),
                true);
    }

    private void requireStillAlone(CopyGuard copyGuard, ClusterRecord record, Peers peers) {
        Set<PartitionId> unreplicated = new TreeSet<>();
        for (int bucket = 0; bucket < record.buckets(); bucket++) {
            unreplicated.addAll(layouts.unreplicated(record, configuration.node(), bucket));
        }
        if (unreplicated.isEmpty()) {
            return;
        }
        try {
            long _ = peers.awaitLatestOwnStart(LATEST_START_WAIT_NANOS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for other nodes", e);
        }
        peers.newestLayout().ifPresent(newest -> copyGuard.requireStillAlone(unreplicated, newest));
    }

    /// Reads the view under the lock, so that an older view never replaces a newer one.
    private void updateMembers(Peers peers) {
        synchronized (peers) {
            peers.setMembers(topology.view().members().stream().map(Member::node).toList());
        }
    }

    private static FoundingFacts foundingFacts(RidgelineConfig values, ClusterView view) {
        String buckets = values.buckets();
        FoundingFacts facts =
                FoundingFacts.of(
                        values.cluster(),
                        values.partitions(),
                        buckets.equals("auto") ? 0 : Integer.parseInt(buckets),
                        values.replicas(),
                        view);
        return values.found() ? facts : facts.withoutMembers();
    }

    /// Takes the record of the cluster from a peer, or founds the cluster.
    ///
    /// The record is saved before it is sent to other nodes, so that this node never gives the
    /// cluster a second id.
    private ClusterRecord joinOrFound(
            PersistentNodeState state,
            Peers peers,
            FoundingFacts configured,
            Consumer<Boolean> onWaitingForFounders) {
        ClusterRecord record;
        try {
            Optional<Hello> peer =
                    new Founding(peers, configured)
                            .awaitRecord(
                                    FOUNDERS_REPORT_NANOS,
                                    waitedNanos -> {
                                        if (waitedNanos >= FOUNDERS_WAIT_NANOS) {
                                            boolean knowsOthers = knowsOthers();
                                            if (knowsOthers) {
                                                LOG.warn(
                                                        "other nodes are known, but have not admitted this one, so it is not ready; check that they reach its cluster port and, if it has lost its identity, see docs/reference/membership.md#admitting-and-locking-out-nodes");
                                            }
                                            onWaitingForFounders.accept(!knowsOthers);
                                        }
                                    });
            if (peer.isPresent() && peer.get().record() != null) {
                record = peer.get().record();
                // Saved before the record, with which alone this node could begin a second log.
                ClusterLayout layout = peer.get().layout();
                if (layout != null) {
                    adopt(layout, peers);
                }
                LOG.infof(
                        "joining cluster %s, as told by node %s",
                        record.clusterId(), peer.get().run().node());
            } else {
                new FoundingMarker(configuration).requireFirstStart();
                record =
                        ClusterRecord.initial(
                                UUID.randomUUID(),
                                configured.settled(Runtime.getRuntime().availableProcessors()));
                LOG.infof(
                        "founding cluster %s, %s: %d partitions on %s, %d replicas each",
                        record.founding().cluster(),
                        record.clusterId(),
                        record.founding().partitions(),
                        record.founding().nodes(),
                        record.founding().replicas());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for other nodes", e);
        }
        state.save(record);
        peers.setRecord(record);
        return record;
    }

    /// {@return whether the topology has heard of another node, and not just read its name in a
    /// list}
    private boolean knowsOthers() {
        ClusterView view = topology.view();
        return view.members().stream()
                .anyMatch(each ->
                        !each.node().equals(view.self()) && each.health() != Health.UNKNOWN);
    }

    private PartitionTable openPartitions(
            Incarnation self,
            ClusterRecord record,
            ClusterLayout layout,
            List<ShardLoop> loops,
            CopyGuard copyGuard) {
        List<Partition> opened = new ArrayList<>();
        for (int bucket = 0; bucket < record.buckets(); bucket++) {
            SortedMap<PartitionId, List<NodeId>> replicas = record.replicasOfBucket(bucket);
            LogBucket log = openBucket(bucket, self.node(), record, layout, copyGuard);
            if (log.partitions().contains(ClusterLayout.SYSTEM)) {
                replicas.put(
                        ClusterLayout.SYSTEM,
                        ClusterLayout.founding(record).nodesOf(ClusterLayout.SYSTEM));
            }
            ShardSettings settings =
                    EngineSettings.of(
                            configuration.values(),
                            self,
                            bucket,
                            record.buckets(),
                            record.clusterId(),
                            replicas,
                            quorum,
                            features.memory().share(MemoryUse.REPLICATION).limitBytes()
                                    / record.buckets(),
                            transport.messageBytesMax());

            ShardLoop loop = loop(log, settings);
            loops.add(loop);
            for (PartitionId id : replicas.headMap(ClusterLayout.SYSTEM).keySet()) {
                Partition partition = loop.add(id, layout.nodesOf(id));
                features.addPartition(partition);
                opened.add(partition);
            }
            if (bucket == 0) {
                opened.add(loop.add(ClusterLayout.SYSTEM, layout.nodesOf(ClusterLayout.SYSTEM)));
            }
        }
        PartitionTable table =
                new PartitionTable(record.clusterId(), opened, record::partitionOfSlot);
        for (ShardLoop loop : loops) {
            loop.setChildListener((child, lineage) -> {
                features.addPartition(child);
                table.addChild(child, lineage);
            });
            if (layout.version() > 0) {
                loop.placeBeforeStart(layout);
            }
        }
        return table;
    }

    private LogBucket openBucket(
            int number,
            NodeId self,
            ClusterRecord record,
            ClusterLayout layout,
            CopyGuard copyGuard) {
        Set<PartitionId> unreplicated = layouts.unreplicated(record, self, number);
        LogBucket bucket = storage.bucket(number, unreplicated);
        if (!configuration.values().upgrade().convertOldData()) {
            OldLogs.refuse(bucket, self);
        }
        Set<PartitionId> restored = new TreeSet<>();
        // Without that list, an empty log may be that of a new disk.
        if (layouts.hasSavedUnreplicated()) {
            restored.addAll(
                    LostConfigurations.restore(bucket, unreplicated, layout.lineage(), self));
        }
        restored.addAll(
                LostConfigurations.finishRestores(bucket, unreplicated, layout.lineage(), self));
        if (!restored.isEmpty()) {
            bucket.sync();
            LOG.errorf(
                    "the partitions %s have lost entries that record their state, and continue without them; check the disk, and see docs/operating/damaged-data.md",
                    restored);
        }
        copyGuard.secure(
                bucket,
                unreplicated,
                features.context().wallClock().millis(),
                features.context().time().ceiling().saved());
        return bucket;
    }

    private ShardLoop loop(LogBucket log, ShardSettings settings) {
        // Each run has its own seed, since jitter must differ between nodes.
        long seed = settings.self().hashCode() * 31L + settings.bucket() + System.nanoTime();
        NodeTime time = features.context().time();
        return new ShardLoop(
                settings.bucket(),
                log,
                transport,
                features.memory().share(MemoryUse.REPLICATION),
                listener,
                time,
                ports ->
                        new Shard(
                                settings,
                                log,
                                ports,
                                new SplittableRandom(seed),
                                time.clock(),
                                time.ceiling().saved()));
    }
}
