package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Stores a new layout, after which replicas move and partitions split or merge.
///
/// @param parents the partitions that the change ends
/// @param isNew false if the layout is known to equal the one before
/// @param transfers the coordinators that a balance has moved at once
public record LayoutUpdate(
        LayoutPlan plan,
        List<Integer> parents,
        boolean dryRun,
        boolean isNew,
        List<Transfer> transfers)
        implements OperationResult {
    /// Stores a change, or plans it.
    ///
    /// @param parents the partitions that a split or merge ends; otherwise empty
    public static LayoutUpdate run(
            OperationContext context, LayoutChange change, List<Integer> parents) {
        Admin admin = context.admin();
        LayoutPlan plan = context.dryRun() ? admin.planLayout(change) : admin.changeLayout(change);
        return new LayoutUpdate(plan, parents, context.dryRun(), true, List.of());
    }

    /// {@return the same update, which knows whether it has changed the layout}
    ///
    /// @param version that of the layout before
    public LayoutUpdate comparedTo(long version) {
        return new LayoutUpdate(
                plan, parents, dryRun, plan.layout().version() != version, transfers);
    }

    /// Stores a balance, or plans it. If the layout is even already, or prefers another zone now,
    /// it moves the coordinators to the nodes that the layout prefers.
    public static LayoutUpdate balance(OperationContext context, LayoutChange balance) {
        LayoutStatus before = context.admin().layout();
        LayoutUpdate update = run(context, balance, List.of()).comparedTo(before.version());
        return update.isNew && update.plan.layout().preferredZone().equals(before.preferredZone())
                ? update
                : new LayoutUpdate(
                        update.plan,
                        List.of(),
                        update.dryRun,
                        update.isNew,
                        returnCoordinators(context, update.plan.layout()));
    }

    /// A coordinator that an operator has moved stays where it is until the layout changes.
    private static List<Transfer> returnCoordinators(
            OperationContext context, LayoutStatus layout) {
        List<String> responding =
                layout.nodes().stream()
                        .filter(LayoutStatus.Node::responds)
                        .map(LayoutStatus.Node::node)
                        .toList();
        List<Transfer> transfers = new ArrayList<>();
        for (LayoutStatus.Partition each : layout.partitions()) {
            String preferred = each.nodes().isEmpty() ? "" : each.nodes().get(0);
            if (each.partition() != LayoutStatus.SYSTEM_PARTITION
                    && !layout.hasEnded(each)
                    && !each.coordinator().equals(preferred)
                    && each.members().contains(preferred)
                    && responding.contains(preferred)
                    && context.health()
                                    .replica(each.partition(), preferred)
                                    .map(ReplicaState::of)
                                    .orElse(ReplicaState.SILENT)
                            == ReplicaState.INTACT) {
                try {
                    transfers.add(Transfer.run(context, each.partition(), preferred, false));
                } catch (RidgelineException e) {
                    throw new OperationException(
                            e.code(),
                            "%s moved, but not that of %s: %s"
                                    .formatted(
                                            Plurals.counted(transfers.size(), "coordinator"),
                                            PartitionNumbers.name(each.partition()),
                                            e.getMessage()));
                }
            }
        }
        return transfers;
    }

    @Override
    public boolean changes() {
        return isNew || !transfers.isEmpty();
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
                                time.plusMillis(999).toSeconds());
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
                + summary(plan.moves(), plan.copyTime())
                + (transfers.isEmpty()
                        ? ""
                        : "; "
                                + Plurals.counted(transfers.size(), "coordinator")
                                + (dryRun ? " to move" : " moved"));
    }

    @Override
    public List<String> details() {
        return Stream.concat(
                        plan.moves().stream().map(LayoutUpdate::describe),
                        transfers.stream().map(Transfer::describe))
                .toList();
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
                .put("moves", plan.moves(), ClusterJson::of)
                .put("copyMillis", plan.copyTime().toMillis())
                .putIfAny("children", children())
                .putIfAny("transferred", transfers.stream().map(Transfer::partition).toList());
    }
}
