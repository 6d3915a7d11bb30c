package io.ridgeline.admin;

import io.ridgeline.admin.ClusterHealth.Quorums;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeQuorumRequest;
import io.ridgeline.client.ClusterCalls;
import org.jspecify.annotations.Nullable;

/// Changes the write quorum and the takeover quorum of a partition. They last until the number of
/// its replicas changes, or adaptive quorums change them. With N replicas, the two together must
/// exceed N, and the takeover quorum must exceed N / 2; other values are refused.
public record QuorumChange(int partition, Quorums before, Quorums after)
        implements OperationResult {
    /// {@return a change that the coordinator would accept, which has not run yet}
    ///
    /// @param write null to keep the present one
    /// @param takeover null for the smallest one that is safe
    public static QuorumChange plan(
            OperationContext context,
            int partition,
            @Nullable Integer write,
            @Nullable Integer takeover) {
        Quorums before =
                context.health()
                        .quorums(partition)
                        .orElseThrow(() ->
                                OperationException.refused(
                                        PartitionNumbers.name(partition)
                                                + " does not exist, or has no coordinator; see 'ridgeline status'"));
        int replicas = before.replicas();
        int newWrite = write == null ? before.write() : write;
        int newTakeover =
                takeover == null ? Math.max(replicas - newWrite, replicas / 2) + 1 : takeover;
        QuorumChange change =
                new QuorumChange(partition, before, new Quorums(replicas, newWrite, newTakeover));
        change.send(context, true);
        return change;
    }

    /// Makes the change, unless this is a dry run.
    public QuorumChange run(OperationContext context) {
        if (!context.dryRun()) {
            send(context, false);
        }
        return this;
    }

    private void send(OperationContext context, boolean dryRun) {
        ChangeQuorumRequest request =
                ChangeQuorumRequest.newBuilder()
                        .setPartition(partition)
                        .setWrite(after.write())
                        .setTakeover(after.takeover())
                        .setDryRun(dryRun)
                        .build();
        ClusterCalls.await(
                context.calls()
                        .commandOrDryRun(AdminGrpc.getChangeQuorumMethod(), request, dryRun));
    }

    /// {@return whether acknowledged events will be on fewer disks}
    public boolean lowersDurability() {
        return after.write() < before.write();
    }

    @Override
    public boolean changes() {
        return !before.equals(after);
    }

    @Override
    public String describe() {
        return "%s: write quorum %d → %d and takeover quorum %d → %d of %d replicas%s"
                .formatted(
                        PartitionNumbers.name(partition),
                        before.write(),
                        after.write(),
                        before.takeover(),
                        after.takeover(),
                        after.replicas(),
                        lowersDurability() ? "; new events are less durable" : "");
    }

    @Override
    public JsonFields toJson() {
        return JsonFields.partition(partition)
                .put("replicas", after.replicas())
                .put("before", toJson(before))
                .put("after", toJson(after));
    }

    private static JsonFields toJson(Quorums quorums) {
        return new JsonFields().put("write", quorums.write()).put("takeover", quorums.takeover());
    }
}
