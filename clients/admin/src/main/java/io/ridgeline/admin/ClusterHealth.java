package io.ridgeline.admin;

import io.ridgeline.api.forms.Release;
import io.ridgeline.api.v1.Fork;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.LogStatus;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.ReplicaProgress;
import io.ridgeline.client.Position;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The state of all partitions, from the reports of all nodes that answer. Immutable.
public final class ClusterHealth {
    /// The reports about each partition, by node.
    private final SortedMap<Integer, SortedMap<String, PartitionStatus>> reports =
            new TreeMap<>(Integer::compareUnsigned);

    private final SortedMap<String, Release> releases = new TreeMap<>();

    /// The members that each answering node hears, itself included.
    private final SortedMap<String, Set<String>> heard = new TreeMap<>();

    /// A problem of a partition or of one of its replicas, which an operator should know about.
    ///
    /// @param partition the number of the partition
    /// @param node the node of the affected replica; empty if the whole partition is affected
    /// @param code `UNAVAILABLE`, `FEWER_REPLICAS`, `LOWER_WRITE_QUORUM` or `RECOVERED` for a
    ///   partition; `FENCED`, `STOPPED` or a value of [Replica#degraded] for a replica
    /// @param message the meaning, and the next step
    public record Finding(int partition, String node, String code, String message) {}

    /// A replica as its coordinator sees it.
    ///
    /// @param degraded why it is not an intact, up-to-date copy: `DRAINED`, `SILENT`, `STALLED`,
    ///   `JOINING`, `DAMAGED` or `BEHIND`; empty if it is one
    /// @param missingEntries the number of log entries that it lacks
    /// @param entries the number of entries in the coordinator's log
    public record Replica(String degraded, long missingEntries, long entries) {}

    /// The quorums of a partition.
    ///
    /// @param replicas the number of its replicas
    /// @param write the number that must have a write on disk before it is acknowledged
    /// @param takeover the number that a node needs to become the coordinator
    public record Quorums(int replicas, int write, int takeover) {}

    ClusterHealth(Collection<GetStatusResponse> statuses, Collection<Integer> partitions) {
        partitions.forEach(partition -> reports.put(partition, new TreeMap<>()));
        for (GetStatusResponse status : statuses) {
            releases.put(status.getNode(), new Release(status.getVersion(), status.getCommit()));
            heard.put(
                    status.getNode(),
                    status.getMembersList().stream()
                            .filter(member -> member.getState().equals("alive"))
                            .map(MemberStatus::getNode)
                            .collect(Collectors.toSet()));
            List<PartitionStatus> all = new ArrayList<>(status.getPartitionsList());
            if (status.hasSystemPartition()) {
                all.add(status.getSystemPartition());
            }
            for (PartitionStatus each : all) {
                reports.computeIfAbsent(each.getPartition(), key -> new TreeMap<>())
                        .put(status.getNode(), each);
            }
        }
    }

    /// {@return the version of Ridgeline that a node runs, such as `0.4.0`; empty if the node has
    /// not answered}
    ///
    /// @param node the name of the node
    public Optional<String> version(String node) {
        return Optional.ofNullable(releases.get(node)).map(Release::version);
    }

    /// {@return the hash of the commit that a node was built from; empty if the node has not
    /// answered, or does not know it}
    ///
    /// @param node the name of the node
    public Optional<String> commit(String node) {
        return Optional.ofNullable(releases.get(node))
                .map(Release::commit)
                .filter(commit -> !commit.isEmpty());
    }

    /// {@return the nodes that have reported a replica of a partition, sorted}
    ///
    /// @param partition the number of the partition
    public List<String> nodes(int partition) {
        return List.copyOf(reports(partition).keySet());
    }

    /// {@return the partitions that a node coordinates according to the reports with the highest
    /// epoch, sorted}
    ///
    /// @param node the name of the node
    public List<Integer> coordinatedBy(String node) {
        return reports.keySet().stream()
                .filter(partition ->
                        reports(partition).values().stream()
                                .max(Comparator.comparingLong(PartitionStatus::getEpoch))
                                .filter(report -> report.getCoordinator().equals(node))
                                .isPresent())
                .toList();
    }

    /// {@return the state of a replica, as its coordinator sees it; empty if no coordinator has
    /// answered, or if it knows no such replica}
    ///
    /// @param partition the number of its partition
    /// @param node the name of its node
    public Optional<Replica> replica(int partition, String node) {
        return coordinator(partition)
                .flatMap(report ->
                        report.getProgressList().stream()
                                .filter(each -> each.getNode().equals(node))
                                .findFirst()
                                .map(each ->
                                        new Replica(
                                                each.getDegraded(),
                                                each.getMissingEntries(),
                                                report.getLog().getEnd().getIndex())));
    }

    /// {@return the quorums of a partition; empty if no coordinator has answered}
    ///
    /// @param partition the number of the partition
    public Optional<Quorums> quorums(int partition) {
        return coordinator(partition)
                .map(report ->
                        new Quorums(
                                report.getReplicasCount(),
                                report.getWriteQuorum(),
                                report.getTakeoverQuorum()));
    }

    /// {@return the problems of all partitions and replicas, sorted by partition; empty if all is
    /// well}
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        for (int partition : reports.keySet()) {
            addOfPartition(partition, findings);
            findings.addAll(ofReplicas(partition));
        }
        return findings;
    }

    private void addOfPartition(int partition, List<Finding> findings) {
        if (!isAvailable(partition)) {
            findings.add(
                    new Finding(
                            partition,
                            "",
                            "UNAVAILABLE",
                            "no coordinator with a quorum answers; start the missing nodes, or see 'ridgeline partition recover --help' if they are lost for good"));
        }
        coordinator(partition)
                .filter(report -> !report.getQuorumReduction().isEmpty())
                .ifPresent(report ->
                        findings.add(
                                new Finding(
                                        partition,
                                        "",
                                        report.getQuorumReduction(),
                                        (report.getReplicasCount() == 1
                                                        ? "the only copy is on "
                                                                + report.getCoordinator()
                                                        : "writes need only %d of %d replicas"
                                                                .formatted(
                                                                        report.getWriteQuorum(),
                                                                        report.getReplicasCount()))
                                                + "; start or replace the missing nodes")));
        for (Fork fork : forks(partition)) {
            if (fork.getWithoutKnownLoss()) {
                continue;
            }
            findings.add(
                    new Finding(
                            partition,
                            "",
                            "RECOVERED",
                            "events after sequence %d may have been given up at %s%s"
                                    .formatted(
                                            fork.getLastSequence(),
                                            Instant.ofEpochSecond(fork.getTimeMillis() / 1_000),
                                            fork.getReason().isEmpty()
                                                    ? ""
                                                    : " (" + fork.getReason() + ")")));
        }
    }

    private Collection<Finding> ofReplicas(int partition) {
        SortedMap<String, Finding> byNode = new TreeMap<>();
        for (ReplicaProgress each :
                coordinator(partition).map(PartitionStatus::getProgressList).orElse(List.of())) {
            if (!each.getDegraded().isEmpty()) {
                byNode.put(
                        each.getNode(),
                        new Finding(
                                partition,
                                each.getNode(),
                                each.getDegraded(),
                                explain(each.getDegraded())));
            }
        }
        // A replica that has stopped knows the reason better than its coordinator.
        reports(partition)
                .forEach((node, report) -> {
                    LogStatus log = report.getLog();
                    if (log.getFenced()) {
                        byNode.put(
                                node,
                                new Finding(
                                        partition,
                                        node,
                                        "FENCED",
                                        log.hasContestedAfter() && !isAvailable(partition)
                                                ? log.getStopReason()
                                                : "recovered without this replica; run 'ridgeline partition rejoin --all --node %s --export FILE'"
                                                        .formatted(node)));
                    } else if (!log.getStopReason().isEmpty()) {
                        byNode.put(
                                node,
                                new Finding(
                                        partition,
                                        node,
                                        "STOPPED",
                                        log.getStopReason()
                                                + "; fix the cause, and restart the node"));
                    }
                });
        return byNode.values();
    }

    private static String explain(String degraded) {
        return switch (degraded) {
            case "DRAINED" -> "out of service until 'ridgeline partition return'";
            case "SILENT" -> "the node does not respond; start it, or run 'ridgeline node replace'";
            case "STALLED" -> "the node responds but stores nothing; check its disk and its log";
            case "JOINING" -> "copying the log; it counts once it has caught up";
            case "DAMAGED" ->
                    "damaged entries are being repaired; if that lasts, run 'ridgeline partition rebuild'";
            case "BEHIND" -> "catching up; 'ridgeline partition sync' shows the progress";
            default -> "see the log of the node";
        };
    }

    SortedMap<String, PartitionStatus> reports(int partition) {
        return reports.getOrDefault(partition, Collections.emptySortedMap());
    }

    /// {@return the place of the last confirmed event of a partition; empty without a coordinator}
    ///
    /// @param partition the number of the partition
    public Optional<Position.Place> watermark(int partition) {
        return coordinator(partition)
                .map(report ->
                        new Position.Place(report.getLog().getHistory(), report.getWatermark()));
    }

    /// {@return whether a node has answered, and hears another one}
    boolean hears(String node, String other) {
        return heard.getOrDefault(node, Set.of()).contains(other);
    }

    /// {@return whether a node has answered, and all others that have hear it}
    boolean isHeardByAll(String node) {
        return heard.containsKey(node)
                && heard.values().stream().allMatch(each -> each.contains(node));
    }

    /// {@return the nodes that have gone on without others in some partition, which have not
    /// returned}
    Set<String> recoveredNodes() {
        return reports.values().stream()
                .flatMap(byNode -> byNode.entrySet().stream())
                .filter(each -> each.getValue().getLog().hasContestedAfter())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// {@return the partitions whose replicas on a node are fenced, sorted}
    List<Integer> fenced(String node) {
        return reports.keySet().stream()
                .filter(partition ->
                        reports(partition)
                                .getOrDefault(node, PartitionStatus.getDefaultInstance())
                                .getLog()
                                .getFenced())
                .toList();
    }

    /// {@return the partitions that accept no writes}
    List<Integer> unavailable() {
        return reports.keySet().stream().filter(partition -> !isAvailable(partition)).toList();
    }

    /// {@return the forks of the newest history, oldest first}
    List<Fork> forks(int partition) {
        return reports(partition).values().stream()
                .max(Comparator.comparingInt(ClusterHealth::forkedHistory))
                .map(PartitionStatus::getForksList)
                .orElse(List.of());
    }

    /// {@return the history of the last fork that a log contains; 0 if there is none}
    static int forkedHistory(PartitionStatus report) {
        return report.getForksList().stream().mapToInt(Fork::getNewHistory).max().orElse(0);
    }

    private boolean isAvailable(int partition) {
        Set<String> counting = Set.of("", "DAMAGED", "BEHIND");
        return coordinator(partition)
                .map(report ->
                        report.getProgressList().stream()
                                        .filter(each -> counting.contains(each.getDegraded()))
                                        .count()
                                >= report.getWriteQuorum())
                .orElse(false);
    }

    private Optional<PartitionStatus> coordinator(int partition) {
        return reports(partition).values().stream()
                .filter(report -> report.getRole().equals("COORDINATING"))
                .max(
                        Comparator.comparingInt(ClusterHealth::forkedHistory)
                                .thenComparingLong(PartitionStatus::getEpoch));
    }
}
