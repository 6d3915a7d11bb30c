package io.ridgeline.runtime.repair;

import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.LogBucket;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Notices that the data of a starting node may be an older copy, and makes its replicas safe
/// (H20). The signs are the [FolderIdentity], and a peer that remembers a start of this node which
/// the data does not know. Thread-safe.
public final class CopyGuard {
    private static final Logger LOG = Logger.getLogger(CopyGuard.class);

    private final FolderIdentity identity;
    private final NodeId self;
    private final LongPredicate isUnknownStart;
    private final boolean isFolderCopied;

    private boolean isOlder;
    private @Nullable List<ShardLoop> loops;

    /// @param isUnknownStart whether the data knows nothing of a run with some start time
    /// @param hasData false for an empty disk, whose replicas have no vote anyway
    public CopyGuard(
            FolderIdentity identity, NodeId self, LongPredicate isUnknownStart, boolean hasData) {
        this.identity = identity;
        this.self = self;
        this.isUnknownStart = isUnknownStart;
        isFolderCopied = hasData && identity.isCopy();
        if (isFolderCopied) {
            warn("the data folder was copied or moved since this node last ran");
        }
    }

    private static void warn(String sign) {
        LOG.warnf(
                "%s, so it may lack the latest writes: replicas vote once they have caught up, and partitions without other replicas refuse positions beyond their end; see docs/operating/volume-snapshot.md",
                sign);
    }

    /// {@return whether [#secure] will change the logs}
    public boolean isFolderCopied() {
        return isFolderCopied;
    }

    /// Requires that no other node has got a partition that a copy has alone. Its new history would
    /// fence that node's replica.
    ///
    /// @param newest the newest layout that any node knows
    /// @throws ConfigurationException if that layout places such a partition elsewhere
    public void requireStillAlone(Set<PartitionId> unreplicated, ClusterLayout newest) {
        for (PartitionId partition : unreplicated) {
            List<NodeId> holders = newest.nodesOf(partition);
            if (!List.of(self).containsAll(holders)) {
                throw new ConfigurationException(
                        "the data folder is a copy in which partition %s has no other replica, but the cluster now places it on %s; if the copy is from before that change, start this node with an empty folder. If it has the latest data, delete %s"
                                .formatted(partition, holders, identity.file()));
            }
        }
    }

    /// Makes the logs of a copied folder safe, before the engine opens them. Blocks.
    ///
    /// @param unreplicated the partitions that no other node holds
    public void secure(
            LogBucket bucket, Set<PartitionId> unreplicated, long nowMillis, long ceiling) {
        if (!isFolderCopied) {
            return;
        }
        SplittableRandom random = new SplittableRandom();
        for (PartitionId partition : bucket.partitions()) {
            if (unreplicated.contains(partition)) {
                int _ = RestoredCopy.fork(bucket.open(partition), self, nowMillis, ceiling, false);
            } else {
                RestoredCopy.revokeVote(bucket.open(partition), random);
            }
        }
        bucket.sync();
    }

    /// Called once all buckets are [secured][#secure], and before their loops get any message.
    public void onOpened(List<ShardLoop> opened) {
        identity.renew();
        synchronized (this) {
            loops = List.copyOf(opened);
            if (isOlder) {
                revokeVotes(opened);
            }
        }
    }

    /// A peer remembers an earlier run of this node. Does not block.
    public synchronized void onStartRemembered(long startedAt) {
        if (isUnknownStart.test(startedAt) && !isOlder && !isFolderCopied) {
            isOlder = true;
            warn("another node remembers a run of this node that its data does not know");
            if (loops != null) {
                revokeVotes(loops);
            }
        }
    }

    private static void revokeVotes(List<ShardLoop> loops) {
        loops.forEach(loop -> loop.submit((shard, now) -> shard.onOlderCopyNoticed(now)));
    }
}
