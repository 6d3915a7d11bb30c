package io.ridgeline.runtime.node;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.MemoryShares;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.QuorumPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;

/// Translates the configuration into the settings of the engine.
final class EngineSettings {
    /// The maximum number of unconfirmed writes of a partition. Memory limits those of all
    /// partitions together.
    private static final int PARTITION_WRITES_MAX = 65_536;

    private EngineSettings() {}

    /// @param replicationBytes the memory that the shard may use for replication
    /// @param messageBytesMax the maximum size of a message of the transport
    static ShardSettings of(
            RidgelineConfig config,
            Incarnation self,
            int bucket,
            int buckets,
            UUID clusterId,
            SortedMap<PartitionId, List<NodeId>> replicas,
            QuorumPolicy quorum,
            long replicationBytes,
            int messageBytesMax) {
        return new ShardSettings(
                self,
                bucket,
                clusterId,
                replicas,
                quorum,
                adaptation(config.quorum()),
                limits(config.limits(), buckets, replicationBytes, messageBytesMax),
                timings(
                        config.timings(),
                        config.faultTolerance().boundTimeout(),
                        config.upgrade().finishAfter()),
                Protocol.VERSIONS,
                config.upgrade().convertOldData());
    }

    private static AdaptationPolicy adaptation(RidgelineConfig.Quorum quorum) {
        return new AdaptationPolicy(
                AdaptationPolicy.Mode.valueOf(quorum.adapt().toUpperCase(Locale.ROOT)),
                quorum.minWrite(),
                quorum.minReplicas(),
                quorum.adaptAfter().toNanos());
    }

    private static Timings timings(
            RidgelineConfig.Timings timings, Duration readIndex, Optional<Duration> finishUpgrade) {
        Timings base = Timings.DEFAULT;
        return new Timings(
                base.heartbeatNanos(),
                timings.detector().toNanos(),
                timings.lostConnection().toNanos(),
                base.stepNanos(),
                timings.takeover().toNanos(),
                base.resendNanos(),
                base.resendMaxNanos(),
                base.bufferAgeNanos(),
                timings.handBack().toNanos(),
                timings.transfer().toNanos(),
                timings.syncLate().toNanos(),
                readIndex.toNanos(),
                finishUpgrade.map(Duration::toNanos).orElse(Long.MAX_VALUE));
    }

    private static Limits limits(
            RidgelineConfig.Limits limits,
            int buckets,
            long replicationBytes,
            int messageBytesMax) {
        Limits base = Limits.DEFAULT;
        return new Limits(
                PARTITION_WRITES_MAX,
                PARTITION_WRITES_MAX,
                base.forwardedMax(),
                Math.toIntExact(limits.transactionBytes().asLongValue()),
                base.replicateBytesMax(),
                base.windowBytesMax(),
                base.windowEntriesMax(),
                base.pageBytesMax(),
                base.bulkBytesPerTurnMax(),
                base.bufferEntriesMax(),
                base.frameBytesMax(),
                messageBytesMax,
                base.digestEntriesMax(),
                base.hopsMax(),
                base.behindEntriesMax(),
                base.epochStepMax(),
                limits.copyRate().asLongValue() / buckets,
                new MemoryShares(replicationBytes / 2, replicationBytes / 4, replicationBytes / 4));
    }
}
