package io.ridgeline.console;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.GroupDeletion;
import io.ridgeline.admin.GroupPause;
import io.ridgeline.admin.GroupReset;
import io.ridgeline.admin.LayoutChange;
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
import io.ridgeline.admin.ReplicaAction;
import io.ridgeline.admin.ReplicaChange;
import io.ridgeline.admin.Skip;
import io.ridgeline.admin.TimerEnd;
import io.ridgeline.admin.TimerResumption;
import io.ridgeline.admin.Transfer;
import io.ridgeline.admin.Upgrade;
import io.ridgeline.admin.Verification;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// A request for an operation, or for its dry run, which is the default.
///
/// The answer has `steps` with the effects, `problems`, whether it `changes` anything, and a
/// `token`. If an effect depends on the state of the cluster, the execution needs the token of its
/// dry run, and is refused after a change.
final class OperationRequest {
    private final RidgelineClient client;
    private final Parameters parameters;
    private final boolean dryRun;
    private final OperationContext context;
    private final List<String> steps = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private String token = "";
    private boolean changes;

    OperationRequest(RidgelineClient client, Parameters parameters) {
        this.client = client;
        this.parameters = parameters;
        dryRun = !parameters.flag("execute");
        context = new OperationContext(client, dryRun);
    }

    JsonFields run() {
        switch (parameters.required("operation")) {
            case "transfer" -> transfer();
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
            case "balance" -> balance();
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
                    report(
                            GroupReset.plan(context, sameGroup(), parameters.groupStart())
                                    .run(context));
            case "group-delete" -> report(GroupDeletion.plan(context, sameGroup()).run(context));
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
                .put("changes", changes)
                .put("steps", steps)
                .put("problems", problems)
                .put("token", token);
    }

    private void retryProcess(String key) {
        List<String> keys = key.isEmpty() ? List.of() : List.of(key);
        report(ProcessRetry.run(client, dryRun, parameters.required("process"), keys));
    }

    private void report(OperationResult result) {
        changes |= result.changes();
        steps.add(result.describe());
        steps.addAll(result.details());
        problems.addAll(result.problems());
    }

    /// The token has the partitions that the dry run has found on the node to leave.
    private void transfer() {
        String from = parameters.text("from").strip();
        List<Integer> partitions =
                from.isEmpty()
                        ? parameters.partitions()
                        : Transfer.candidates(context, from, node());
        if (!from.isEmpty()) {
            if (!parameters.text("partitions").isBlank()) {
                partitions = partitions.stream().filter(parameters.partitions()::contains).toList();
            }
            requireUnchanged(partitions.toString(), "the coordinators have changed");
        }
        List<Integer> there = Admin.of(client).health().coordinatedBy(node());
        partitions.stream()
                .filter(there::contains)
                .forEach(each ->
                        steps.add(
                                "%s coordinates %s already"
                                        .formatted(node(), PartitionNumbers.name(each))));
        forEach(
                partitions.stream().filter(each -> !there.contains(each)).toList(),
                each -> Transfer.run(context, each, node(), parameters.flag("force")));
    }

    /// {@return the name of the group, unless another one has taken it since the dry run}
    private String sameGroup() {
        requireUnchanged(
                client.groups().status(group()).created().toString(),
                "the group was deleted and created again");
        return group();
    }

    private void requireUnchanged(String state, String change) {
        token = parameters.requireToken(state, change);
    }

    private void forEachPartition(IntFunction<OperationResult> operation) {
        forEach(parameters.partitions(), operation);
    }

    private void forEach(List<Integer> partitions, IntFunction<OperationResult> operation) {
        for (int partition : partitions) {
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

    /// The token is the version of the layout at the dry run.
    private void changeLayout(LayoutChange change, Integer... parents) {
        long version = dryRun ? Admin.of(client).layout().version() : parameters.number("token");
        token = Long.toString(version);
        LayoutUpdate update =
                LayoutUpdate.run(
                                context,
                                dryRun ? change : change.ifVersion(version),
                                List.of(parents))
                        .comparedTo(version);
        if (parents.length > 0 && !update.changes()) {
            throw new ConsoleError(
                    ErrorCode.COMMAND_REFUSED, "this was done already: " + update.describe());
        }
        report(update);
    }

    /// Moving a coordinator leaves the version of the layout alone, so the token names those, too.
    private void balance() {
        long version = Admin.of(client).layout().version();
        LayoutUpdate plan =
                LayoutUpdate.balance(new OperationContext(client, true), LayoutChange.balance());
        requireUnchanged(
                version + " " + plan.transfers().stream().map(Transfer::partition).toList(),
                "the layout or its coordinators have changed");
        report(
                dryRun
                        ? plan
                        : LayoutUpdate.balance(context, LayoutChange.balance().ifVersion(version)));
    }

    private void merge(List<Integer> parents) {
        if (parents.size() != 2) {
            throw new IllegalArgumentException("a merge has two partitions; enter both numbers");
        }
        changeLayout(
                LayoutChange.merge(parents.getFirst(), parents.getLast()),
                parents.toArray(Integer[]::new));
    }

    /// It cannot be undone, so the page must not offer it while the dry run finds obstacles.
    private void finishUpgrade() {
        report(Upgrade.plan(context).run(context));
        if (dryRun && !problems.isEmpty()) {
            changes = false;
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
                        false,
                        parameters.text("token"),
                        dryRun ? "" : parameters.required("reason"));
        token = recovery.plan().token();
        report(recovery);
    }

    private void skipParked() {
        ParkedChange.Plan plan = ParkedChange.planSkip(context, group(), parkedStreams());
        requireUnchanged(plan.token(), "the parked streams have changed");
        report(plan.run(context));
    }

    /// The id keeps a stale page from ending a later timer with the same name.
    private void endTimer(boolean fires) {
        report(
                TimerEnd.plan(
                                context,
                                parameters.text("stream"),
                                parameters.text("key"),
                                parameters.text("name"),
                                parameters.id("id"),
                                fires)
                        .run(context));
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
