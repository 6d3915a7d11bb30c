package io.ridgeline.runtime.health;

import io.ridgeline.engine.health.Diagnosis;
import io.ridgeline.engine.health.HealthMessage;
import io.ridgeline.engine.health.HostLoad;
import io.ridgeline.engine.health.HostMonitor;
import io.ridgeline.engine.health.HostState;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.shard.LoopActivity;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// Drives the [HostMonitor] on a thread of its own, and acts on its diagnosis: the shards learn the
/// sick nodes, and long calls are sent elsewhere (decision 64). Thread-safe.
public final class HostHealth {
    private static final Logger LOG = Logger.getLogger(HostHealth.class);
    private static final Duration INTERVAL = Duration.ofNanos(HostMonitor.INTERVAL_NANOS);

    private final NodeContext context;
    private final boolean acts;
    private final Consumer<Refusal> endLongCalls;
    private final TimerThread timer;

    /// Guarded by itself. Nothing is sent under that lock.
    private final HostMonitor monitor;

    private volatile Verdict verdict = new Verdict(Diagnosis.WELL, Set.of(), Set.of(), Set.of());

    private volatile long avoidedSinceNanos;
    private volatile boolean hasDiskLoad;

    /// @param sick the nodes that should not coordinate
    /// @param avoided the nodes that callers should leave
    /// @param full the peers without space for new events
    private record Verdict(
            Diagnosis diagnosis, Set<NodeId> sick, Set<NodeId> avoided, Set<NodeId> full) {}

    /// @param endLongCalls ends all subscriptions and members with an error, without blocking
    public HostHealth(
            NodeContext context, RidgelineConfig.Health config, Consumer<Refusal> endLongCalls) {
        this.context = context;
        this.acts = config.handOver();
        this.endLongCalls = endLongCalls;
        timer = context.threads().timer("health");
        monitor = new HostMonitor(context.self(), config.slow().toNanos(), System.nanoTime());
        context.peerMessages().register(PeerMessageType.HEALTH, this::onMessage);
    }

    /// Begins to measure.
    ///
    /// @param peers the other members that understand probes
    public void start(List<ShardLoop> loops, Supplier<List<NodeId>> peers) {
        List<LoopActivity> activities = loops.stream().map(ShardLoop::activity).toList();
        activities.forEach(each -> each.setSyncListener(this::onSync));
        LoadMeter meter = new LoadMeter(activities, System.nanoTime());
        timer.repeat(
                Duration.ZERO,
                INTERVAL,
                () -> {
                    try {
                        review(loops, peers.get(), meter);
                    } catch (RuntimeException e) {
                        LOG.error("internal error while checking the health of this host", e);
                    }
                });
    }

    private void onSync(long nanos) {
        synchronized (monitor) {
            monitor.onSync(nanos, System.nanoTime());
        }
    }

    private void onMessage(NodeId from, ByteBuffer bytes) {
        HealthMessage message = HealthMessage.decode(PeerMessageType.body(bytes));
        HealthMessage answer;
        synchronized (monitor) {
            answer = monitor.onMessage(from, message, System.nanoTime());
        }
        if (answer != null) {
            send(from, answer);
        }
    }

    private void send(NodeId to, HealthMessage message) {
        ByteWriter out = PeerMessageType.HEALTH.begin(64);
        message.encode(out);
        context.peerMessages().send(to, out.finish());
    }

    /// There is no connection to a peer any more.
    public void onDisconnected(NodeId peer) {
        synchronized (monitor) {
            monitor.onDisconnected(peer);
        }
    }

    /// Has the partitions moved to well nodes, and tells peers and callers that this one is about
    /// to stop. Long calls go on until the caller of this method ends them.
    public void onStopping() {
        synchronized (monitor) {
            monitor.onStopping();
        }
    }

    /// {@return the other nodes that could take this one's work}
    public Set<NodeId> possibleSuccessors() {
        synchronized (monitor) {
            return monitor.possibleSuccessors();
        }
    }

    private void review(List<ShardLoop> loops, List<NodeId> peers, LoadMeter meter) {
        HostLoad load = meter.load(System.nanoTime());
        hasDiskLoad = load.diskBytesPerSecond() > 0;
        HealthMessage probe;
        Verdict next;
        synchronized (monitor) {
            long now = System.nanoTime();
            loops.forEach(
                    loop -> monitor.onRunningSync(loop.activity().runningSyncNanos(now), now));
            monitor.setBehind(loops.stream().anyMatch(loop -> loop.activity().isBehind()));
            monitor.setDiskFull(loops.stream().anyMatch(loop -> loop.activity().isDiskFull()));
            probe = monitor.onTimer(peers, load, now);
            next =
                    new Verdict(
                            monitor.diagnosis(),
                            acts ? monitor.sickNodes() : monitor.stoppingNodes(),
                            acts ? avoided() : monitor.stoppingNodes(),
                            monitor.fullPeers());
        }
        peers.forEach(peer -> send(peer, probe));
        apply(next, loops);
    }

    private Set<NodeId> avoided() {
        Set<NodeId> avoided = new HashSet<>(monitor.unwellPeers());
        // The partitions are many, and matter only once the host is cut off.
        if (monitor.shouldBeAvoided(
                monitor.diagnosis().state() != HostState.CUT_OFF || hasQuorum())) {
            avoided.add(context.self());
        }
        return avoided;
    }

    private boolean hasQuorum() {
        return context.hasPartitions()
                && context.partitions().all().stream()
                        .filter(Partition::isLocal)
                        .anyMatch(partition -> partition.hasWriteQuorum(monitor::reaches));
    }

    private void apply(Verdict next, List<ShardLoop> loops) {
        Verdict last = verdict;
        boolean hasBecomeAvoided = next.avoided().contains(context.self()) && !isAvoided();
        if (hasBecomeAvoided) {
            avoidedSinceNanos = System.nanoTime();
        }
        verdict = next;
        if (!next.sick().equals(last.sick())) {
            loops.forEach(loop -> loop.submit((shard, now) -> shard.onSickNodes(next.sick(), now)));
        }
        if (!next.full().equals(last.full())) {
            loops.forEach(loop -> loop.submit((shard, _) -> shard.onFullPeers(next.full())));
        }

        if (next.diagnosis().state() == HostState.STOPPING) {
            return;
        }
        boolean isSick = next.diagnosis().state().isSick();
        if (isSick && !last.diagnosis().state().isSick()) {
            LOG.warnf(
                    "this host is sick: %s; see 'ridgeline health'",
                    DiagnosisText.evidence(next.diagnosis()));
        } else if (!isSick && last.diagnosis().state().isSick()) {
            LOG.info("this host is well again");
        }
        if (hasBecomeAvoided) {
            // Later calls are served: their clients may know no other node.
            endLongCalls.accept(
                    Refusal.unfit(context.self(), DiagnosisText.evidence(next.diagnosis())));
        }
    }

    /// {@return whether the node has written entries lately, or read them for other replicas}
    public boolean hasDiskLoad() {
        return hasDiskLoad;
    }

    /// {@return the state of this host}
    public Diagnosis diagnosis() {
        return verdict.diagnosis();
    }

    /// {@return whether a sick node gives away its partitions and its callers}
    public boolean handsOver() {
        return acts;
    }

    /// {@return whether callers are better served by another node than by this one}
    public boolean isAvoided() {
        return isAvoided(context.self());
    }

    /// {@return the time of [System#nanoTime] at which [#isAvoided()] last became true}
    public long avoidedSinceNanos() {
        return avoidedSinceNanos;
    }

    /// {@return whether callers should avoid a node, which may be this one}
    public boolean isAvoided(NodeId node) {
        return verdict.avoided().contains(node);
    }
}
