package io.ridgeline.simulation.client;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.MergeSource;
import io.ridgeline.engine.order.OrdinalSearch;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One partition of a merge in the process of a node. If the node cannot serve it, another replica
/// is read.
public abstract class ReplicaSource implements MergeSource {
    private static final Extent NOTHING = new Extent(0, -1, null);

    private final SimCluster cluster;
    private final SimNode node;
    private final PartitionId partition;
    private final SeededRandom random;

    /// The node whose log the last extent describes; null if none could be read.
    private @Nullable SimNode replica;

    protected ReplicaSource(
            SimCluster cluster, SimNode node, PartitionId partition, SeededRandom random) {
        this.cluster = cluster;
        this.node = node;
        this.partition = partition;
        this.random = random;
    }

    /// {@return whether the node reads its own log}
    protected boolean isLocal() {
        return node.equals(replica);
    }

    @Override
    public long start() {
        return 0;
    }

    @Override
    public Extent extent() {
        SimNode chosen = viewAt(node) == null ? random.pick(cluster.replicasOf(partition)) : node;
        PartitionView view = viewAt(chosen);
        replica = view == null ? null : chosen;
        return view == null
                ? NOTHING
                : new Extent(view.watermark().index(), view.lastVisibleSequence(), view.end());
    }

    /// {@return the state of a replica; null if it cannot be read, or has not seen all of the last
    /// recovery or restore}
    private @Nullable PartitionView viewAt(SimNode at) {
        PartitionView view = at.published(partition);
        return view != null
                        && view.readable()
                        && !view.isRestoring()
                        && view.history() == cluster.checker().historyOf(partition)
                        && view.watermark().index()
                                >= cluster.checker().order().restoreIndex(partition)
                ? view
                : null;
    }

    @Override
    public long lastUpTo(long ordinal, long lastSequence, Extent extent) {
        return new OrdinalSearch(partition, reader(), extent.lastIndex())
                .lastUpTo(ordinal, lastSequence);
    }

    private LogReader reader() {
        return Objects.requireNonNull(Objects.requireNonNull(replica).reader(partition));
    }

    @Override
    public Page read(long sequence, Extent extent, int bytesMax) {
        List<Entry> page =
                reader().transactions(sequence, Direction.FORWARD, extent.lastIndex(), bytesMax);
        cluster.checker().onRead(partition, page, sequence);
        return new Page(page, HiddenEvents.NONE);
    }

    @Override
    public @Nullable ClosedTime closed() {
        ClosedTime closed = node.closed(partition);
        return replica != null
                        && closed != null
                        && closed.history() == cluster.checker().historyOf(partition)
                ? closed
                : null;
    }

    @Override
    public void onGap() {}

    @Override
    public void onEnded(PartitionEnd end) {}
}
