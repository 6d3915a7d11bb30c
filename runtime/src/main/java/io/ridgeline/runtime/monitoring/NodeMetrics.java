package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.trace.Tracer;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.schema.SchemaValidator;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.shard.ShardLoopListener;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.runtime.trace.WritePhase;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/// The metrics of a node, and the log of the events in its engine.
public final class NodeMetrics implements ShardLoopListener {
    private static final Logger LOG = Logger.getLogger("io.ridgeline.engine");

    private static final Duration LOG_DELAY = Duration.ofSeconds(1);

    private final EngineEventLogger events;
    private final MeterRegistry registry;
    private final Tracer tracer;
    private final Takeovers takeovers;
    private final LatencyHistogram syncs;
    private final LatencyHistogram appendLatency;
    private final Map<WritePhase, LatencyHistogram> phases = new EnumMap<>(WritePhase.class);
    private final Counter answered;
    private final Counter coldLookups;
    private final RecentRate appendRate = new RecentRate(LatencyHistogram.RECENT_INTERVALS);
    private final DistributionSummary turnAppends;
    private final DistributionSummary turnBytes;

    /// @param registry the registry for all meters
    public NodeMetrics(
            MeterRegistry registry, Tracer tracer, WallClock clock, NodeThreads threads) {
        events = new EngineEventLogger(LOG_DELAY, threads.lastingTimer("event-log"), LOG::log);
        this.registry = registry;
        this.tracer = tracer;
        takeovers = new Takeovers(registry, clock);
        syncs =
                new LatencyHistogram(
                        "sync",
                        Timer.builder("ridgeline.sync")
                                .description("Time of one write and fsync of a bucket"),
                        registry);
        appendLatency =
                new LatencyHistogram(
                        "total",
                        Timer.builder("ridgeline.append")
                                .description(
                                        "Time from the arrival of a batch of appends until its answer"),
                        registry);
        for (WritePhase phase : WritePhase.values()) {
            phases.put(
                    phase,
                    new LatencyHistogram(
                            phase.label(),
                            Timer.builder("ridgeline.append.phase")
                                    .description("Time that a batch of appends spends in a phase")
                                    .tag("phase", phase.label()),
                            registry));
        }
        answered =
                Counter.builder("ridgeline.appends")
                        .description("Appends of this node's clients that the engine has answered")
                        .register(registry);
        coldLookups =
                Counter.builder("ridgeline.cold.lookups")
                        .description("Lookups for appends that may have had to wait for the disk")
                        .register(registry);
        turnAppends =
                DistributionSummary.builder("ridgeline.turn.appends")
                        .description("Appends that share a write and an fsync")
                        .register(registry);
        turnBytes =
                DistributionSummary.builder("ridgeline.turn.bytes")
                        .description("Bytes of the requests that share a write and an fsync")
                        .register(registry);
    }

    /// Registers gauges for the state of a node.
    public void register(MonitoredNode node) {
        gauge(
                "ridgeline.ready",
                "Whether the node is ready",
                () -> node.ready().getAsBoolean() ? 1 : 0);
        gauge(
                "ridgeline.queue.appends",
                "Appends that wait for a bucket or for their confirmation",
                () -> node.appends().pendingAppends());
        gauge(
                "ridgeline.queue.bytes",
                "Bytes of the appends that wait for a bucket or for their confirmation",
                () -> node.appends().pendingBytes());
        for (MemoryUse use : MemoryUse.values()) {
            MemoryShare share = node.memory().share(use);
            memory("ridgeline.memory.limit.bytes", "Limit of a share", use, share::limitBytes);
            memory("ridgeline.memory.used.bytes", "Used part of a share", use, share::usedBytes);
        }
        node.remoteNodes().onNew(target -> RemoteNodeMeters.register(target, registry));
        PluginMeters transport =
                new PluginMeters(
                        "transport",
                        () -> ifRunning(node, RunningNode::transportMeters, List.of()),
                        registry);
        PluginMeters topology =
                new PluginMeters(
                        "topology",
                        () -> ifRunning(node, RunningNode::topologyMeters, List.of()),
                        registry);
        // Each scrape reads this gauge, and thereby refreshes the meters of the plugins.
        gauge(
                "ridgeline.members.connected",
                "Other nodes that this node is connected to",
                () -> {
                    transport.refresh();
                    topology.refresh();
                    return ifRunning(node, RunningNode::connectedNodes, 0);
                });
        gauge("ridgeline.subscriptions", "Open subscriptions", () -> node.subscriptions().count());
        gauge(
                "ridgeline.partitions.coordinated",
                "Partitions that this node coordinates",
                () -> partitions(node).filter(NodeMetrics::isCoordinated).count());
        gauge(
                "ridgeline.partitions.recovered",
                "Partitions on this node that have given up events as a last resort",
                () ->
                        partitions(node)
                                .filter(each -> each.published().historyOfLastLoss() > 0)
                                .count());
        registerQuorums(node);
        registerSchemas(node.validator());
        gauge(
                "ridgeline.watermark.events",
                "Confirmed events of all partitions",
                () ->
                        partitions(node)
                                .mapToLong(each -> each.published().lastSequence() + 1)
                                .sum());
    }

    private void registerSchemas(SchemaValidator validator) {
        FunctionCounter.builder(
                        "ridgeline.schema.mismatches", validator, SchemaValidator::mismatches)
                .description("Events that did not match their schema, or named an unknown one")
                .register(registry);
        FunctionCounter.builder("ridgeline.schema.unchecked", validator, SchemaValidator::unchecked)
                .description("Events whose schema this node could not load")
                .register(registry);
    }

    private void registerQuorums(MonitoredNode node) {
        Supplier<Stream<QuorumInUse>> quorums =
                () ->
                        partitions(node)
                                .map(each -> each.published().quorum())
                                .filter(quorum -> quorum.write() > 0);
        gauge(
                "ridgeline.quorum.write",
                "Lowest write quorum of the partitions on this node",
                () -> quorums.get().mapToInt(QuorumInUse::write).min().orElse(0));
        for (QuorumInUse.Reduction reduction : QuorumInUse.Reduction.values()) {
            Gauge.builder(
                            "ridgeline.quorum.partitions",
                            () ->
                                    quorums.get()
                                            .filter(quorum -> quorum.reduction() == reduction)
                                            .count())
                    .description("Partitions on this node, by the reason for a reduced quorum")
                    .tag("reduction", reduction.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
    }

    /// Registers the counter of denied calls.
    public void register(AccessControl access) {
        FunctionCounter.builder("ridgeline.denied.calls", access, AccessControl::deniedCalls)
                .description("Calls without valid credentials or without the necessary rights")
                .register(registry);
    }

    /// Registers the number of connections.
    public void register(ClientBudget clients) {
        Gauge.builder("ridgeline.client.connections", clients::connections)
                .description("Connections to the gRPC port and to the management port")
                .register(registry);
    }

    private void memory(String name, String description, MemoryUse use, Supplier<Number> bytes) {
        Gauge.builder(name, bytes)
                .description(description + " of the node's memory")
                .tag("use", use.name().toLowerCase(Locale.ROOT))
                .register(registry);
    }

    private static <T> T ifRunning(MonitoredNode node, Function<RunningNode, T> read, T otherwise) {
        RunningNode running = node.running();
        return running == null ? otherwise : read.apply(running);
    }

    private static Stream<Partition> partitions(MonitoredNode node) {
        return ifRunning(
                node, running -> running.partitions().all().stream(), Stream.<Partition>empty());
    }

    private static boolean isCoordinated(Partition partition) {
        return partition.published().role() == Role.COORDINATING;
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }

    Takeovers takeovers() {
        return takeovers;
    }

    /// Adds the latencies and the rate of appends to a sample. Called by one thread.
    void addLatencies(NodeDetails.Builder sample, long nowNanos) {
        sample.setAppendLatency(appendLatency.sample())
                .setAppendsPerSecond(appendRate.add(answered.count(), nowNanos));
        sample.getDiskBuilder().setSync(syncs.sample());
        phases.values().forEach(phase -> sample.addPhases(phase.sample()));
    }

    @Override
    public Tracer tracer() {
        return tracer;
    }

    @Override
    public void onAnswered(ShardLoop loop, int appends, PhaseTimes times) {
        answered.increment(appends);
        appendLatency.record(times.totalNanos());
        times.forEach((phase, startedAt, endedAt) ->
                Objects.requireNonNull(phases.get(phase)).record(endedAt - startedAt));
    }

    @Override
    public void onColdLookups(int lookups) {
        coldLookups.increment(lookups);
    }

    @Override
    public void onTurn(ShardLoop loop, int appends, int bytes) {
        turnAppends.record(appends);
        turnBytes.record(bytes);
    }

    @Override
    public void onSynced(ShardLoop loop, long nanos) {
        syncs.record(nanos);
    }

    @Override
    public void onLoopFailed(ShardLoop loop, Throwable failure) {
        count("loop.failed").increment();
    }

    private Counter count(String kind) {
        return Counter.builder("ridgeline.engine.events")
                .description("Changes of state and refusals in the engine")
                .tag("kind", kind)
                .register(registry);
    }

    @Override
    public void onEvent(ShardLoop loop, EngineEvent event) {
        count(event.getClass().getSimpleName()).increment();
        LOG.debugf("bucket %d: %s", loop.bucketNumber(), event);
        events.add(event);
        takeovers.onEvent(event);
    }

    /// Writes pending log lines.
    public void flush() {
        events.flush();
    }
}
