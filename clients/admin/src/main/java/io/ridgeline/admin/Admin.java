package io.ridgeline.admin;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeReplicaRequest;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.FinishUpgradeResponse;
import io.ridgeline.api.v1.GetLayoutRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The operations on a cluster, which the `ridgeline` command and the console offer without code.
/// Most need the role `operator` or `admin`. Thread-safe.
///
/// ```java
/// try (RidgelineClient client = RidgelineClient.connect("localhost:8080")) {
///     Admin admin = Admin.of(client);
///     admin.changeLayout(LayoutChange.add("n4", "n5"));
/// }
/// ```
///
/// A command blocks until it has taken effect, at most for the timeout of the client. If it fails
/// with [io.ridgeline.client.ErrorCode#COMMAND_REFUSED], nothing was changed, and the message tells
/// what to do first. After an [io.ridgeline.client.IndeterminateException], repeat it, which is
/// always safe.
///
/// The [operations][OperationResult] that have a dry run and a description, such as [QuorumChange],
/// start from an [OperationContext].
public final class Admin {
    private final ClusterCalls calls;

    private Admin(ClusterCalls calls) {
        this.calls = calls;
    }

    /// {@return the operations on the cluster of a client} They use its connections, its login and
    /// its timeout, and fail once it is closed. Does not block.
    public static Admin of(RidgelineClient client) {
        return new Admin(ClusterCalls.of(client));
    }

    /// {@return the state of the first node that answers, and of the cluster as it sees it} Needs
    /// no role.
    public NodeStatus status() {
        return NodeStatus.of(calls.status());
    }

    /// {@return the calls that collect details, subscribers and audit records from all nodes}
    public Monitoring monitoring() {
        return new Monitoring(calls);
    }

    /// {@return the commands that manage the users of the cluster}
    public Users users() {
        return new Users(calls);
    }

    /// {@return the calls for backup and restore}
    public Backups backups() {
        return new Backups(calls);
    }

    /// {@return the nodes that should hold each partition, and the moves that are not complete}
    public LayoutStatus layout() {
        // Refreshes the routing, since the nodes that the client knows may be about to leave.
        calls.partitions();

        LayoutStatus layout =
                LayoutStatus.of(
                        ClusterCalls.await(
                                calls.askAny(
                                        AdminGrpc.getGetLayoutMethod(),
                                        GetLayoutRequest.getDefaultInstance())));
        layout.partitions().stream()
                .filter(each -> !each.parents().isEmpty() && !each.planned())
                .forEach(child -> calls.notePartition(child.partition()));
        return layout;
    }

    /// {@return the effect that a change of the layout would have, without making it}
    ///
    /// @param change the change
    public LayoutPlan planLayout(LayoutChange change) {
        return changeLayout(change, true);
    }

    /// Stores a new layout. The replicas move afterwards, while reads and writes continue. The
    /// moves are complete once [#layout] has at least the new version and is settled.
    ///
    /// @param change the change
    /// @return the effect of the change; without moves if the same change had been made before
    public LayoutPlan changeLayout(LayoutChange change) {
        return changeLayout(change, false);
    }

    private LayoutPlan changeLayout(LayoutChange change, boolean dryRun) {
        return LayoutPlan.of(
                ClusterCalls.await(
                        calls.commandOrDryRun(
                                AdminGrpc.getChangeLayoutMethod(),
                                change.request(dryRun),
                                dryRun)));
    }

    /// {@return the progress of an upgrade: the versions that the nodes support and the logs use,
    /// and any obstacles}
    ///
    /// Asks all nodes, and waits up to two seconds for those that do not answer.
    public UpgradeStatus upgradeStatus() {
        // The first answer contains the addresses of all nodes.
        NodeStatus first = status();
        SortedMap<String, NodeStatus> reports = new TreeMap<>();
        reports.put(first.node(), first);
        int systemVersion = 0;
        Set<String> systemReplicas = new TreeSet<>();
        for (GetStatusResponse status :
                ClusterCalls.await(
                        calls.askAll(
                                AdminGrpc.getGetStatusMethod(),
                                GetStatusRequest.getDefaultInstance()))) {
            reports.put(status.getNode(), NodeStatus.of(status));
            systemVersion = Math.max(systemVersion, status.getSystemPartition().getLogVersion());
            systemReplicas.addAll(status.getSystemPartition().getReplicasList());
        }
        return UpgradeStatus.of(List.copyOf(reports.values()), calls.partitions())
                .withSystemPartition(systemVersion, systemReplicas);
    }

    /// Makes another node the coordinator of a partition. Writes wait for a moment, but none fails.
    /// The partition stays there until that node stops, fails or falls sick.
    ///
    /// @param partition the number of the partition
    /// @param node the name of a node that holds the partition and has caught up
    public void transfer(int partition, String node) {
        transfer(partition, node, false);
    }

    /// Makes a node the coordinator of a partition without the consent of the previous one, which
    /// may hang. Acknowledged events are kept. Prefer [#transfer], which lets no write fail.
    ///
    /// @param partition the number of the partition
    /// @param node the name of a node that holds the partition
    public void takeOver(int partition, String node) {
        transfer(partition, node, true);
    }

    private void transfer(int partition, String node, boolean force) {
        ClusterCalls.await(
                calls.command(
                        AdminGrpc.getTransferPartitionMethod(),
                        TransferPartitionRequest.newBuilder()
                                .setPartition(partition)
                                .setNode(node)
                                .setForce(force)
                                .build()));
    }

    /// Verifies all replicas of a partition, compares them by digest, and restores damaged entries
    /// from other replicas. Reads and writes continue. Blocks until each node has read its replica,
    /// however long that takes; a node that does not answer is part of the report.
    ///
    /// @param partition the number of the partition
    /// @param dryRun whether to repair nothing
    /// @throws IllegalArgumentException if there is no such partition
    public PartitionReport verify(int partition, boolean dryRun) {
        return new ClusterVerifier(calls).verify(partition, dryRun);
    }

    /// Verifies and repairs the replicas of all partitions, one partition after the other. Blocks
    /// until all are done, while reads and writes continue. See [#verify] for the checks.
    ///
    /// @param dryRun whether to repair nothing
    /// @param reports receives the report of each partition as soon as it is done
    public void verifyAll(boolean dryRun, Consumer<PartitionReport> reports) {
        ClusterVerifier verifier = new ClusterVerifier(calls);
        verifier.partitions()
                .forEach(partition -> reports.accept(verifier.verify(partition, dryRun)));
    }

    /// {@return the state of all partitions and their replicas} Needs no role.
    ///
    /// Asks all nodes, and waits up to two seconds for those that do not answer.
    public ClusterHealth health() {
        // The answer contains the addresses of all nodes.
        status();
        return new ClusterHealth(
                ClusterCalls.await(
                        calls.askAll(
                                AdminGrpc.getGetStatusMethod(),
                                GetStatusRequest.getDefaultInstance())),
                calls.partitions());
    }

    /// {@return the last-resort commands for partitions that have lost their quorum} Asks all nodes
    /// for their state, and the commands act on that state.
    public QuorumRecovery recovery() {
        return new QuorumRecovery(calls, health());
    }

    /// Takes a replica out of service, brings it back, or starts to rebuild it; [#health] shows the
    /// progress. Refused if fewer than a quorum of intact copies would remain.
    ///
    /// @param partition the number of its partition
    /// @param node the name of its node. If that node coordinates the partition, it hands the
    ///   partition over first
    /// @param action the change
    /// @param dryRun whether only to check that the change is possible
    public void changeReplica(int partition, String node, ReplicaAction action, boolean dryRun) {
        ClusterCalls.await(
                calls.commandOrDryRun(
                        AdminGrpc.getChangeReplicaMethod(),
                        ChangeReplicaRequest.newBuilder()
                                .setPartition(partition)
                                .setNode(node)
                                .setAction(ChangeReplicaRequest.Action.valueOf(action.name()))
                                .setDryRun(dryRun)
                                .build(),
                        dryRun));
    }

    /// Hides an event that consumers cannot process. This cannot be undone.
    ///
    /// From then on, readers and subscribers get a placeholder instead, see
    /// [RecordedEvent#isSkipped]. A node that lags behind may still show the event to reads that
    /// are not linearizable.
    ///
    /// @param event the event
    /// @param reason the reason, which is stored; at most 500 characters
    public void skip(RecordedEvent event, String reason) {
        skip(event.partition(), ClusterCalls.placeOf(event), reason);
    }

    /// Hides the event at a place in a partition, because consumers cannot process it. This cannot
    /// be undone. Readers and subscribers get a [placeholder][RecordedEvent#isSkipped] instead. See
    /// [#skip(RecordedEvent, String)] for reads from a node that lags behind.
    ///
    /// @param partition the number of its partition
    /// @param place its place there. A place in another history is refused with
    ///   [io.ridgeline.client.ErrorCode#HISTORY_MISMATCH]
    /// @param reason the reason, which is stored; at most 500 characters
    public void skip(int partition, Position.Place place, String reason) {
        ClusterCalls.await(
                calls.commandOnEvent(
                        AdminGrpc.getSkipEventMethod(),
                        SkipEventRequest.newBuilder()
                                .setPartition(partition)
                                .setHistory(place.history())
                                .setSequence(place.sequence())
                                .setReason(reason)
                                .build()));
    }

    /// Finishes an upgrade: lets the logs of all partitions use the newest version, once all nodes
    /// run the new release. The nodes cannot go back to the earlier release afterwards. See
    /// [#upgradeStatus] for the obstacles.
    ///
    /// @return the reasons why partitions could not be finished, by their numbers; empty if all
    ///   logs use the newest version
    public SortedMap<Integer, RidgelineException> finishUpgrade() {
        SortedMap<Integer, RidgelineException> failures = finishUpgrade(calls.partitions());
        return failures.isEmpty()
                        && upgradeStatus().logVersions().containsKey(LayoutStatus.SYSTEM_PARTITION)
                ? finishUpgrade(List.of(LayoutStatus.SYSTEM_PARTITION))
                : failures;
    }

    private SortedMap<Integer, RidgelineException> finishUpgrade(Collection<Integer> partitions) {
        SortedMap<Integer, CompletableFuture<FinishUpgradeResponse>> answers = new TreeMap<>();
        for (int partition : partitions) {
            answers.put(
                    partition,
                    calls.command(
                            AdminGrpc.getFinishUpgradeMethod(),
                            FinishUpgradeRequest.newBuilder().setPartition(partition).build()));
        }
        SortedMap<Integer, RidgelineException> failures = new TreeMap<>();
        answers.forEach((partition, answer) -> {
            try {
                ClusterCalls.await(answer);
            } catch (RidgelineException e) {
                failures.put(partition, e);
            }
        });
        return failures;
    }

    ClusterCalls calls() {
        return calls;
    }
}
