package io.ridgeline.runtime.node;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.Optional;
import java.util.UUID;

/// Keeps a node from starting on logs that a coordinator would raise to a newer version at once
/// (V4). That ends the way back to their release, so the operator has to agree first.
final class OldLogs {
    private OldLogs() {}

    /// @throws ConfigurationException if this node is a member of such a log
    static void refuse(LogBucket bucket, NodeId self) {
        for (PartitionId partition : bucket.partitions()) {
            PartitionLog log = bucket.open(partition);
            Configuration last = lastConfiguration(log).orElse(null);
            if (last != null && needsConsent(partition, last, self, log.state().storageId())) {
                throw new ConfigurationException(
                        "the data is from before release 0.5.0, or the upgrade to it was not finished: partition %s has log version %d, not %d. Either start the release that ran before, and upgrade step by step; or stop all nodes, copy their data, and start each with ridgeline.upgrade.convert-old-data=true, after which no earlier release can read the data. See docs/reference/old-releases.md"
                                .formatted(partition, last.logVersion(), Protocol.VERSIONS.min()));
            }
        }
    }

    /// A replica that is not a member yet may have copied only the old entries so far.
    static boolean needsConsent(
            PartitionId partition, Configuration last, NodeId self, UUID storageId) {
        return last.logVersion() < Protocol.VERSIONS.min()
                && last.followsUpgrades(partition)
                && last.names(self, storageId);
    }

    private static Optional<Configuration> lastConfiguration(PartitionLog log) {
        long lastIndex = log.state().last().index();
        try {
            return lastIndex == 0
                    ? Optional.empty()
                    : log.configuration(lastIndex)
                            .map(entry -> Configuration.decode(entry.payload()));
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            // The engine repairs it. The other logs tell the age of the data.
            return Optional.empty();
        }
    }
}
