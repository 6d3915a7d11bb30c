package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.UpgradeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lets the logs of all partitions use the newest version.
///
/// @param before the state before the operation
/// @param failures the reasons why partitions were not finished; null until the operation has run
public record Upgrade(
        UpgradeStatus before, @Nullable SortedMap<Integer, RidgelineException> failures)
        implements OperationResult {
    /// {@return the upgrade, which has not run yet}
    public static Upgrade plan(OperationContext context) {
        return new Upgrade(context.operations().upgradeStatus(), null);
    }

    /// Finishes the upgrade, unless it is finished.
    public Upgrade run(OperationContext context) {
        return context.dryRun() || before.isFinished()
                ? this
                : new Upgrade(before, context.operations().finishUpgrade());
    }

    @Override
    public String describe() {
        return failures != null || before.isFinished()
                ? "all logs use the newest version"
                : "all logs would switch to version " + before.newestVersion();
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
                byReason.computeIfAbsent(failure.getMessage(), _ -> new ArrayList<>())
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
                        "unfinished",
                        unfinished.entrySet(),
                        each ->
                                JsonFields.partition(each.getKey())
                                        .put("error", each.getValue().code().name())
                                        .put("message", each.getValue().getMessage()));
    }
}
