package io.ridgeline.runtime.cluster;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Ordinals;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The nodes that should hold each partition. This is the desired state and a routing hint: only
/// the log of a partition says which replicas count (L1).
///
/// Encoding, version 1: u8 version; varint history, version and replicas; varint number of nodes,
/// each a string name and a string zone; the names of the removed nodes; varint number of
/// partitions, for each u32 partition, varint number of nodes, and each as varint index. In version
/// 2, which is used from the first split or merge on, the [Lineage] follows. Then, unless it is its
/// rank by name, follows a byte with the number of each node, removed ones included, by name. A
/// string with the preferred zone may come last, and then the numbers are never left out.
///
/// @param history the history of the system partition in which the layout was written
/// @param version 0 for the placement of the founding, which is never stored
/// @param replicas the number of replicas of each partition of clients
/// @param zones the nodes that may hold partitions, each with its zone, which may be empty
/// @param removed the nodes that were removed or replaced
/// @param placements the nodes of each partition, the preferred coordinator first. Those of a
///   parent follow from its children (E8)
/// @param lineage the splits and merges
/// @param numbers the number of each node in its commit times, see [NodeNumbers]
/// @param preferredZone the zone whose nodes should coordinate; empty for none
public record ClusterLayout(
        int history,
        long version,
        int replicas,
        SortedMap<NodeId, String> zones,
        SortedSet<NodeId> removed,
        SortedMap<PartitionId, List<NodeId>> placements,
        Lineage lineage,
        SortedMap<NodeId, Integer> numbers,
        String preferredZone) {
    /// The partition that stores the layouts. It belongs to bucket 0.
    public static final PartitionId SYSTEM = new PartitionId(Integer.MIN_VALUE);

    private static final int SYSTEM_REPLICAS = 5;
    private static final int ENCODING = 1;
    private static final int ENCODING_WITH_LINEAGE = 2;

    public ClusterLayout {
        zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
        SortedMap<PartitionId, List<NodeId>> copy = lineage.placeParents(placements);
        copy.replaceAll((_, nodes) -> List.copyOf(nodes));
        placements = Collections.unmodifiableSortedMap(copy);
        numbers =
                Collections.unmodifiableSortedMap(
                        NodeNumbers.complete(numbers, zones.keySet(), removed));
    }

    /// {@return version 0, which all nodes derive from the record of the cluster}
    public static ClusterLayout founding(ClusterRecord record) {
        FoundingFacts facts = record.founding();
        SortedMap<NodeId, String> zones = new TreeMap<>();
        facts.members().forEach(member -> zones.put(member.node(), member.zone()));
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>();
        record.placements().forEach((id, placement) -> placements.put(id, placement.replicas()));
        int count = Math.min(zones.size(), Math.max(facts.replicas(), SYSTEM_REPLICAS));
        FoundingFacts system = new FoundingFacts(facts.cluster(), 1, 1, count, facts.members());
        placements.put(SYSTEM, ReplicaPlacement.of(system).getFirst());
        return new ClusterLayout(
                0,
                0,
                facts.replicas(),
                zones,
                new TreeSet<>(),
                placements,
                Lineage.NONE,
                new TreeMap<>(),
                "");
    }

    /// {@return the number of replicas of the system partition} It is small, and needed to repair
    /// the others, so it has more of them, unless that puts too many into one zone.
    public int systemReplicas() {
        int most = Math.min(zones.size(), Math.max(replicas, SYSTEM_REPLICAS));
        for (int count = most; count >= replicas; count--) {
            if (ZoneRisk.ofSpread(count, zones.values()).isEmpty()) {
                return count;
            }
        }
        return most;
    }

    /// {@return whether a node is in the preferred zone}
    public boolean isPreferred(NodeId node) {
        return !preferredZone.isEmpty() && preferredZone.equals(zones.get(node));
    }

    /// {@return the nodes in the preferred zone}
    public Set<NodeId> preferredNodes() {
        return nodes().stream().filter(this::isPreferred).collect(Collectors.toSet());
    }

    /// {@return this layout with other zones of the same nodes}
    public ClusterLayout withZones(SortedMap<NodeId, String> other, String preferred) {
        return new ClusterLayout(
                history,
                version,
                replicas,
                other,
                removed,
                placements,
                lineage,
                numbers,
                preferred);
    }

    /// {@return the nodes that may hold partitions, sorted}
    public Set<NodeId> nodes() {
        return zones.keySet();
    }

    /// {@return the nodes that should hold a partition; empty if it does not exist}
    public List<NodeId> nodesOf(PartitionId partition) {
        return placements.getOrDefault(partition, List.of());
    }

    /// {@return whether this layout replaces another one (L2)}
    ///
    /// The history comes first: a node that was away during a recovery of the system partition may
    /// return with versions that were lost and used again.
    public boolean isNewerThan(@Nullable ClusterLayout other) {
        return other == null
                || (history == other.history ? version > other.version : history > other.history);
    }

    /// {@return this layout with other placements}
    public ClusterLayout withPlacements(SortedMap<PartitionId, List<NodeId>> other) {
        return new ClusterLayout(
                history, version, replicas, zones, removed, other, lineage, numbers, preferredZone);
    }

    /// {@return this layout with further children}
    ///
    /// @param children the nodes of each new child
    public ClusterLayout withChildren(Lineage longer, Map<PartitionId, List<NodeId>> children) {
        SortedMap<PartitionId, List<NodeId>> more = new TreeMap<>(placements);
        more.putAll(children);
        return new ClusterLayout(
                history, version, replicas, zones, removed, more, longer, numbers, preferredZone);
    }

    /// {@return whether a partition has children, planned or not}
    public boolean isParent(PartitionId partition) {
        return !lineage.childrenOf(partition).isEmpty();
    }

    /// {@return the bucket of a partition} Children stay in the bucket of their parents.
    public int bucketOf(PartitionId partition, ClusterRecord record) {
        return partition.isSystem()
                ? 0
                : Objects.requireNonNull(record.placements().get(lineage.rootOf(partition)))
                        .bucket();
    }

    /// {@return this layout with the next version}
    ///
    /// @param systemHistory the present history of the system partition
    public ClusterLayout withNextVersion(int systemHistory) {
        return new ClusterLayout(
                Math.max(history, systemHistory),
                version + 1,
                replicas,
                zones,
                removed,
                placements,
                lineage,
                numbers,
                preferredZone);
    }

    /// {@return the layout as bytes}
    public ByteBuffer encode() {
        ByteWriter out = new ByteWriter(256 + 8 * placements.size());
        out.u8(lineage.isEmpty() ? ENCODING : ENCODING_WITH_LINEAGE);
        out.varint(history);
        out.varint(version);
        out.varint(replicas);
        out.varint(zones.size());
        zones.forEach((node, zone) -> {
            out.string(node.name());
            out.string(zone);
        });
        out.strings(removed.stream().map(NodeId::name).toList());
        List<NodeId> all = List.copyOf(nodes());
        out.varint(placements.size());
        placements.forEach((partition, nodes) -> {
            out.u32(partition.value());
            out.varint(nodes.size());
            nodes.forEach(node -> out.varint(all.indexOf(node)));
        });
        if (!lineage.isEmpty()) {
            lineage.encode(out);
        }
        if (!preferredZone.isEmpty()
                || !numbers.equals(NodeNumbers.complete(Map.of(), nodes(), removed))) {
            numbers.values().forEach(out::u8);
        }
        if (!preferredZone.isEmpty()) {
            out.string(preferredZone);
        }
        return out.finish();
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws MalformedDataException if the bytes are damaged or have another version
    public static ClusterLayout decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes.slice());
        int encoding = in.u8();
        if (encoding != ENCODING && encoding != ENCODING_WITH_LINEAGE) {
            throw new MalformedDataException(
                    "the layout has encoding " + encoding + ", expected 1 or 2");
        }
        int history = in.small();
        long version = in.size();
        int replicas = in.small();
        SortedMap<NodeId, String> zones = new TreeMap<>();
        for (int left = in.count(3); left > 0; left--) {
            zones.put(FoundingFacts.node(in.string()), in.string());
        }
        SortedSet<NodeId> removed = new TreeSet<>();
        in.strings().forEach(name -> removed.add(FoundingFacts.node(name)));
        List<NodeId> all = List.copyOf(zones.keySet());
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>();
        for (int left = in.count(6); left > 0; left--) {
            PartitionId partition = new PartitionId(in.u32());
            List<NodeId> nodes = new ArrayList<>();
            for (int count = in.count(1); count > 0; count--) {
                nodes.add(all.get(in.place(all.size())));
            }
            if (nodes.isEmpty() || Set.copyOf(nodes).size() != nodes.size()) {
                throw new MalformedDataException("partition " + partition + " is on " + nodes);
            }
            placements.put(partition, nodes);
        }
        Lineage lineage = encoding == ENCODING ? Lineage.NONE : Lineage.decode(in);
        if (!placements.keySet().containsAll(lineage.partitions())) {
            throw new MalformedDataException("the partitions " + lineage + " are not all placed");
        }
        SortedMap<NodeId, Integer> numbers =
                NodeNumbers.complete(Map.of(), zones.keySet(), removed);
        if (in.remaining() > 0) {
            numbers.replaceAll((_, _) -> in.u8() % Ordinals.NODES_MAX);
        }
        String preferredZone = in.remaining() > 0 ? in.string() : "";
        return new ClusterLayout(
                history,
                version,
                replicas,
                zones,
                removed,
                placements,
                lineage,
                numbers,
                preferredZone);
    }
}
