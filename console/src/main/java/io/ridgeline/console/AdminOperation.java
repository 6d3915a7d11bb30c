package io.ridgeline.console;

import io.ridgeline.client.ClusterHealth;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.LayoutPlan;
import io.ridgeline.client.LayoutStatus;
import io.ridgeline.client.Operations;
import io.ridgeline.client.PartitionReport;
import io.ridgeline.client.Position;
import io.ridgeline.client.QuorumRecovery;
import io.ridgeline.client.RecoveryPlan;
import io.ridgeline.client.ReplicaAction;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.UpgradeStatus;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One operation, or its dry run, which is the default.
///
/// The result has `steps` with the effects, `problems`, and a `token`. If an effect depends on the
/// state of the cluster, the execution needs the token of its dry run, and is refused after a
/// change.
final class AdminOperation {
    private final Operations operations;
    private final Parameters parameters;
    private final boolean dryRun;
    private final List<String> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private String token = "";
    private @Nullable ClusterHealth health;

    AdminOperation(RidgelineClient client, Parameters parameters) {
        this.parameters = parameters;
        operations = client.operations();
        dryRun = !parameters.flag("execute");
    }

    JsonObject run() {
        switch (parameters.required("operation")) {
            case "transfer" -> forEachPartition(this::transfer);
            case "sync" -> forEachPartition(this::sync);
            case "drain" -> changeReplicas(ReplicaAction.DRAIN, "goes out of service");
            case "return" -> changeReplicas(ReplicaAction.RETURN, "returns to service");
            case "rebuild" -> changeReplicas(ReplicaAction.REBUILD, "is deleted and copied anew");
            case "verify" -> forEachPartition(this::verify);
            case "add" ->
                    changeLayout(LayoutChange.add(parameters.list("nodes").toArray(String[]::new)));
            case "remove" ->
                    changeLayout(
                            LayoutChange.remove(parameters.list("nodes").toArray(String[]::new)));
            case "replace" -> changeLayout(LayoutChange.replace(node(), parameters.required("to")));
            case "move" ->
                    changeLayout(
                            LayoutChange.move(
                                    parameters.partition(), node(), parameters.required("to")));
            case "balance" -> changeLayout(LayoutChange.balance());
            case "split" ->
                    endPartition(parameters.partition(), LayoutChange.split(parameters.partition()));
            case "merge" -> merge(parameters.partitions());
            case "upgrade" -> finishUpgrade();
            case "skip" -> skip();
            case "recover" -> recover();
            case "rejoin" -> rejoin();
            default ->
                    throw new IllegalArgumentException(
                            "there is no such operation; reload the page");
        }
        return JsonObject.of(
                "dryRun", dryRun, "steps", steps, "problems", problems, "token", token);
    }

    private void forEachPartition(IntFunction<String> step) {
        for (int partition : parameters.partitions()) {
            try {
                steps.add(about(partition, step.apply(partition)));
            } catch (RidgelineException e) {
                problems.add(about(partition, "%s (%s)".formatted(e.getMessage(), e.code())));
            } catch (ConsoleError | IllegalArgumentException e) {
                problems.add(about(partition, String.valueOf(e.getMessage())));
            }
        }
    }

    private String transfer(int partition) {
        boolean force = parameters.flag("force");
        if (dryRun) {
            checkTransfer(partition, force);
        } else if (force) {
            operations.takeOver(partition, node());
        } else {
            operations.transfer(partition, node());
        }
        return node() + (dryRun ? " becomes" : " is") + " the coordinator";
    }

    private void checkTransfer(int partition, boolean force) {
        if (force
                && health().replica(partition, node()).isEmpty()
                && health().nodes(partition).contains(node())) {
            // The coordinator does not answer, and a forced transfer does not need it.
            return;
        }
        String degraded = replica(partition).degraded();
        if (!degraded.isEmpty() && !(force && degraded.equals("BEHIND"))) {
            throw refused(
                    "the replica on %s is %s; choose another one"
                            .formatted(node(), degraded.toLowerCase(Locale.ROOT)));
        }
    }

    private String sync(int partition) {
        if (dryRun) {
            return "%s copies %,d entries".formatted(node(), replica(partition).missingEntries());
        }
        operations.syncReplica(partition, node());
        return node() + " is catching up";
    }

    private void changeReplicas(ReplicaAction action, String effect) {
        forEachPartition(partition -> {
            operations.changeReplica(partition, node(), action, dryRun);
            return "the replica on %s %s".formatted(node(), effect);
        });
    }

    private String verify(int partition) {
        PartitionReport report = operations.verify(partition, dryRun);
        if (report.replicas().isEmpty()) {
            throw refused("no replica answers; start its nodes");
        }
        StringBuilder states =
                new StringBuilder("%,d entries compared".formatted(report.comparedEntries()));
        for (PartitionReport.Replica replica : report.replicas()) {
            states.append(
                    ", %s %s"
                            .formatted(
                                    replica.node(),
                                    replica.state().name().toLowerCase(Locale.ROOT)));
            Stream.concat(replica.problems().stream(), Stream.of(replica.nextStep()))
                    .filter(text -> !text.isEmpty())
                    .forEach(text -> problems.add(about(partition, replica.node() + ": " + text)));
        }
        return states.toString();
    }

    private LayoutStatus changeLayout(LayoutChange change) {
        long version = dryRun ? operations.layout().version() : parameters.number("token");
        token = Long.toString(version);
        LayoutPlan plan =
                dryRun
                        ? operations.planLayout(change)
                        : operations.changeLayout(change.ifVersion(version));
        steps.add(
                "Layout version %d: %,d replicas move, in about %,d s"
                        .formatted(
                                plan.layout().version(),
                                plan.moves().size(),
                                plan.copyTime().toSeconds()));
        for (LayoutStatus.Move move : plan.moves()) {
            steps.add(
                    about(
                            move.partition(),
                            "%s → %s, %,d bytes"
                                    .formatted(
                                            move.from().isEmpty() ? "new replica" : move.from(),
                                            move.to().isEmpty() ? "deleted" : move.to(),
                                            move.bytes())));
        }
        return plan.layout();
    }

    private void merge(List<Integer> parents) {
        if (parents.size() != 2) {
            throw new IllegalArgumentException("a merge has two partitions; enter both numbers");
        }
        endPartition(parents.getFirst(), LayoutChange.merge(parents.getFirst(), parents.getLast()));
    }

    private void endPartition(int parent, LayoutChange change) {
        LayoutStatus layout = changeLayout(change);
        for (int child : layout.partition(parent).orElseThrow().children()) {
            List<String> parents =
                    layout.partition(child).orElseThrow().parents().stream()
                            .map(String::valueOf)
                            .toList();
            steps.add(
                    about(
                            child,
                            (parents.size() == 1 ? "continues half of the keys of " : "continues the keys of ")
                                    + String.join(" and ", parents)));
        }
    }

    private void finishUpgrade() {
        UpgradeStatus status = operations.upgradeStatus();
        if (dryRun) {
            status.nodes().stream()
                    .filter(node -> !node.obstacle().isEmpty())
                    .forEach(node -> problems.add(node.member().node() + ": " + node.obstacle()));
        } else {
            operations
                    .finishUpgrade()
                    .forEach((partition, failure) ->
                            problems.add(about(partition, failure.getMessage())));
        }
        if (problems.isEmpty()) {
            steps.add(
                    "All logs %s version %d"
                            .formatted(
                                    status.isFinished() ? "already use" : "switch to",
                                    status.newestVersion()));
        }
    }

    private void skip() {
        int partition = parameters.partition();
        long sequence = parameters.number("sequence");
        String reason = parameters.required("reason");
        if (dryRun) {
            Position.Place last =
                    health().watermark(partition)
                            .orElseThrow(() ->
                                    refused(
                                            "no coordinator of this partition answers; check its number"));
            if (sequence > last.sequence()) {
                throw refused(
                        "the last sequence is %d; check the position of the event"
                                .formatted(last.sequence()));
            }
            token = Integer.toString(last.history());
        } else {
            operations.skip(
                    partition,
                    new Position.Place(Integer.parseInt(parameters.required("token")), sequence),
                    reason);
        }
        steps.add(about(partition, "a placeholder replaces the event with sequence " + sequence));
    }

    private void recover() {
        QuorumRecovery recovery = operations.recovery();
        RecoveryPlan plan =
                recovery.plan(
                        parameters.partitions(), parameters.text("node").isBlank() ? null : node());
        token = plan.token();
        Map<Integer, String> failures = new TreeMap<>(plan.obstacles());
        if (!dryRun) {
            if (!token.equals(parameters.text("token"))) {
                throw refused(
                        "nothing was changed, because the logs have changed; repeat the dry run");
            }
            failures.putAll(recovery.recover(plan, parameters.required("reason")));
        }
        failures.forEach((partition, reason) -> problems.add(about(partition, reason)));
        for (RecoveryPlan.Step step : plan.steps()) {
            if (!failures.containsKey(step.partition())) {
                steps.add(
                        about(
                                step.partition(),
                                "continues with the %,d events on %s. %,d or more are lost: any from sequence %d on that only %s had"
                                        .formatted(
                                                step.keptEvents(),
                                                step.node(),
                                                step.knownLostEvents(),
                                                step.lastSafeSequence() + 1,
                                                step.missingNodes().isEmpty()
                                                        ? "other nodes"
                                                        : String.join(
                                                                " or ", step.missingNodes()))));
            }
        }
    }

    /// A page cannot tell whether a download is safely on disk, so it deletes no last copies.
    private void rejoin() {
        QuorumRecovery recovery = operations.recovery();
        forEachPartition(partition -> {
            if (!recovery.fencedPartitions(node()).contains(partition)) {
                throw refused(node() + " has no fenced replica; see 'ridgeline status'");
            }
            long unique = recovery.export(partition, node(), _ -> {});
            if (unique > 0) {
                throw refused(
                        "only this replica has %,d events; export them with 'ridgeline partition rejoin'"
                                .formatted(unique));
            }
            if (!dryRun) {
                recovery.rejoin(partition, node());
            }
            return "the fenced replica on %s is deleted; no event is lost".formatted(node());
        });
    }

    private String node() {
        return parameters.required("node");
    }

    private ClusterHealth health() {
        if (health == null) {
            health = operations.health();
        }
        return health;
    }

    private ClusterHealth.Replica replica(int partition) {
        return health().replica(partition, node())
                .orElseThrow(() ->
                        refused(
                                "no coordinator reports a replica on %s; see the list of partitions"
                                        .formatted(node())));
    }

    private static String about(int partition, String text) {
        return (partition == LayoutStatus.SYSTEM_PARTITION
                        ? "System partition"
                        : "Partition " + partition)
                + ": "
                + text;
    }

    private static ConsoleError refused(String reason) {
        return new ConsoleError(ErrorCode.COMMAND_REFUSED, reason);
    }
}
