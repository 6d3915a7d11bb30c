package io.ridgeline.runtime.shard;

import io.ridgeline.engine.PartitionView;
import io.ridgeline.engine.QuorumInUse;
import io.ridgeline.engine.Role;
import io.ridgeline.engine.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition as seen by readers and routing. Its state is a volatile field that only the shard's
/// thread writes (R-PE-3).
public final class Partition {
    /// Receives a call after new events were confirmed.
    public interface Listener {
        /// Called on the shard's thread, so it must only schedule work.
        void onPublished(Partition partition);
    }

    private final PartitionId id;
    private final ShardLoop loop;
    private final List<NodeId> replicas;
    private final @Nullable LogReader reader;
    private Listener listener = partition -> {};

    /// The node to which the engine forwarded the last request, if only other nodes have replicas.
    private volatile @Nullable NodeId lastForwardedTo;

    private volatile PartitionView published =
            new PartitionView(
                    null,
                    0,
                    0,
                    LogPosition.NONE,
                    -1,
                    Role.NONE,
                    false,
                    SkippedEvents.NONE,
                    List.of(),
                    QuorumInUse.UNKNOWN);

    Partition(PartitionId id, ShardLoop loop, List<NodeId> replicas, @Nullable LogReader reader) {
        this.id = id;
        this.loop = loop;
        this.replicas = List.copyOf(replicas);
        this.reader = reader;
    }

    /// {@return the number of the partition}
    public PartitionId id() {
        return id;
    }

    /// {@return the loop of the partition's bucket}
    public ShardLoop loop() {
        return loop;
    }

    /// {@return the nodes that have a replica}
    public List<NodeId> replicas() {
        return replicas;
    }

    /// {@return whether this node has a replica}
    public boolean isLocal() {
        return reader != null;
    }

    /// {@return the reader of the local log}
    ///
    /// @throws IllegalStateException if the partition is not [local][#isLocal]
    public LogReader reader() {
        if (reader == null) {
            throw new IllegalStateException("partition " + id + " is not on this node");
        }
        return reader;
    }

    /// {@return the latest state that the engine published: watermark, coordinator and role}
    public PartitionView published() {
        return published;
    }

    /// {@return the node to which the engine will forward requests; null if unknown}
    public @Nullable NodeId forwardTarget() {
        NodeId coordinator = published.coordinator();
        return coordinator == null ? lastForwardedTo : coordinator;
    }

    /// Sets the only listener. Called before the shard starts.
    public void setListener(Listener only) {
        listener = only;
    }

    void onForwarded(NodeId to) {
        lastForwardedTo = to;
    }

    void publish(PartitionView state) {
        published = state;
    }

    void notifyListener() {
        listener.onPublished(this);
    }
}
