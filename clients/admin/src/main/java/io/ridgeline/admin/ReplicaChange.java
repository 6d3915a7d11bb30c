package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.SyncReplicaRequest;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Syncs, drains, returns or rebuilds one replica.
///
/// @param effect completes a sentence about the replica
public record ReplicaChange(int partition, String node, State state, String effect)
        implements OperationResult {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// Waiting ends if the replica or its coordinator does not respond for this long.
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// The state of the replica after the operation.
    public enum State {
        UNCHANGED,
        DRAINED,
        RETURNING,
        REBUILDING,
        SYNCING,
        SYNCED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Lets a replica catch up without a rate limit.
    public static ReplicaChange sync(OperationContext context, int partition, String node) {
        if (context.dryRun()) {
            long missing = context.replica(partition, node).missingEntries();
            return new ReplicaChange(
                    partition, node, State.UNCHANGED, "would copy %,d entries".formatted(missing));
        }
        ClusterCalls calls = context.calls();
        // The answer contains the addresses of all nodes.
        calls.status();
        SyncReplicaRequest request =
                SyncReplicaRequest.newBuilder().setPartition(partition).setNode(node).build();
        ClusterCalls.await(calls.commandAt(node, AdminGrpc.getSyncReplicaMethod(), request));
        return new ReplicaChange(partition, node, State.SYNCING, "is catching up");
    }

    /// Drains a replica, or starts to return or rebuild it.
    public static ReplicaChange run(
            OperationContext context, int partition, String node, ReplicaAction action) {
        context.admin().changeReplica(partition, node, action, context.dryRun());
        if (context.dryRun()) {
            String effect =
                    switch (action) {
                        case DRAIN -> "can be drained";
                        case RETURN -> "can return";
                        case REBUILD ->
                                "would be deleted, and copy %,d entries"
                                        .formatted(context.replica(partition, node).entries());
                    };
            return new ReplicaChange(partition, node, State.UNCHANGED, effect);
        } else if (action == ReplicaAction.DRAIN) {
            return new ReplicaChange(
                    partition,
                    node,
                    State.DRAINED,
                    "is out of service until 'ridgeline partition return'");
        }
        State state = action == ReplicaAction.RETURN ? State.RETURNING : State.REBUILDING;
        return new ReplicaChange(partition, node, state, "counts once it has caught up");
    }

    /// Waits until the replica is intact and up to date.
    ///
    /// @param progress receives the replica while it copies
    public ReplicaChange awaitCatchUp(
            OperationContext context, Consumer<ClusterHealth.Replica> progress) {
        long respondedAt = System.nanoTime();
        while (System.nanoTime() - respondedAt < PATIENCE_NANOS) {
            Optional<ClusterHealth.Replica> replica =
                    context.admin().health().replica(partition, node);
            switch (replica.map(ReplicaState::of).orElse(ReplicaState.SILENT)) {
                case INTACT -> {
                    return new ReplicaChange(partition, node, State.SYNCED, "is up to date");
                }
                case DRAINED ->
                        throw OperationException.refused(
                                "the replica is drained; run 'ridgeline partition return'");
                case SILENT, STALLED -> {}
                case JOINING, DAMAGED, BEHIND, DEGRADED -> {
                    respondedAt = System.nanoTime();
                    replica.ifPresent(progress);
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new OperationException(
                ErrorCode.TIMEOUT,
                "the replica has made no progress for a minute; 'ridgeline status' shows why");
    }

    @Override
    public String describe() {
        return "the replica of %s on %s %s"
                .formatted(PartitionNumbers.name(partition), node, effect);
    }

    @Override
    public JsonFields toJson() {
        return JsonFields.partition(partition).put("node", node).put("state", state);
    }
}
