package io.ridgeline.runtime.read.fetch;

import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition as seen by a call that any replica may serve: the local one while there is one, and
/// otherwise that of another node. Thread-safe.
final class FetchedPartition extends Partition.View implements ReadIndexes.Elsewhere {
    private final Partition local;
    private final Fetcher fetcher;
    private final LogReader remoteReader;
    private volatile @Nullable Remote remote;
    private volatile long usedAt = System.nanoTime();

    /// The replica that is being read.
    ///
    /// @param heardAt the time at which its state arrived
    record Remote(NodeId node, PartitionView state, boolean mayHaveTrims, long heardAt) {}

    FetchedPartition(Partition local, Fetcher fetcher) {
        super(local, local.parents().stream().map(fetcher::of).toList());
        this.local = local;
        this.fetcher = fetcher;
        remoteReader = new RemoteLogReader(this, fetcher);
    }

    Partition local() {
        return local;
    }

    /// {@return whether only other nodes can serve it}
    boolean isElsewhere() {
        return !local.servesReads();
    }

    /// {@return the replica that is being read; null if none was found}
    @Nullable Remote remote() {
        return remote;
    }

    /// {@return the time at which a call last needed another node's replica}
    long usedAt() {
        return usedAt;
    }

    void onUsed() {
        usedAt = System.nanoTime();
    }

    /// Takes the state of a replica.
    ///
    /// @param isChosen whether that replica is to be read from now on
    synchronized void onState(Remote next, boolean isChosen) {
        Remote before = remote;
        boolean isSameNode = before != null && before.node().equals(next.node());
        if (!isSameNode && !isChosen) {
            return;
        }
        // Answers and changes travel in different lanes.
        if (before != null
                && isSameNode
                && before.state().readable()
                && next.state().readable()
                && before.state().history() == next.state().history()
                && before.state().watermark().index() > next.state().watermark().index()) {
            remote = new Remote(next.node(), before.state(), before.mayHaveTrims(), next.heardAt());
            return;
        }
        remote = next;
        if (before == null || !before.state().equals(next.state())) {
            local.notifyListeners();
        }
    }

    /// No replica answers. Calls in progress fail when they go on.
    synchronized void onLost() {
        Remote before = remote;
        if (before != null && before.state().readable()) {
            remote = new Remote(before.node(), before.state().removed(), true, before.heardAt());
            local.notifyListeners();
        }
    }

    @Override
    public boolean hasBegun() {
        return local.hasBegun();
    }

    @Override
    public List<Partition> begunChildren() {
        return local.begunChildren().stream().map(fetcher::of).toList();
    }

    @Override
    public @Nullable Partition childWith(int slot) {
        Partition child = local.childWith(slot);
        return child == null ? null : fetcher.of(child);
    }

    @Override
    public List<NodeId> replicas() {
        return local.replicas();
    }

    @Override
    public @Nullable NodeId coordinator() {
        return local.coordinator();
    }

    @Override
    public boolean servesReads() {
        Remote other = remote;
        return !isElsewhere() || (other != null && other.state().readable());
    }

    @Override
    public boolean isLocal() {
        return servesReads();
    }

    @Override
    public boolean isLogRemote() {
        return isElsewhere() || local.isLogRemote();
    }

    @Override
    public Deletion lastDeletion() {
        return local.lastDeletion();
    }

    @Override
    public LogReader reader() {
        return isElsewhere() ? remoteReader : local.reader();
    }

    @Override
    public PartitionView published() {
        if (!isElsewhere()) {
            return local.published();
        }
        onUsed();
        Remote other = remote;
        return other == null ? local.published().removed() : other.state();
    }

    @Override
    public @Nullable ClosedTime closed() {
        return local.closed();
    }

    @Override
    public @Nullable ReadIndex readIndex(Level level, long deadlineNanos) {
        return isElsewhere() ? fetcher.readIndex(this, level, deadlineNanos) : null;
    }
}
