package io.ridgeline.client;

import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.NodeErasure;
import java.time.Instant;
import java.util.List;

/// A report of how far each node has got with destroying erased content. It covers all erasures
/// that were acknowledged before it was requested.
///
/// @param time the time of the node that has issued it
/// @param nodes all nodes of the cluster, sorted by name
/// @param outOfReach human-readable descriptions of the places that may hold copies, and that
///   Ridgeline cannot reach
public record ErasureReceipt(Instant time, List<NodeState> nodes, List<String> outOfReach) {

    /// The progress of a node in destroying erased content. This type may grow in later releases.
    public enum State {
        /// The node has destroyed all erased content.
        FINISHED,
        /// The node is catching up, or still destroying content.
        PENDING,
        /// The node has not answered, and continues when it returns.
        UNREACHABLE,
        /// The node's storage plugin cannot erase. The node hides the content, but keeps it.
        UNSUPPORTED
    }

    /// The progress of the erasures on one node.
    ///
    /// @param node the name of the node
    /// @param state its progress
    /// @param storage the name of its storage plugin; empty if it has not answered
    /// @param pendingPartitions the partitions whose replica on this node is not finished
    public record NodeState(
            String node, State state, String storage, List<Integer> pendingPartitions) {}

    /// Creates a receipt with unmodifiable copies of the lists.
    public ErasureReceipt {
        nodes = List.copyOf(nodes);
        outOfReach = List.copyOf(outOfReach);
    }

    /// {@return whether every node has destroyed all erased content}
    public boolean isFinished() {
        return nodes.stream().allMatch(node -> node.state() == State.FINISHED);
    }

    /// {@return whether any node is pending or unreachable, so that a later receipt may show
    /// progress}
    public boolean isInProgress() {
        return nodes.stream()
                .anyMatch(
                        node -> node.state() == State.PENDING || node.state() == State.UNREACHABLE);
    }

    static ErasureReceipt of(io.ridgeline.api.v1.ErasureReceipt message) {
        return new ErasureReceipt(
                Micros.toInstant(message.getTimeMicros()),
                message.getNodesList().stream().map(ErasureReceipt::node).toList(),
                message.getOutOfReachList());
    }

    private static NodeState node(NodeErasure message) {
        State state =
                switch (message.getState()) {
                    case FINISHED -> State.FINISHED;
                    case UNREACHABLE -> State.UNREACHABLE;
                    case UNSUPPORTED -> State.UNSUPPORTED;
                    case PENDING, STATE_UNSPECIFIED, UNRECOGNIZED -> State.PENDING;
                };
        return new NodeState(
                message.getNode(), state, message.getStorage(), message.getPendingPartitionsList());
    }
}
