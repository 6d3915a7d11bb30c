package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets the logs of all partitions use the newest version.
///
/// @param before the state before the operation
/// @param mismatches for each type, the events that the nodes have stored since their starts, and
///   would refuse afterwards
/// @param silentNodes the nodes that have not reported their mismatches
/// @param failures the reasons why partitions were not finished; null until the operation has run
public record Upgrade(
        UpgradeStatus before,
        SortedMap<String, Long> mismatches,
        List<String> silentNodes,
        @Nullable SortedMap<Integer, RidgelineException> failures)
        implements OperationResult {
    /// {@return the upgrade, which has not run yet}
    public static Upgrade plan(OperationContext context) {
        UpgradeStatus status = context.admin().upgradeStatus();
        SortedMap<String, Long> mismatches = new TreeMap<>();
        List<String> silent = new ArrayList<>();
        if (!status.isFinished()) {
            var answers = context.admin().monitoring().nodes();
            silent.addAll(answers.failures().keySet());
            for (NodeDetails node : answers.byNode().values()) {
                node.getSchemaMismatchesMap()
                        .forEach((type, count) -> mismatches.merge(type, count, Long::sum));
            }
        }
        return new Upgrade(status, mismatches, silent, null);
    }

    /// Finishes the upgrade, unless it is finished.
    public Upgrade run(OperationContext context) {
        return context.dryRun() || before.isFinished()
                ? this
                : new Upgrade(before, mismatches, silentNodes, context.admin().finishUpgrade());
    }

    @Override
    public boolean changes() {
        return !before.isFinished();
    }

    @Override
    public String describe() {
        return failures != null || before.isFinished()
                ? "all logs use the newest version"
                : "all logs would switch to version " + before.newestVersion();
    }

    @Override
    public List<String> details() {
        Stream<String> counted =
                mismatches.entrySet().stream()
                        .map(each ->
                                "%s of type %s did not match the registered schema; once the upgrade is finished, such appends fail"
                                        .formatted(
                                                Plurals.counted(each.getValue(), "event"),
                                                each.getKey()));
        return Stream.concat(
                        counted,
                        silentNodes.stream()
                                .map(node ->
                                        node
                                                + " has not answered, so its mismatches with schemas are unknown"))
                .toList();
    }

    @Override
    public List<String> problems() {
        if (failures == null) {
            return before.nodes().stream()
                    .filter(node -> !before.isFinished() && !node.obstacle().isEmpty())
                    .map(node -> node.member().node() + ": " + node.obstacle())
                    .toList();
        }
        SortedMap<String, List<Integer>> byReason = new TreeMap<>();
        failures.forEach((partition, failure) ->
                byReason.computeIfAbsent(failure.getMessage(), reason -> new ArrayList<>())
                        .add(partition));
        return byReason.entrySet().stream()
                .map(each -> PartitionNumbers.format(each.getValue()) + ": " + each.getKey())
                .toList();
    }

    @Override
    public JsonFields toJson() {
        Map<Integer, RidgelineException> unfinished = failures == null ? Map.of() : failures;
        return new JsonFields()
                .put("finished", failures == null ? before.isFinished() : failures.isEmpty())
                .put(
                        "schemaMismatches",
                        mismatches.entrySet(),
                        each ->
                                new JsonFields()
                                        .put("type", each.getKey())
                                        .put("events", each.getValue()))
                .put("silentNodes", silentNodes)
                .put(
                        "unfinished",
                        unfinished.entrySet(),
                        each ->
                                JsonFields.partition(each.getKey())
                                        .put("error", each.getValue().code().name())
                                        .put("message", each.getValue().getMessage()));
    }
}
