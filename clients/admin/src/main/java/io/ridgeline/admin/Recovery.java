package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The last resort for partitions that have lost their quorum: continues each with one log.
///
/// @param plan the partitions that are recovered, and the reasons why others are not
public record Recovery(RecoveryPlan plan, boolean dryRun) implements OperationResult {
    /// Recovers partitions, or works out the loss.
    ///
    /// @param partitions empty for all without a quorum
    /// @param from the node whose logs continue; null for the best one
    /// @param token that of the dry run, whose loss the operator has accepted
    public static Recovery run(
            OperationContext context,
            List<Integer> partitions,
            @Nullable String from,
            @Nullable String token,
            String reason) {
        QuorumRecovery recovery = context.recovery();
        RecoveryPlan plan =
                recovery.plan(
                        partitions.isEmpty() ? recovery.unavailablePartitions() : partitions, from);
        if (plan.steps().isEmpty()) {
            throw OperationException.refused(
                    plan.obstacles().isEmpty()
                            ? "all partitions have a quorum; there is nothing to recover"
                            : String.join("\n", describe(plan.obstacles())));
        } else if (context.dryRun()) {
            return new Recovery(plan, true);
        } else if (!plan.token().equals(token)) {
            throw OperationException.refused(
                    "nothing was changed: the state is not that of this token; repeat the dry run");
        }
        SortedMap<Integer, String> failures = recovery.recover(plan, reason);
        failures.putAll(plan.obstacles());
        List<RecoveryPlan.Step> done =
                plan.steps().stream()
                        .filter(step -> !failures.containsKey(step.partition()))
                        .toList();
        if (done.isEmpty()) {
            throw new OperationException(
                    ErrorCode.INDETERMINATE,
                    String.join("\n", describe(failures))
                            + "\nsee 'ridgeline status', and repeat the dry run");
        }
        return new Recovery(new RecoveryPlan(done, failures, plan.token()), false);
    }

    @Override
    public String describe() {
        return dryRun
                ? "nothing was changed"
                : "each has a single copy now. Replace the lost nodes with 'ridgeline node replace'; 'ridgeline status' lists the replicas that must rejoin";
    }

    private static List<String> describe(SortedMap<Integer, String> reasons) {
        return reasons.entrySet().stream()
                .map(each -> PartitionNumbers.name(each.getKey()) + ": " + each.getValue())
                .toList();
    }

    private static String describe(RecoveryPlan.Step step) {
        return "%s continues with the %,d events on %s. %,d or more are lost: any from sequence %d on that only %s had"
                .formatted(
                        PartitionNumbers.name(step.partition()),
                        step.keptEvents(),
                        step.node(),
                        step.knownLostEvents(),
                        step.lastSafeSequence() + 1,
                        step.missingNodes().isEmpty()
                                ? "other nodes"
                                : String.join(" or ", step.missingNodes()));
    }

    @Override
    public List<String> details() {
        return Stream.concat(
                        plan.steps().stream().map(Recovery::describe),
                        Stream.of(
                                "Lost erasures, trims and tombstones are undone, so their events can be read again. Repeat the recent ones"))
                .toList();
    }

    @Override
    public List<String> problems() {
        return describe(plan.obstacles());
    }

    @Override
    public JsonFields toJson() {
        JsonFields obstacles = new JsonFields();
        plan.obstacles()
                .forEach((partition, why) ->
                        obstacles.put(Integer.toUnsignedString(partition), why));
        return new JsonFields()
                .put("recovered", !dryRun)
                .put("token", plan.token())
                .put("partitions", plan.steps(), Recovery::toJson)
                .put("obstacles", obstacles);
    }

    private static JsonFields toJson(RecoveryPlan.Step step) {
        return JsonFields.partition(step.partition())
                .put("node", step.node())
                .put("keptEvents", step.keptEvents())
                .put("lastSafeSequence", step.lastSafeSequence())
                .put("knownLostEvents", step.knownLostEvents())
                .put("missingNodes", step.missingNodes());
    }
}
