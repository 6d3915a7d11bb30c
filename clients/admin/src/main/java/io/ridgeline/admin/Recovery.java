package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Continues partitions that have lost their quorum: without loss if the replicas that answer have
/// every acknowledged event, and otherwise, as a last resort, each with one log.
///
/// @param plan the partitions that are recovered, and the reasons why others are not
public record Recovery(RecoveryPlan plan, boolean dryRun) implements OperationResult {
    private static final String MAY_LOSE =
            "the replicas that answer may lack acknowledged events; see the loss with --dry-run, and accept it with --accept-loss";

    /// Recovers partitions, or works out the loss.
    ///
    /// @param partitions empty for all without a quorum
    /// @param from the node whose logs continue; null for the best one
    /// @param isLastResort whether to begin a new history even where nothing seems to be lost
    /// @param token that of the dry run, whose loss the operator has accepted
    public static Recovery run(
            OperationContext context,
            List<Integer> partitions,
            @Nullable String from,
            boolean isLastResort,
            @Nullable String token,
            String reason) {
        QuorumRecovery recovery = context.recovery();
        RecoveryPlan plan = requirePlan(recovery, partitions, from, isLastResort);
        if (context.dryRun()) {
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
            throw unknownOutcome(failures);
        }
        return new Recovery(new RecoveryPlan(done, failures, plan.token()), false);
    }

    /// Recovers the partitions that lose nothing by it, and reports the others as problems.
    ///
    /// @param partitions empty for all without a quorum
    /// @param from a node on the side that is to go on; null unless both sides of a cut answer
    /// @param consent runs before the first change, and throws to prevent it
    public static Recovery runWithoutLoss(
            OperationContext context,
            List<Integer> partitions,
            @Nullable String from,
            Runnable consent) {
        QuorumRecovery recovery = context.recovery();
        RecoveryPlan plan = requirePlan(recovery, partitions, from, false);
        if (plan.steps().stream().noneMatch(RecoveryPlan.Step::lossless)) {
            throw OperationException.refused("nothing was changed: " + MAY_LOSE);
        }
        consent.run();
        SortedMap<Integer, RecoveryPlan.Step> done = new TreeMap<>(Integer::compareUnsigned);
        SortedMap<Integer, String> failures = new TreeMap<>(Integer::compareUnsigned);
        // A recovered parent may end, and its children then begin without a quorum.
        for (int before = -1; done.size() > before; ) {
            before = done.size();
            failures = recovery.recoverWithoutLoss(plan);
            failures.putAll(plan.obstacles());
            for (RecoveryPlan.Step step : plan.steps()) {
                if (!step.lossless()) {
                    failures.put(step.partition(), MAY_LOSE);
                } else if (!failures.containsKey(step.partition())) {
                    done.put(step.partition(), step);
                }
            }
            if (done.size() > before) {
                recovery = context.admin().recovery();
                List<Integer> left = new ArrayList<>(recovery.unavailablePartitions());
                left.removeIf(each ->
                        done.containsKey(each)
                                || !(partitions.isEmpty() || partitions.contains(each)));
                plan = recovery.plan(left, from);
            }
        }
        if (done.isEmpty()) {
            throw unknownOutcome(failures);
        }
        return new Recovery(new RecoveryPlan(List.copyOf(done.values()), failures, ""), false);
    }

    private static RecoveryPlan requirePlan(
            QuorumRecovery recovery,
            List<Integer> partitions,
            @Nullable String from,
            boolean isLastResort) {
        RecoveryPlan plan =
                recovery.plan(
                        partitions.isEmpty() ? recovery.unavailablePartitions() : partitions,
                        from,
                        isLastResort);
        if (plan.steps().isEmpty()) {
            throw OperationException.refused(
                    plan.obstacles().isEmpty()
                            ? "all partitions have a quorum; there is nothing to recover"
                            : String.join("\n", describe(plan.obstacles())));
        }
        return plan;
    }

    private static OperationException unknownOutcome(SortedMap<Integer, String> failures) {
        return new OperationException(
                ErrorCode.INDETERMINATE,
                String.join("\n", describe(failures))
                        + "\nsee 'ridgeline status', and repeat the dry run");
    }

    @Override
    public String describe() {
        if (plan.isLossless()) {
            return dryRun
                    ? "nothing was changed, and the recovery would lose nothing"
                    : "nothing was lost. Once the missing nodes are back, run 'ridgeline partition return --all --in-zone ZONE'";
        }
        return dryRun
                ? "nothing was changed"
                : "each has a single copy now. Replace the lost nodes with 'ridgeline node replace'; 'ridgeline status' lists the replicas that must rejoin";
    }

    private static List<String> describe(SortedMap<Integer, String> reasons) {
        Map<String, List<Integer>> byReason = new LinkedHashMap<>();
        reasons.forEach((partition, reason) ->
                byReason.computeIfAbsent(reason, any -> new ArrayList<>()).add(partition));
        return byReason.entrySet().stream()
                .map(each -> PartitionNumbers.format(each.getValue()) + ": " + each.getKey())
                .toList();
    }

    private static String describe(RecoveryPlan.Step step) {
        if (step.lossless()) {
            return "%s continues with all acknowledged events, without %s"
                    .formatted(
                            PartitionNumbers.name(step.partition()),
                            String.join(" and ", step.missingNodes()));
        }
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
                        plan.isLossless()
                                ? Stream.of(
                                        "That holds unless the missing nodes have been recovered, too, which these nodes cannot see")
                                : Stream.of(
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
                .put("lossless", step.lossless())
                .put("keptEvents", step.keptEvents())
                .put("lastSafeSequence", step.lastSafeSequence())
                .put("knownLostEvents", step.knownLostEvents())
                .put("missingNodes", step.missingNodes());
    }
}
