package io.ridgeline.admin;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the replicas of all partitions, and verifies them on their nodes.
final class ClusterVerifier {
    /// A call reads about 1 MiB, and may wait some seconds for a repair.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterCalls calls;
    private final Map<String, String> addresses = new HashMap<>();
    private final SortedMap<Integer, SortedSet<String>> replicas =
            new TreeMap<>(Integer::compareUnsigned);

    /// The nodes that have timed out, which would otherwise delay every partition.
    private final Map<String, RidgelineException> silent = new HashMap<>();

    ClusterVerifier(ClusterCalls calls) {
        this.calls = calls;
        calls.partitions().forEach(partition -> replicas.put(partition, new TreeSet<>()));
        // The first answer contains the addresses of all nodes.
        learn(NodeStatus.of(calls.status()));
        ClusterCalls.await(
                        calls.askAll(
                                AdminGrpc.getGetStatusMethod(),
                                GetStatusRequest.getDefaultInstance()))
                .forEach(this::learn);
    }

    private void learn(GetStatusResponse status) {
        learn(NodeStatus.of(status));
        if (status.hasSystemPartition()) {
            replicas.computeIfAbsent(LayoutStatus.SYSTEM_PARTITION, number -> new TreeSet<>())
                    .addAll(status.getSystemPartition().getReplicasList());
        }
    }

    private void learn(NodeStatus status) {
        for (NodeStatus.Member member : status.members()) {
            if (!member.clientAddress().isEmpty()) {
                addresses.put(member.node(), member.clientAddress());
            }
        }
        for (NodeStatus.Partition partition : status.partitions()) {
            replicas.computeIfAbsent(partition.partition(), number -> new TreeSet<>())
                    .addAll(partition.replicas());
        }
    }

    /// {@return the partitions of clients}
    Set<Integer> partitions() {
        return replicas.headMap(LayoutStatus.SYSTEM_PARTITION).keySet();
    }

    PartitionReport verify(int partition, boolean dryRun) {
        SortedSet<String> nodes = replicas.get(partition);
        if (nodes == null) {
            throw new IllegalArgumentException(
                    "there is no partition "
                            + Integer.toUnsignedString(partition)
                            + "; 'ridgeline status' lists the partitions");
        }
        return new PartitionVerifier(partition, nodes, dryRun, this::ask).run();
    }

    private VerifyReplicaResponse ask(String node, VerifyReplicaRequest request) {
        RidgelineException timeout = silent.get(node);
        if (timeout != null) {
            throw timeout;
        }
        try {
            return ClusterCalls.await(
                    calls.askMember(
                            node,
                            addresses.getOrDefault(node, ""),
                            AdminGrpc.getVerifyReplicaMethod(),
                            request,
                            CALL_TIMEOUT));
        } catch (RidgelineException e) {
            if (e.code() == ErrorCode.TIMEOUT) {
                silent.put(node, e);
            }
            throw e;
        }
    }
}
