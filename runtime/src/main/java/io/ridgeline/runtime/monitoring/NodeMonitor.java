package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ridgeline.api.v1.BufferUsage;
import io.ridgeline.api.v1.DiskDetails;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.PeerDetails;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.config.NodeVersion;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.PeerMessages;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.retention.RetentionLoop;
import io.ridgeline.runtime.shard.EntrySizes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.subscribe.SubscriberProgress;
import io.ridgeline.runtime.subscribe.SubscriberProgress.Lag;
import io.ridgeline.runtime.timer.TimerLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.topology.Member;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Samples the state of the node on a thread of its own. The admin API, the health check and the
/// gauges all show the last sample, so they agree with each other, and answer even while a bucket
/// hangs.
public final class NodeMonitor {
    private static final Logger LOG = Logger.getLogger(NodeMonitor.class);
    private static final long STATUS_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long OUTDATED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int SAMPLES_PER_CLOCK_CHECK = 10;

    /// Limits the number of time series. Further names are counted together.
    private static final int SUBSCRIBER_NAMES_MAX = 100;

    private final MonitoredNode node;
    private final RidgelineConfig.Monitoring config;
    private final NodeMetrics metrics;
    private final SecurityChecks security;
    private final MeterRegistry registry;
    private final SampleMeters meters;
    private final GroupChecks groupChecks;
    private final GroupMeters groupMeters;
    private final RetentionChecks retentionChecks;
    private final TimerChecks timerChecks;
    private final BooleanSupplier areSchemasDamaged;
    private final BooleanSupplier haveRanksChanged;
    private final ClockOffsets clocks;
    private final Map<ShardLoop, StatusRequest> requests = new HashMap<>();
    private final SortedMap<PartitionId, PartitionMonitor> partitions = new TreeMap<>();
    private final Map<ShardLoop, BucketLoad> bucketLoads = new HashMap<>();
    private final DiskForecast forecast = new DiskForecast();
    private final RecentRate eventRate = new RecentRate(LatencyHistogram.RECENT_INTERVALS);
    private @Nullable EntrySizes sizes;
    private long samples;
    private volatile long sampledAt;
    private volatile @Nullable NodeDetails details;

    private record StatusRequest(
            CompletableFuture<SortedMap<PartitionId, PartitionStatus>> answer, long askedAt) {}

    /// Creates a monitor that is not started yet.
    public NodeMonitor(
            MonitoredNode node,
            NodeMetrics metrics,
            SecurityChecks security,
            RetentionLoop retention,
            TimerLoop timers,
            BooleanSupplier areSchemasDamaged,
            BooleanSupplier haveRanksChanged,
            MeterRegistry registry) {
        this.security = security;
        this.node = node;
        this.metrics = metrics;
        this.registry = registry;
        config = node.configuration().values().monitoring();
        meters = new SampleMeters(registry);
        groupChecks = new GroupChecks(config.stalledAfter());
        groupMeters = new GroupMeters(registry, groupChecks);
        retentionChecks = new RetentionChecks(retention, config.stalledAfter());
        retentionChecks.register(registry);
        timerChecks = new TimerChecks(timers, config.stuckAfter());
        timerChecks.register(registry);
        this.areSchemasDamaged = areSchemasDamaged;
        this.haveRanksChanged = haveRanksChanged;
        Gauge.builder("ridgeline.backup.timestamp", () -> node.lastBackupMillis().getAsLong() / 1e3)
                .baseUnit("seconds")
                .description(
                        "The time up to which the last backup has all events; 0 if this node knows of none")
                .register(registry);
        PeerMessages messages = node.context().peerMessages();
        clocks = new ClockOffsets(messages::send, node.context().wallClock()::millis);
        messages.register(PeerMessageType.CLOCK, clocks::onMessage);
    }

    /// Starts to take samples.
    public void start() {
        node.context()
                .threads()
                .timer("monitor")
                .repeat(Duration.ZERO, config.interval(), this::run);
    }

    /// {@return the last sample; empty while the node starts}
    public Optional<NodeDetails> details() {
        NodeDetails sampled = details;
        NodeDetails last = sampled == null ? null : withPresentFacts(sampled);
        if (last == null
                || System.nanoTime() - sampledAt < config.interval().toNanos() + OUTDATED_NANOS) {
            return Optional.ofNullable(last);
        }
        // Sampling reads from the disk, too. An old sample must not pass for good health.
        return Optional.of(
                last.toBuilder()
                        .addFindings(
                                0,
                                HealthCode.DISK_STALLED.finding(
                                        last.getNode(),
                                        "the node cannot sample its state, probably because reads hang, so its figures are out of date"))
                        .build());
    }

    /// Commands for the whole cluster find the nodes by these addresses. The first sample is taken
    /// before most nodes have told theirs. `upgrade finish` shows the mismatches.
    private NodeDetails withPresentFacts(NodeDetails sampled) {
        NodeDetails.Builder present =
                sampled.toBuilder().putAllSchemaMismatches(node.validator().toleratedMismatches());
        RunningNode running = node.running();
        if (running != null) {
            for (PeerDetails.Builder peer : present.getPeersBuilderList()) {
                peer.setClientAddress(running.clientAddress(new NodeId(peer.getNode())));
            }
        }
        return present.build();
    }

    private void run() {
        RunningNode running = node.running();
        try {
            if (running != null) {
                sample(running);
            }
        } catch (RuntimeException e) {
            if (!node.context().isStopping()) {
                LOG.error("internal error while sampling the state of the node", e);
            }
        }
    }

    private void sample(RunningNode running) {
        String name = running.self().node().name();
        HealthFindings findings = new HealthFindings(name);
        samplePartitions(running, findings);
        long now = System.nanoTime();
        NodeDetails.Builder next =
                NodeDetails.newBuilder()
                        .setNode(name)
                        .setVersion(NodeVersion.release().version())
                        .setCommit(NodeVersion.release().commit())
                        .setCluster(running.clusterId())
                        .setStartedAtMillis(running.self().startedAt())
                        .setTimeMillis(node.context().wallClock().millis())
                        .addAllPeers(peers(running))
                        .setDisk(disk(running, now))
                        .addAllBuffers(buffers())
                        .setEventsPerSecond(eventRate.add(meters.events(), now))
                        .setSubscriptions(node.subscriptions().count());
        metrics.addLatencies(next, now);
        if (sizes == null) {
            sizes = new EntrySizes(running.partitions());
        }
        Map<NodeId, String> zones = running.zones();
        for (PartitionMonitor partition : partitions.values()) {
            next.addPartitions(partition.describe(sizes, metrics.takeovers()));
            partition.check(findings);
            partition.checkZones(zones, findings);
        }
        Map<String, Lag> subscribers = subscribers(now);
        findings.checkHost(
                node.health(),
                running.partitions().all().stream()
                        .filter(each -> each.published().role() == Role.COORDINATING)
                        .count());
        findings.checkDisk(next.getDisk(), config.slowSync());
        running.loops().forEach(loop -> findings.checkBackgroundWork(loop.workWithoutSpace()));
        sampleBuckets(running.loops(), findings);
        findings.checkPeers(next.getPeersList());
        findings.checkOrder(node.context().time());
        security.check(findings, now);
        findings.checkReaders(node.memory().share(MemoryUse.RESPONSES), subscribers);
        node.subscriptions()
                .roundedPositions()
                .problem(now)
                .ifPresent(problem -> findings.add(HealthCode.POSITION_ROUNDED, problem));
        List<GroupStatus> groups = node.groups().ledGroups();
        groupChecks.check(groups, findings);
        if (security.hasLogins()) {
            GroupChecks.checkOwners(groups, findings);
        }
        retentionChecks.check(findings, now);
        timerChecks.check(findings, now);
        if (areSchemasDamaged.getAsBoolean()) {
            findings.add(
                    HealthCode.SCHEMAS_DAMAGED,
                    "the schema registry may have lost a change, so it assigns no ids");
        }
        if (haveRanksChanged.getAsBoolean()) {
            findings.add(
                    HealthCode.LINK_REVISIONS_CHANGED,
                    "clients read $ce- or $et- streams, whose revisions may have changed because events were lost");
        }
        NodeDetails sample = next.addAllFindings(findings.toList()).build();
        meters.update(sample, subscribers);
        groupMeters.update(groups);
        sampledAt = System.nanoTime();
        details = sample;
    }

    /// A bucket that does not answer in time keeps its previous state, and is not asked twice.
    private void samplePartitions(RunningNode running, HealthFindings findings) {
        long startedAt = System.nanoTime();
        running.loops()
                .forEach(loop ->
                        requests.computeIfAbsent(
                                loop, _ -> new StatusRequest(loop.status(), startedAt)));
        CompletableFuture.allOf(
                        requests.values().stream()
                                .map(StatusRequest::answer)
                                .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, STATUS_WAIT_NANOS, TimeUnit.NANOSECONDS)
                .join();
        long now = System.nanoTime();
        Map.copyOf(requests)
                .forEach((loop, request) -> {
                    if (request.answer().isDone()) {
                        requests.remove(loop);
                        request.answer().join().values().stream()
                                .filter(status -> !status.planned())
                                .forEach(status -> update(status, now));
                    }
                });
        for (Partition partition : running.partitions().allIncludingSystem()) {
            StatusRequest unanswered = requests.get(partition.loop());
            if (partition.published().role() == Role.NONE) {
                partitions.remove(partition.id());
            } else if (partition.loop().failure() != null) {
                findings.add(
                        HealthCode.PARTITION_STOPPED,
                        partition.id(),
                        "internal error; restart the node");
            } else if (unanswered != null && startedAt - unanswered.askedAt() > STALLED_NANOS) {
                findings.add(
                        HealthCode.DISK_STALLED,
                        partition.id(),
                        "the thread that writes to the disk has not responded for seconds");
            }
        }
    }

    private void sampleBuckets(List<ShardLoop> loops, HealthFindings findings) {
        int cores = Runtime.getRuntime().availableProcessors();
        for (ShardLoop loop : loops) {
            BucketLoad load =
                    bucketLoads.computeIfAbsent(
                            loop,
                            _ ->
                                    new BucketLoad(
                                            loop.bucketNumber(),
                                            loops.size(),
                                            config.interval(),
                                            registry));
            load.sample(loop.cpuNanos(), System.nanoTime());
            load.check(findings, cores);
        }
    }

    private void update(PartitionStatus status, long now) {
        PartitionId id = status.partition();
        PartitionMonitor.Growth growth =
                partitions
                        .computeIfAbsent(
                                id, _ -> new PartitionMonitor(status, config.stuckAfter(), now))
                        .update(status, now);
        if (!id.isSystem()) {
            meters.count(growth);
        }
        if (status.coordinator() != null) {
            metrics.takeovers().onCoordinated(id);
        }
    }

    private List<PeerDetails> peers(RunningNode running) {
        List<NodeId> others =
                running.members().stream()
                        .map(Member::node)
                        .filter(each -> !each.equals(running.self().node()))
                        .sorted()
                        .toList();
        if (samples++ % SAMPLES_PER_CLOCK_CHECK == 0) {
            clocks.measure(others.stream().filter(running::isConnected).toList());
        }
        return others.stream()
                .map(each ->
                        PeerDetails.newBuilder()
                                .setNode(each.name())
                                .setClientAddress(running.clientAddress(each))
                                .setConnected(running.isConnected(each))
                                .setClockOffsetSeconds(clocks.offsetSeconds(each))
                                .build())
                .toList();
    }

    private DiskDetails.Builder disk(RunningNode running, long now) {
        File folder = node.configuration().dataFolder().toFile();
        return running.loops().getFirst().isStorageRemote()
                ? DiskDetails.newBuilder()
                : forecast.sample(folder.getTotalSpace(), folder.getUsableSpace(), now);
    }

    private List<BufferUsage> buffers() {
        List<BufferUsage> buffers = new ArrayList<>();
        for (MemoryUse use : MemoryUse.values()) {
            MemoryShare share = node.memory().share(use);
            buffers.add(
                    buffer(
                            use.name().toLowerCase(Locale.ROOT),
                            share.usedBytes(),
                            share.limitBytes()));
        }
        Runtime jvm = Runtime.getRuntime();
        buffers.add(buffer("heap", jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory()));
        return buffers;
    }

    private static BufferUsage buffer(String name, long usedBytes, long limitBytes) {
        return BufferUsage.newBuilder()
                .setName(name)
                .setUsedBytes(usedBytes)
                .setLimitBytes(limitBytes)
                .build();
    }

    private Map<String, Lag> subscribers(long now) {
        SortedMap<String, Lag> byName = new TreeMap<>();
        for (SubscriberProgress each : node.subscriptions().subscribers()) {
            each.measure(this::ageSeconds, config.stalledAfter(), now);
            byName.merge(each.name().isEmpty() ? "(unnamed)" : each.name(), each.lag(), Lag::plus);
        }
        SortedMap<String, Lag> limited = new TreeMap<>();
        byName.forEach((name, lag) ->
                limited.merge(
                        limited.size() < SUBSCRIBER_NAMES_MAX ? name : "(others)", lag, Lag::plus));
        return limited;
    }

    private double ageSeconds(PartitionId id, long sequence) {
        PartitionMonitor partition = partitions.get(id);
        return partition == null ? 0 : partition.ageSeconds(sequence);
    }
}
