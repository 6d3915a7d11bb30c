package io.ridgeline.admin;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.EventKeys;
import io.ridgeline.api.v1.ExportReplicaRequest;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.api.v1.Fork;
import io.ridgeline.api.v1.LogEnd;
import io.ridgeline.api.v1.LogStatus;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.RecoverPartitionRequest;
import io.ridgeline.api.v1.RecoverPartitionResponse;
import io.ridgeline.api.v1.RejoinPartitionRequest;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Recovers partitions that have lost their quorum, and brings back the replicas that a recovery
/// has left out. Unless its plan is [lossless][RecoveryPlan#isLossless], a recovery is the last
/// resort: it can lose acknowledged events, and cannot be undone.
///
/// All methods block. They act on the state of the cluster when this object was created, and the
/// servers refuse them with [io.ridgeline.client.ErrorCode#COMMAND_REFUSED] if a log has changed
/// since.
public final class QuorumRecovery {
    private static final int TOKEN_BYTES = 6;

    /// With a smaller write quorum, the servers refuse a recovery without loss.
    private static final int LOSSLESS_WRITE_QUORUM_MIN = 3;

    /// The best log is the greatest. Among equal ones, it is that of the last coordinator, which
    /// knows best how far they are confirmed.
    private static final Comparator<PartitionStatus> BY_LOG =
            Comparator.comparingInt(ClusterHealth::forkedHistory)
                    .thenComparingLong(report -> report.getLog().getEnd().getEpoch())
                    .thenComparingLong(report -> report.getLog().getEnd().getIndex())
                    .thenComparing(report -> report.getLog().getDamagedEntries() == 0)
                    .thenComparing(report -> report.getRole().equals("COORDINATING"))
                    .thenComparing(report -> report.getLog().getVoter());

    private final ClusterCalls calls;
    private final ClusterHealth health;

    QuorumRecovery(ClusterCalls calls, ClusterHealth health) {
        this.calls = calls;
        this.health = health;
    }

    /// {@return the numbers of the partitions that accept no writes, sorted}
    public List<Integer> unavailablePartitions() {
        return health.unavailable();
    }

    /// {@return the numbers of the partitions whose replicas on a node are fenced, sorted}
    ///
    /// @param node the name of the node
    public List<Integer> fencedPartitions(String node) {
        return health.fenced(node);
    }

    /// Finds out what a recovery would lose, and whether the servers would allow it. Changes
    /// nothing.
    ///
    /// @param partitions the numbers of the partitions to recover
    /// @param from the node whose logs to continue with; null for the best log of each partition. A
    ///   recovery without loss continues with all nodes that this one hears
    /// @return the plan
    public RecoveryPlan plan(Collection<Integer> partitions, @Nullable String from) {
        return plan(partitions, from, false);
    }

    /// @param isLastResort whether to begin a new history even where nothing seems to be lost
    RecoveryPlan plan(Collection<Integer> partitions, @Nullable String from, boolean isLastResort) {
        SortedMap<Integer, String> obstacles = new TreeMap<>(Integer::compareUnsigned);
        List<Integer> left = new ArrayList<>(new TreeSet<>(partitions));
        List<RecoveryPlan.Step> lossless =
                isLastResort ? List.of() : planWithoutLoss(left, from, obstacles);
        lossless.forEach(step -> left.remove(Integer.valueOf(step.partition())));
        left.removeAll(obstacles.keySet());

        List<RecoveryPlan.Step> steps = new ArrayList<>();
        for (int partition : left) {
            bestLog(partition, node -> from == null || node.equals(from))
                    .ifPresentOrElse(
                            node -> steps.add(step(node, report(partition, node))),
                            () ->
                                    obstacles.put(
                                            partition,
                                            from == null
                                                    ? "no node that answers has its log; check the number, and start a node that has it"
                                                    : from
                                                            + " does not answer, is fenced or does not have its log; choose another node"));
        }
        obstacles.putAll(send(steps, "", true));
        steps.removeIf(step -> obstacles.containsKey(step.partition()));
        steps.addAll(lossless);
        steps.sort(Comparator.comparing(RecoveryPlan.Step::partition, Integer::compareUnsigned));
        return new RecoveryPlan(steps, obstacles, token(steps));
    }

    /// {@return the node with the best log of a partition among some nodes}
    private Optional<String> bestLog(int partition, Predicate<String> isCandidate) {
        // A fenced log would give up everything since the last recovery.
        int newest =
                health.reports(partition).values().stream()
                        .filter(report -> report.getLog().getDamagedEntries() == 0)
                        .mapToInt(ClusterHealth::forkedHistory)
                        .max()
                        .orElse(0);
        return health.reports(partition).entrySet().stream()
                .filter(each -> ClusterHealth.forkedHistory(each.getValue()) >= newest)
                .filter(each ->
                        each.getValue().getLog().getEnd().getIndex() > 0
                                && isCandidate.test(each.getKey()))
                .max(Map.Entry.comparingByValue(BY_LOG))
                .map(Map.Entry::getKey);
    }

    /// {@return the steps that the servers can take without loss}
    ///
    /// @param from a node on the side that is to go on; needed if the network is cut, since the
    ///   partitions must not go on at different sides
    private List<RecoveryPlan.Step> planWithoutLoss(
            List<Integer> partitions, @Nullable String from, Map<Integer, String> obstacles) {
        Predicate<String> isOnSide = node -> from == null || health.hears(from, node);
        boolean isOtherSideRecovered = !health.recoveredNodes().stream().allMatch(isOnSide);
        List<RecoveryPlan.Step> steps = new ArrayList<>();
        for (int partition : partitions) {
            // The node adopts the best log of all voters, so it need not have that itself.
            String node =
                    bestLog(partition, isOnSide.and(each -> isIntactVoter(log(partition, each))))
                            .orElse("");
            PartitionStatus best = report(partition, node);
            List<String> answering = health.nodes(partition);
            if (best.getWriteQuorum() < LOSSLESS_WRITE_QUORUM_MIN) {
                continue;
            } else if (from == null && !answering.stream().allMatch(health::isHeardByAll)) {
                obstacles.put(
                        partition,
                        "nodes answer on both sides of a cut; choose a side with --from NODE");
                continue;
            } else if (isOtherSideRecovered) {
                obstacles.put(
                        partition,
                        "the other side of the cut has been recovered; continue with that one");
                continue;
            }
            long events = best.getLog().getEvents();
            List<String> missing =
                    best.getReplicasList().stream()
                            .filter(member -> !answering.contains(member) || !isOnSide.test(member))
                            .toList();
            steps.add(new RecoveryPlan.Step(partition, node, events, events - 1, 0, missing, true));
        }
        sendAll(steps, "", true)
                .forEach((partition, failure) -> {
                    steps.removeIf(step -> step.partition() == partition);
                    // A timeout is no reason to offer the last resort.
                    if (failure.code() != ErrorCode.COMMAND_REFUSED) {
                        obstacles.put(partition, failure.getMessage());
                    }
                });
        return steps;
    }

    private static boolean isIntactVoter(LogStatus log) {
        return log.getVoter() && log.getDamagedEntries() == 0;
    }

    private RecoveryPlan.Step step(String node, PartitionStatus chosen) {
        SortedMap<String, PartitionStatus> reports = health.reports(chosen.getPartition());
        long confirmed =
                reports.values().stream()
                        .filter(report ->
                                report.getLog().getHistory() == chosen.getLog().getHistory())
                        .mapToLong(report -> report.getWatermark() + 1)
                        .max()
                        .orElse(0);
        long kept = chosen.getLog().getEvents();
        return new RecoveryPlan.Step(
                chosen.getPartition(),
                node,
                kept,
                Math.min(chosen.getWatermark(), uncontested(chosen.getLog())),
                Math.max(0, confirmed - kept),
                chosen.getReplicasList().stream()
                        .filter(member -> !reports.containsKey(member))
                        .toList(),
                false);
    }

    private String token(List<RecoveryPlan.Step> steps) {
        StringBuilder state = new StringBuilder();
        for (RecoveryPlan.Step step : steps) {
            LogEnd end = log(step.partition(), step.node()).getEnd();
            state.append(step + " " + end.getIndex() + "@" + end.getEpoch() + ";");
        }
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(state.toString().getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, TOKEN_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// Recovers the partitions of a plan, and so accepts the loss that it states.
    ///
    /// @param plan a result of [#plan] of this object
    /// @param reason an explanation, which the status shows for good; at most 500 characters
    /// @return the reasons why steps failed, by partition; make a new plan for these
    /// @throws IllegalArgumentException if the plan is for another state of the logs
    public SortedMap<Integer, String> recover(RecoveryPlan plan, String reason) {
        if (!plan.token().equals(token(plan.steps()))) {
            throw new IllegalArgumentException(
                    "the logs have changed since the plan; make a new one");
        }
        return send(plan.steps(), reason, false);
    }

    /// Takes those steps of a plan that lose nothing.
    ///
    /// @param plan a result of [#plan] of this object
    /// @return the reasons why these steps failed, by partition
    public SortedMap<Integer, String> recoverWithoutLoss(RecoveryPlan plan) {
        return send(plan.steps().stream().filter(RecoveryPlan.Step::lossless).toList(), "", false);
    }

    private SortedMap<Integer, String> send(
            List<RecoveryPlan.Step> steps, String reason, boolean dryRun) {
        SortedMap<Integer, String> failures = new TreeMap<>(Integer::compareUnsigned);
        sendAll(steps, reason, dryRun)
                .forEach((partition, failure) -> failures.put(partition, failure.getMessage()));
        return failures;
    }

    /// Sends all steps at once, since each waits for a poll.
    private Map<Integer, RidgelineException> sendAll(
            List<RecoveryPlan.Step> steps, String reason, boolean dryRun) {
        Map<Integer, CompletableFuture<RecoverPartitionResponse>> answers = new HashMap<>();
        for (RecoveryPlan.Step step : steps) {
            RecoverPartitionRequest.Builder request =
                    RecoverPartitionRequest.newBuilder()
                            .setPartition(step.partition())
                            .setNode(step.node())
                            .setReason(reason)
                            .setDryRun(dryRun)
                            .setWithoutLoss(step.lossless());
            if (!step.lossless()) {
                request.setExpectedEnd(log(step.partition(), step.node()).getEnd());
            }
            answers.put(
                    step.partition(),
                    calls.commandAt(
                            step.node(), AdminGrpc.getRecoverPartitionMethod(), request.build()));
        }
        Map<Integer, RidgelineException> failures = new HashMap<>();
        answers.forEach((partition, answer) -> {
            try {
                ClusterCalls.await(answer);
            } catch (RidgelineException e) {
                failures.put(partition, e);
            }
        });
        return failures;
    }

    /// Reads the events that a fenced replica has and the recovered partition lacks. Some of them
    /// may never have been acknowledged. Needs the role `admin`.
    ///
    /// A timer that the replica has set since the fork, and that is pending there, comes as an
    /// event of the type `$timer`, which `ridgeline import` takes. Cancellations are left out.
    ///
    /// @param partition the number of the partition; the system partition has no such events
    /// @param node the node of the replica
    /// @param sink receives the events in their order
    /// @return the number of events that the sink has received
    public long export(int partition, String node, Consumer<RecordedEvent> sink) {
        if (partition < 0) {
            return 0;
        }
        long count = 0;
        List<RecordedEvent> page = page(partition, node, lastSharedSequence(partition, node) + 1);
        while (!page.isEmpty()) {
            // The survivor may have kept an event, or its client may have repeated it.
            List<CompletableFuture<Optional<RecordedEvent>>> copies =
                    page.stream()
                            .map(event -> calls.getAsync(event.id(), event.partitionKey()))
                            .toList();
            for (int i = 0; i < page.size(); i++) {
                if (ClusterCalls.await(copies.get(i)).isEmpty()) {
                    sink.accept(page.get(i));
                    count++;
                }
            }
            page = page(partition, node, page.get(page.size() - 1).sequence() + 1);
        }
        return count;
    }

    /// Lists the events that a fenced replica has erased after its history forked from the
    /// recovered one. The recovery may have undone these erasures, so pass the result to
    /// [io.ridgeline.client.Erase#events] before the [#rejoin]. Needs the role `admin`.
    ///
    /// @param partition the number of the partition
    /// @param node the node of the replica
    /// @return the erased events
    public List<EventKey> erasedEvents(int partition, String node) {
        List<EventKey> events = new ArrayList<>();
        if (partition < 0) {
            return events;
        }
        ExportReplicaRequest.Builder request =
                ExportReplicaRequest.newBuilder()
                        .setPartition(partition)
                        .setNode(node)
                        .setErasures(true)
                        .setFromSequence(lastSharedSequence(partition, node) + 1);
        do {
            ExportReplicaResponse page =
                    ClusterCalls.await(
                            calls.commandAt(
                                    node, AdminGrpc.getExportReplicaMethod(), request.build()));
            for (EventKeys.Key each : page.getErased().getKeysList()) {
                events.add(new EventKey(each.getPartitionKey(), Ids.decode(each.getId())));
            }
            request.setFromSequence(page.getNextSequence());
        } while (request.getFromSequence() > 0);
        return events;
    }

    private long lastSharedSequence(int partition, String node) {
        LogStatus log = log(partition, node);
        long forked =
                health.forks(partition).stream()
                        .dropWhile(fork -> fork.getOldHistory() != log.getHistory())
                        .mapToLong(Fork::getLastSequence)
                        .min()
                        .orElse(-1);
        return Math.min(forked, uncontested(log));
    }

    /// {@return the last sequence before a log went on without nodes that may have gone on, too}
    private static long uncontested(LogStatus log) {
        return log.hasContestedAfter() ? log.getContestedAfter() : Long.MAX_VALUE;
    }

    private List<RecordedEvent> page(int partition, String node, long fromSequence) {
        ExportReplicaResponse page =
                ClusterCalls.await(
                        calls.commandAt(
                                node,
                                AdminGrpc.getExportReplicaMethod(),
                                ExportReplicaRequest.newBuilder()
                                        .setPartition(partition)
                                        .setNode(node)
                                        .setFromSequence(fromSequence)
                                        .build()));
        return page.getEventsList().stream().map(ClusterCalls::decodeEvent).toList();
    }

    /// Deletes a fenced replica, so that its node copies the recovered partition. Store the result
    /// of [#export] safely first: the replica may have the last copies of acknowledged events.
    ///
    /// @param partition the number of the partition
    /// @param node the node of the replica
    public void rejoin(int partition, String node) {
        ClusterCalls.await(
                calls.commandAt(
                        node,
                        AdminGrpc.getRejoinPartitionMethod(),
                        RejoinPartitionRequest.newBuilder()
                                .setPartition(partition)
                                .setNode(node)
                                .setExpectedEnd(log(partition, node).getEnd())
                                .build()));
    }

    private LogStatus log(int partition, String node) {
        return report(partition, node).getLog();
    }

    private PartitionStatus report(int partition, String node) {
        return health.reports(partition).getOrDefault(node, PartitionStatus.getDefaultInstance());
    }
}
