package io.ridgeline.admin;

import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.Erasures;
import io.ridgeline.client.Groups;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Timers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster as the operations of one command or request see it. Its state is fetched once, since
/// that takes seconds while a node is down. Not thread-safe.
public final class OperationContext {
    private final RidgelineClient client;
    private final Admin admin;
    private final boolean dryRun;
    private @Nullable ClusterHealth health;
    private @Nullable QuorumRecovery recovery;

    /// Creates a context.
    ///
    /// @param dryRun whether the operations change nothing
    public OperationContext(RidgelineClient client, boolean dryRun) {
        this.client = client;
        this.admin = Admin.of(client);
        this.dryRun = dryRun;
    }

    /// {@return the partitions with events, without the system partition}
    public List<Integer> partitions() {
        return List.copyOf(calls().partitions());
    }

    Admin admin() {
        return admin;
    }

    ClusterCalls calls() {
        return admin.calls();
    }

    Erasures erasures() {
        return client.erasures();
    }

    Groups groups() {
        return client.groups();
    }

    Timers timers() {
        return client.timers();
    }

    boolean dryRun() {
        return dryRun;
    }

    ClusterHealth health() {
        if (health == null) {
            health = admin.health();
        }
        return health;
    }

    QuorumRecovery recovery() {
        if (recovery == null) {
            recovery = admin.recovery();
        }
        return recovery;
    }

    /// {@return a replica as its coordinator sees it}
    ClusterHealth.Replica replica(int partition, String node) {
        return health().replica(partition, node)
                .orElseThrow(() ->
                        OperationException.refused(
                                "%s has no coordinator, or no replica on %s; see 'ridgeline status'"
                                        .formatted(PartitionNumbers.name(partition), node)));
    }
}
