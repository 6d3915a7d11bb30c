package io.ridgeline.runtime.layout;

import io.ridgeline.runtime.cluster.FoundingFacts;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.util.List;

/// The state of a replica, as its node reports it to a [ReplicaSurvey].
///
/// @param logVersion 0 if the replica has no log yet
/// @param voter whether it votes, and will after a restart
/// @param coordinatedEpoch the epoch in which it coordinates; 0 if it does not
/// @param entries the length of its log
/// @param entryBytes the estimated average size of an entry; 0 unless it coordinates
/// @param members the nodes that its log names
/// @param drained the nodes that an operator has taken out of service
record ReplicaReport(
        NodeId node,
        PartitionId partition,
        int logVersion,
        boolean voter,
        long coordinatedEpoch,
        long entries,
        long entryBytes,
        List<NodeId> members,
        List<NodeId> drained) {
    void encode(ByteWriter out) {
        out.u32(partition.value());
        out.varint(logVersion);
        out.u8(voter ? 1 : 0);
        out.varint(coordinatedEpoch);
        out.varint(entries);
        out.varint(entryBytes);
        out.strings(members.stream().map(NodeId::name).toList());
        out.strings(drained.stream().map(NodeId::name).toList());
    }

    static ReplicaReport decode(NodeId sender, ByteReader in) {
        return new ReplicaReport(
                sender,
                new PartitionId(in.u32()),
                in.small(),
                in.flag(),
                in.size(),
                in.size(),
                in.size(),
                in.strings().stream().map(FoundingFacts::node).toList(),
                in.strings().stream().map(FoundingFacts::node).toList());
    }
}
