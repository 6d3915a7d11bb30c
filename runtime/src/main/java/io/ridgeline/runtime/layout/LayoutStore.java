package io.ridgeline.runtime.layout;

import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.PersistentNodeState;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.storage.EventStorage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The copy of the newest layout in the storage of this node.
public record LayoutStore(EventStorage storage) {
    private static final String LAYOUT = "layout";
    private static final String UNREPLICATED = "unreplicated";

    /// {@return the saved layout; empty before the first change}
    public Optional<ClusterLayout> load() {
        return PersistentNodeState.read(
                storage, LAYOUT, ClusterLayout::decode, ": start the release that wrote it");
    }

    /// Saves a layout durably.
    public void save(ClusterLayout layout) {
        storage.write(LAYOUT, layout.encode());
    }

    /// {@return the partitions of a bucket that no other node holds or should hold}
    ///
    /// The layout alone does not tell: the only replica may still be on its way to this node.
    public Set<PartitionId> unreplicated(ClusterRecord record, NodeId self, int bucket) {
        ClusterLayout founding = ClusterLayout.founding(record);
        ClusterLayout layout = load().orElse(founding);
        Set<PartitionId> sole = onlyOn(self, layout);
        sole.retainAll(
                storage.read(UNREPLICATED)
                        .map(LayoutStore::partitions)
                        .orElseGet(() -> onlyOn(self, founding)));
        sole.removeIf(id -> layout.bucketOf(id, record) != bucket);
        return sole;
    }

    /// {@return whether [#unreplicated] tells what the logs of this storage have shown, and not
    /// just what the founding has planned}
    public boolean hasSavedUnreplicated() {
        return storage.read(UNREPLICATED).isPresent();
    }

    private static Set<PartitionId> onlyOn(NodeId node, ClusterLayout layout) {
        Set<PartitionId> sole = new TreeSet<>(layout.placements().keySet());
        sole.removeIf(partition -> !layout.nodesOf(partition).equals(List.of(node)));
        return sole;
    }

    private static Set<PartitionId> partitions(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        Set<PartitionId> partitions = new TreeSet<>();
        for (int left = in.count(Integer.BYTES); left > 0; left--) {
            partitions.add(new PartitionId(in.u32()));
        }
        return partitions;
    }

    /// Takes the partitions off the list of unreplicated ones that another node holds in one of two
    /// layouts. A partition that comes back has an empty log here, and its events elsewhere.
    void forgetMoving(NodeId self, ClusterLayout before, ClusterLayout after) {
        Set<PartitionId> saved =
                storage.read(UNREPLICATED).map(LayoutStore::partitions).orElseGet(Set::of);
        Set<PartitionId> staying = onlyOn(self, before);
        staying.retainAll(onlyOn(self, after));
        staying.retainAll(saved);
        if (!staying.equals(saved)) {
            saveUnreplicated(List.copyOf(staying));
        }
    }

    /// Saves the partitions whose logs name no other node.
    void saveUnreplicated(List<PartitionId> partitions) {
        ByteWriter out = new ByteWriter(64);
        out.varint(partitions.size());
        partitions.forEach(partition -> out.u32(partition.value()));
        storage.write(UNREPLICATED, out.finish());
    }
}
