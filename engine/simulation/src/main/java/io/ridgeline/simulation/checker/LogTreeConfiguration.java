package io.ridgeline.simulation.checker;

import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.LosslessRecovery;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A configuration entry, decoded for the checker.
///
/// @param index the index of the entry
/// @param epoch the epoch of the entry; another epoch may have the same content at the same index
/// @param previous the configuration before it in this log
record LogTreeConfiguration(
        long index,
        long epoch,
        List<NodeId> nodes,
        List<UUID> storageIds,
        int write,
        int takeover,
        int logVersion,
        SkippedEvents skipped,
        List<Fork> forks,
        long recoveryEpoch,
        @Nullable LogTreeConfiguration previous) {
    LogTreeConfiguration {
        storageIds = List.copyOf(storageIds);
    }

    static LogTreeConfiguration read(Entry entry, @Nullable LogTreeConfiguration previous) {
        Configuration configuration = Configuration.decode(entry.payload());
        LosslessRecovery recovery = configuration.recovery();
        return new LogTreeConfiguration(
                entry.index(),
                entry.epoch(),
                configuration.members().stream().map(Member::node).toList(),
                configuration.members().stream().map(Member::storageId).toList(),
                configuration.quorum().write(),
                configuration.quorum().takeover(),
                configuration.logVersion(),
                configuration.skipped(),
                configuration.forks(),
                recovery == null ? 0 : recovery.epoch(),
                previous);
    }

    int countMembers(List<UUID> holders) {
        int count = 0;
        for (int i = 0; i < holders.size(); i++) {
            if (storageIds.contains(holders.get(i))) {
                count++;
            }
        }
        return count;
    }

    /// {@return whether a last-resort recovery has written it}
    boolean isFork() {
        return previous != null && forks.size() > previous.forks.size();
    }

    /// {@return whether a recovery of any kind has written it, so that the one before it does not
    /// count}
    boolean standsAlone() {
        return isFork() || (previous != null && recoveryEpoch != previous.recoveryEpoch);
    }

    /// {@return the number of these members that a change needs} (C10, F6)
    int neededFor(LogTreeConfiguration next) {
        int smaller = Math.min(write, takeover);
        boolean changesQuorums =
                write != next.write || takeover != next.takeover || !nodes.equals(next.nodes);
        return changesQuorums && smaller >= 3 && smaller < replicas()
                ? smaller
                : replicas() - takeover + 1;
    }

    int replicas() {
        return storageIds.size();
    }
}
