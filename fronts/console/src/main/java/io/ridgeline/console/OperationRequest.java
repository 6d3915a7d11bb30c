package io.ridgeline.console;

import io.ridgeline.admin.GroupDeletion;
import io.ridgeline.admin.GroupPause;
import io.ridgeline.admin.GroupReset;
import io.ridgeline.admin.LayoutUpdate;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.OperationException;
import io.ridgeline.admin.OperationResult;
import io.ridgeline.admin.ParkedChange;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.admin.ProcessRetry;
import io.ridgeline.admin.QuorumChange;
import io.ridgeline.admin.Recovery;
import io.ridgeline.admin.Rejoin;
import io.ridgeline.admin.ReplicaChange;
import io.ridgeline.admin.Skip;
import io.ridgeline.admin.TimerEnd;
import io.ridgeline.admin.TimerResumption;
import io.ridgeline.admin.Transfer;
import io.ridgeline.admin.Upgrade;
import io.ridgeline.admin.Verification;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.ReplicaAction;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// A request for an operation, or for its dry run, which is the default.
///
/// The answer has `steps` with the effects, `problems`, and a `token`. If an effect depends on the
/// state of the cluster, the execution needs the token of its dry run, and is refused after a
/// change.
final class OperationRequest {
    private final RidgelineClient client;
    private final Parameters parameters;
    private final boolean dryRun;
    private final OperationContext context;
    private final List<String> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private String token = "";

    OperationRequest(RidgelineClient client, Parameters parameters) {
        this.client = client;
        this.parameters = parameters;
        dryRun = !parameters.flag("execute");
        context = new OperationContext(client, dryRun);
    }

    JsonFields run() {
        switch (parameters.required("operation")) {
            case "transfer" ->
                    forEachPartition(
                            each -> Transfer.run(context, each, node(), parameters.flag("force")));
            case "sync" -> forEachPartition(each -> ReplicaChange.sync(context, each, node()));
            case "drain" -> changeReplicas(ReplicaAction.DRAIN);
            case "return" -> changeReplicas(ReplicaAction.RETURN);
            case "rebuild" -> changeReplicas(ReplicaAction.REBUILD);
            case "verify" -> forEachPartition(each -> Verification.run(context, each));
            case "quorum" -> forEachPartition(this::changeQuorum);
            case "add" -> changeLayout(LayoutChange.add(nodes()));
            case "remove" -> changeLayout(LayoutChange.remove(nodes()));
            case "replace" -> changeLayout(LayoutChange.replace(node(), parameters.required("to")));
            case "move" ->
                    changeLayout(
                            LayoutChange.move(
                                    parameters.partition(), node(), parameters.required("to")));
            case "balance" -> changeLayout(LayoutChange.balance());
            case "split" ->
                    changeLayout(
                            LayoutChange.split(parameters.partition()), parameters.partition());
            case "merge" -> merge(parameters.partitions());
            case "upgrade" -> finishUpgrade();
            case "skip" -> skip(parameters.partition(), parameters.number("sequence"));
            case "recover" -> recover();
            case "group-pause" -> report(GroupPause.run(context, group(), true));
            case "group-resume" -> report(GroupPause.run(context, group(), false));
            case "group-retry" -> report(ParkedChange.retry(context, group(), parkedStreams()));
            case "group-skip" -> skipParked();
            case "group-reset" ->
                    report(GroupReset.plan(context, group(), parameters.groupStart()).run(context));
            case "group-delete" -> report(GroupDeletion.plan(context, group()).run(context));
            case "process-retry" -> retryProcess(parameters.text("key"));
            case "timer-cancel" -> endTimer(false);
            case "timer-fire" -> endTimer(true);
            case "timer-resume" -> report(TimerResumption.run(context));
            // A page cannot tell whether a download is safely on disk, so it deletes no last
            // copies.
            case "rejoin" ->
                    forEachPartition(each ->
                            Rejoin.plan(context, node(), List.of(each)).runWithoutLoss(context));
            default ->
                    throw new IllegalArgumentException(
                            "there is no such operation; reload the page");
        }
        return new JsonFields()
                .put("dryRun", dryRun)
                .put("steps", steps)
                .put("problems", problems)
                .put("token", token);
    }

    private void retryProcess(String key) {
        List<String> keys = key.isEmpty() ? List.of() : List.of(key);
        report(ProcessRetry.run(client, dryRun, parameters.required("process"), keys));
    }

    private void report(OperationResult result) {
        steps.add(result.describe());
        steps.addAll(result.details());
        problems.addAll(result.problems());
    }

    private void forEachPartition(IntFunction<OperationResult> operation) {
        for (int partition : parameters.partitions()) {
            try {
                report(operation.apply(partition));
            } catch (RidgelineException | OperationException | IllegalArgumentException e) {
                problems.add(
                        "%s: %s (%s)"
                                .formatted(
                                        PartitionNumbers.name(partition),
                                        e.getMessage(),
                                        ConsoleError.of(e).code()));
            }
        }
    }

    private void changeReplicas(ReplicaAction action) {
        forEachPartition(each -> ReplicaChange.run(context, each, node(), action));
    }

    private QuorumChange changeQuorum(int partition) {
        return QuorumChange.plan(
                        context, partition, parameters.count("write"), parameters.count("takeover"))
                .run(context);
    }

    private void changeLayout(LayoutChange change, Integer... parents) {
        long version = dryRun ? client.operations().layout().version() : parameters.number("token");
        token = Long.toString(version);
        report(
                LayoutUpdate.run(
                        context, dryRun ? change : change.ifVersion(version), List.of(parents)));
    }

    private void merge(List<Integer> parents) {
        if (parents.size() != 2) {
            throw new IllegalArgumentException("a merge has two partitions; enter both numbers");
        }
        changeLayout(
                LayoutChange.merge(parents.getFirst(), parents.getLast()),
                parents.toArray(Integer[]::new));
    }

    /// Without steps, the page does not offer the execution.
    private void finishUpgrade() {
        report(Upgrade.plan(context).run(context));
        if (!problems.isEmpty()) {
            steps.clear();
        }
    }

    private void skip(int partition, long sequence) {
        String reason = parameters.required("reason");
        Skip skip =
                dryRun
                        ? Skip.plan(context, partition, sequence)
                        : new Skip(
                                partition,
                                new Position.Place(
                                        Integer.parseInt(parameters.required("token")), sequence));
        token = Integer.toString(skip.place().history());
        report(skip.run(context, reason));
    }

    private void recover() {
        Recovery recovery =
                Recovery.run(
                        context,
                        parameters.partitions(),
                        parameters.text("node").isBlank() ? null : node(),
                        parameters.text("token"),
                        dryRun ? "" : parameters.required("reason"));
        token = recovery.plan().token();
        report(recovery);
    }

    private void skipParked() {
        ParkedChange.Plan plan = ParkedChange.planSkip(context, group(), parkedStreams());
        token = plan.token();
        if (!dryRun && !token.equals(parameters.text("token"))) {
            throw new ConsoleError(
                    ErrorCode.COMMAND_REFUSED,
                    "the parked streams have changed; repeat the dry run");
        }
        report(plan.run(context));
    }

    /// The id keeps a stale page from ending a later timer with the same name.
    private void endTimer(boolean fires) {
        TimerEnd end =
                TimerEnd.plan(
                                context,
                                parameters.text("stream"),
                                parameters.text("key"),
                                parameters.text("name"),
                                parameters.id("id"),
                                fires)
                        .run(context);
        (end.changes() ? steps : problems).add(end.describe());
    }

    private ParkedSelection parkedStreams() {
        // Spaces at the ends belong to the names.
        return parameters.flag("all")
                ? ParkedSelection.ALL
                : ParkedSelection.event(
                        parameters.text("stream"),
                        parameters.text("key"),
                        parameters.number("version"));
    }

    private String group() {
        return parameters.required("group");
    }

    private String node() {
        return parameters.required("node");
    }

    private String[] nodes() {
        return parameters.list("nodes").toArray(String[]::new);
    }
}
