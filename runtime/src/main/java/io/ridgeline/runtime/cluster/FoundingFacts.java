package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.topology.ClusterView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The settings that are fixed when a cluster is founded. The place of all data follows from them.
///
/// Layout, version 1: u8 version, string cluster, varint partitions, varint buckets, varint
/// replicas, varint number of members, each a string name and a string zone.
///
/// @param cluster the name of the cluster
/// @param partitions the number of partitions
/// @param buckets the number of buckets; 0 for `auto`, until the facts are [settled][#settled]
/// @param replicas the number of replicas of a partition; at most one for each member is used
/// @param members the founding members, sorted by name; empty in the configuration of a node that
///   only joins
public record FoundingFacts(
        String cluster, int partitions, int buckets, int replicas, List<FoundingMember> members) {
    private static final int VERSION = 1;

    /// The number of buckets of a single node. More help only with more processors than most nodes
    /// have.
    private static final int SINGLE_NODE_BUCKETS = 4;

    public FoundingFacts {
        members = members.stream().sorted().toList();
    }

    /// {@return the founding facts in a configuration}
    ///
    /// @param buckets 0 for `auto`
    /// @param view the view of the topology plugin, which names the founders
    public static FoundingFacts of(
            String cluster, int partitions, int buckets, int replicas, ClusterView view) {
        return new FoundingFacts(
                cluster,
                partitions,
                Math.min(buckets, partitions),
                replicas,
                view.founders().stream()
                        .map(member ->
                                new FoundingMember(
                                        member.node(),
                                        member.labels().getOrDefault(FoundingMember.ZONE, "")))
                        .toList());
    }

    /// {@return the facts with `auto` replaced by a number}
    ///
    /// @param processors the number of processors of this machine. They matter only for a single
    ///   node, since all founders must come to the same result.
    public FoundingFacts settled(int processors) {
        int suitable =
                members.size() > 1 || processors < SINGLE_NODE_BUCKETS ? 1 : SINGLE_NODE_BUCKETS;
        return new FoundingFacts(
                cluster,
                partitions,
                buckets == 0 ? Math.min(suitable, partitions) : buckets,
                Math.min(replicas, members.size()),
                members);
    }

    /// {@return the facts in which a configuration contradicts these recorded ones}
    ///
    /// Additional members are no contradiction, since they joined later. Neither are other zones,
    /// which matter only for the founding.
    public List<FactMismatch> contradictedBy(FoundingFacts configured) {
        List<FactMismatch> mismatches = new ArrayList<>();
        compare("cluster", configured.cluster, cluster, mismatches);
        compare("partitions", configured.partitions, partitions, mismatches);
        if (configured.buckets != 0) {
            compare("buckets", configured.buckets, buckets, mismatches);
        }
        compare("replicas", Math.min(configured.replicas, members.size()), replicas, mismatches);
        if (configured.mayFound() && !configured.nodes().containsAll(nodes())) {
            compare("members", names(configured), names(this), mismatches);
        }
        return mismatches;
    }

    private static void compare(
            String fact, Object here, Object there, List<FactMismatch> mismatches) {
        if (!here.equals(there)) {
            mismatches.add(new FactMismatch(fact, here.toString(), there.toString()));
        }
    }

    /// {@return all facts in which two nodes differ}
    public List<FactMismatch> differencesTo(FoundingFacts other) {
        List<FactMismatch> mismatches = new ArrayList<>();
        compare("cluster", cluster, other.cluster, mismatches);
        compare("partitions", partitions, other.partitions, mismatches);
        compare("buckets", buckets, other.buckets, mismatches);
        compare("replicas", replicas, other.replicas, mismatches);
        compare("members", withZones(this), withZones(other), mismatches);
        return mismatches;
    }

    private static String names(FoundingFacts facts) {
        return facts.members.stream()
                .map(each -> each.node().name())
                .collect(Collectors.joining(","));
    }

    private static String withZones(FoundingFacts facts) {
        return facts.members.stream()
                .map(each ->
                        each.zone().isEmpty()
                                ? each.node().name()
                                : each.node().name() + "(" + each.zone() + ")")
                .collect(Collectors.joining(","));
    }

    /// {@return whether a node with this configuration takes part in founding a cluster}
    public boolean mayFound() {
        return !members.isEmpty();
    }

    /// {@return these facts for a node that only joins, and so need not know the founders}
    public FoundingFacts withoutMembers() {
        return new FoundingFacts(cluster, partitions, buckets, replicas, List.of());
    }

    /// {@return the configured facts that must fit the record of a cluster} Once it has a layout,
    /// the founders may be gone.
    public FoundingFacts given(@Nullable ClusterLayout layout) {
        return layout == null ? this : withoutMembers();
    }

    /// {@return the founding members}
    public List<NodeId> nodes() {
        return members.stream().map(FoundingMember::node).toList();
    }

    /// {@return the facts as bytes; equal facts have equal bytes}
    public ByteBuffer encode() {
        ByteWriter out = new ByteWriter(64 + 32 * members.size());
        out.u8(VERSION);
        out.string(cluster);
        out.varint(partitions);
        out.varint(buckets);
        out.varint(replicas);
        out.varint(members.size());
        for (FoundingMember each : members) {
            out.string(each.node().name());
            out.string(each.zone());
        }
        return out.finish();
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws MalformedDataException if the bytes are damaged or have another version
    public static FoundingFacts decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedDataException(
                    "founding facts have version " + version + ", expected " + VERSION);
        }
        String cluster = in.string();
        int partitions = in.small();
        int buckets = in.small();
        int replicas = in.small();
        int count = in.count(3);
        List<FoundingMember> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new FoundingMember(node(in.string()), in.string()));
        }
        return new FoundingFacts(cluster, partitions, buckets, replicas, members);
    }

    /// {@return the node with a decoded name}
    ///
    /// @throws MalformedDataException if the name is not valid
    public static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException e) {
            MalformedDataException failure =
                    new MalformedDataException(String.valueOf(e.getMessage()));
            failure.initCause(e);
            throw failure;
        }
    }
}
