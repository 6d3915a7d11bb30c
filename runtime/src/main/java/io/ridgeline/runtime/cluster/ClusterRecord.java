package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Slots;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;

/// The record of a cluster: its id, founding facts, and the first place of each partition. A
/// [ClusterLayout] can move replicas later.
///
/// All nodes have the same bytes, which never change: if a slot or partition moved silently, its
/// events could not be found any more.
///
/// Layout, version 3, big-endian: u32 magic, u32 CRC32C of the rest, u16 version, 16 bytes cluster
/// id, varint length and founding facts, varint number of partitions, for each u32 partition,
/// varint bucket, varint number of replicas and each as varint index in the founding members;
/// varint number of runs of slots, for each u32 partition and varint number of slots.
///
/// Version 2 has the same layout, but its id is a hash of the founding facts, so clusters with
/// equal facts share it. A record keeps its version, also when it is copied to a new node.
public final class ClusterRecord {
    /// The name under which the storage keeps the record.
    public static final String NAME = "cluster";

    private static final int MAGIC = 0x52_4C_43_31;
    private static final int OLDEST_VERSION = 2;
    private static final int VERSION = 3;
    private static final int CHECKED_FROM = 8;

    private final int version;
    private final UUID clusterId;
    private final FoundingFacts founding;
    private final SortedMap<PartitionId, Placement> placements;
    private final int[] partitionOfSlot;

    /// The place of a partition.
    ///
    /// @param bucket the bucket that it belongs to on each of its nodes
    /// @param replicas the nodes that have a replica, in order of preference
    public record Placement(int bucket, List<NodeId> replicas) {
        public Placement {
            replicas = List.copyOf(replicas);
        }
    }

    private ClusterRecord(
            int version,
            UUID clusterId,
            FoundingFacts founding,
            SortedMap<PartitionId, Placement> placements,
            int[] partitionOfSlot) {
        this.version = version;
        this.clusterId = clusterId;
        this.founding = founding;
        this.placements = Collections.unmodifiableSortedMap(placements);
        this.partitionOfSlot = partitionOfSlot;
    }

    /// {@return the record of a new cluster, with slots and partitions spread evenly}
    ///
    /// @param clusterId a random id, so that clusters with the same facts differ
    /// @param founding facts that are [settled][FoundingFacts#settled]
    public static ClusterRecord initial(UUID clusterId, FoundingFacts founding) {
        int partitions = founding.partitions();
        List<List<NodeId>> assigned = ReplicaPlacement.of(founding);
        SortedMap<PartitionId, Placement> placements = new TreeMap<>();
        for (int i = 0; i < partitions; i++) {
            placements.put(
                    new PartitionId(i), new Placement(i % founding.buckets(), assigned.get(i)));
        }
        int[] slots = new int[Slots.COUNT];
        for (int slot = 0; slot < slots.length; slot++) {
            slots[slot] = (int) ((long) slot * partitions / Slots.COUNT);
        }
        return new ClusterRecord(VERSION, clusterId, founding, placements, slots);
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws MalformedDataException if the bytes are damaged or have an unknown version
    public static ClusterRecord decode(ByteBuffer bytes) {
        ByteBuffer whole = bytes.slice();
        if (whole.remaining() < CHECKED_FROM + 2 || whole.getInt() != MAGIC) {
            throw new MalformedDataException("the bytes are not the record of a cluster");
        }
        if (whole.getInt() != checksum(whole.slice())) {
            throw new MalformedDataException("the record of the cluster is damaged");
        }
        int version = whole.getShort();
        if (version < OLDEST_VERSION || version > VERSION) {
            throw new MalformedDataException(
                    "the record of the cluster has version %d, expected %d to %d: start the release that wrote it"
                            .formatted(version, OLDEST_VERSION, VERSION));
        }
        ByteReader in = new ByteReader(whole.slice());
        UUID clusterId = in.uuid();
        FoundingFacts founding = FoundingFacts.decode(in.raw(in.count(1)));
        List<NodeId> nodes = founding.nodes();
        SortedMap<PartitionId, Placement> placements = new TreeMap<>();
        for (int left = in.count(7); left > 0; left--) {
            PartitionId partition = new PartitionId(in.u32());
            placements.put(partition, new Placement(bucket(in, founding), replicas(in, nodes)));
        }
        return new ClusterRecord(version, clusterId, founding, placements, slots(in, placements));
    }

    private static int bucket(ByteReader in, FoundingFacts founding) {
        int bucket = in.small();
        if (bucket >= founding.buckets()) {
            throw new MalformedDataException(
                    "bucket " + bucket + ", expected one of " + founding.buckets());
        }
        return bucket;
    }

    private static List<NodeId> replicas(ByteReader in, List<NodeId> nodes) {
        int count = in.count(1);
        List<NodeId> replicas = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int place = in.small();
            if (place >= nodes.size()) {
                throw new MalformedDataException(
                        "member " + place + ", expected one of " + nodes.size());
            }
            replicas.add(nodes.get(place));
        }
        return replicas;
    }

    private static int[] slots(ByteReader in, SortedMap<PartitionId, Placement> placements) {
        int[] slots = new int[Slots.COUNT];
        int slot = 0;
        for (int left = in.count(5); left > 0; left--) {
            int partition = in.u32();
            long end = (long) slot + in.small();
            if (end > Slots.COUNT || !placements.containsKey(new PartitionId(partition))) {
                throw new MalformedDataException(
                        "slots up to " + end + " in partition " + partition);
            }
            Arrays.fill(slots, slot, (int) end, partition);
            slot = (int) end;
        }
        if (slot != Slots.COUNT) {
            throw new MalformedDataException(
                    "the record of the cluster has " + slot + " slots, expected " + Slots.COUNT);
        }
        return slots;
    }

    /// {@return the record as bytes; equal records have equal bytes}
    public ByteBuffer encode() {
        ByteWriter out = new ByteWriter(1_024 + 16 * placements.size());
        out.u32(MAGIC);
        out.u32(0);
        out.u8(0);
        out.u8(version);
        out.uuid(clusterId);
        out.sized(founding.encode());
        List<NodeId> nodes = founding.nodes();
        out.varint(placements.size());
        placements.forEach((partition, placement) -> {
            out.u32(partition.value());
            out.varint(placement.bucket());
            out.varint(placement.replicas().size());
            placement.replicas().forEach(node -> out.varint(nodes.indexOf(node)));
        });
        encodeSlots(out);
        ByteBuffer bytes = out.finish();
        int length = bytes.remaining();
        bytes.putInt(4, checksum(bytes.slice(CHECKED_FROM, length - CHECKED_FROM)));
        return bytes;
    }

    private void encodeSlots(ByteWriter out) {
        List<int[]> runs = new ArrayList<>();
        int first = 0;
        for (int slot = 1; slot <= Slots.COUNT; slot++) {
            if (slot == Slots.COUNT || partitionOfSlot[slot] != partitionOfSlot[first]) {
                runs.add(new int[] {partitionOfSlot[first], slot - first});
                first = slot;
            }
        }
        out.varint(runs.size());
        for (int[] run : runs) {
            out.u32(run[0]);
            out.varint(run[1]);
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /// {@return the id of the cluster, which all messages and calls contain}
    public UUID clusterId() {
        return clusterId;
    }

    /// {@return the founding facts}
    public FoundingFacts founding() {
        return founding;
    }

    /// {@return the number of buckets}
    public int buckets() {
        return founding.buckets();
    }

    /// {@return the place of each partition}
    public SortedMap<PartitionId, Placement> placements() {
        return placements;
    }

    /// {@return the partitions of a bucket, each with the nodes that have a replica}
    public SortedMap<PartitionId, List<NodeId>> replicasOfBucket(int bucket) {
        SortedMap<PartitionId, List<NodeId>> replicas = new TreeMap<>();
        placements.forEach((partition, placement) -> {
            if (placement.bucket() == bucket) {
                replicas.put(partition, placement.replicas());
            }
        });
        return replicas;
    }

    /// {@return the partition that a slot belongs to}
    public PartitionId partitionOfSlot(int slot) {
        return new PartitionId(partitionOfSlot[slot]);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterRecord record && encode().equals(record.encode());
    }

    @Override
    public int hashCode() {
        return clusterId.hashCode();
    }
}
