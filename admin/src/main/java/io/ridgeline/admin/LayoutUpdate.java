package io.ridgeline.admin;

import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.LayoutPlan;
import io.ridgeline.client.LayoutStatus;
import io.ridgeline.client.Operations;
import java.time.Duration;
import java.util.List;

/// Stores a new layout, after which replicas move and partitions split or merge.
///
/// @param parents the partitions that the change ends
public record LayoutUpdate(LayoutPlan plan, List<Integer> parents, boolean dryRun)
        implements OperationResult {
    /// Stores a change, or plans it.
    ///
    /// @param parents the partitions that a split or merge ends; otherwise empty
    public static LayoutUpdate run(
            OperationContext context, LayoutChange change, List<Integer> parents) {
        Operations operations = context.operations();
        return new LayoutUpdate(
                context.dryRun() ? operations.planLayout(change) : operations.changeLayout(change),
                parents,
                context.dryRun());
    }

    /// {@return the size and the duration of some moves}
    public static String summary(List<LayoutStatus.Move> moves, Duration time) {
        return moves.isEmpty()
                ? "no replica to move"
                : "%,d %s to move, about %,.1f MB and %,d s"
                        .formatted(
                                moves.size(),
                                moves.size() == 1 ? "replica" : "replicas",
                                moves.stream().mapToLong(LayoutStatus.Move::bytes).sum() / 1e6,
                                Math.ceilDiv(time.toMillis(), 1_000));
    }

    private List<Integer> children() {
        return parents.stream()
                .flatMap(parent -> plan.layout().partition(parent).stream())
                .flatMap(parent -> parent.children().stream())
                .distinct()
                .toList();
    }

    @Override
    public String describe() {
        String lineage =
                parents.size() == 1
                        ? "partition %s continues in %s; "
                        : "partitions %s continue in %s; ";
        return (parents.isEmpty()
                        ? ""
                        : lineage.formatted(
                                PartitionNumbers.list(parents), PartitionNumbers.list(children())))
                + summary(plan.moves(), plan.copyTime());
    }

    @Override
    public List<String> details() {
        return plan.moves().stream().map(LayoutUpdate::describe).toList();
    }

    private static String describe(LayoutStatus.Move move) {
        return "%s: %s → %s, %,d bytes"
                .formatted(
                        PartitionNumbers.name(move.partition()),
                        move.from().isEmpty() ? "new replica" : move.from(),
                        move.to().isEmpty() ? "deleted" : move.to(),
                        move.bytes());
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields()
                .put("version", plan.layout().version())
                .put("dryRun", dryRun)
                .put("moves", plan.moves(), ClientJson::of)
                .put("copyMillis", plan.copyTime().toMillis())
                .putIfAny("children", children());
    }
}
