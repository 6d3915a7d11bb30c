package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.DiskDetails;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.PeerDetails;
import io.ridgeline.engine.health.Diagnosis;
import io.ridgeline.engine.health.HostState;
import io.ridgeline.runtime.health.DiagnosisText;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.subscribe.SubscriberProgress;
import io.ridgeline.runtime.time.NodeTime;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the findings of one sample, and has the rules for those that concern the whole node.
final class HealthFindings {
    private static final double CLOCK_OFFSET_SECONDS_MAX = 1;

    /// Takeovers add up to half a second each.
    private static final double COMMIT_TIME_LEAD_SECONDS_MAX = 10;

    private static final double FREE_SHARE_MIN = 0.05;
    private static final double SECONDS_PER_HOUR = 3_600;
    private static final double HOURS_UNTIL_FULL_MIN = 24;
    private static final int SUBSCRIBERS_MAX = 10;

    private final String self;
    private final Map<HealthFinding, List<Integer>> partitions = new LinkedHashMap<>();

    HealthFindings(String self) {
        this.self = self;
    }

    void add(HealthCode code, String message) {
        partitionsOf(code, self, message);
    }

    /// Adds a finding about a consumer group, whose name goes into the commands of the next step.
    void addForGroup(HealthCode code, String group, String message) {
        HealthFinding finding = code.finding(self, message);
        partitions.putIfAbsent(
                finding.toBuilder()
                        .setNextStep(finding.getNextStep().replace("NAME", group))
                        .build(),
                new ArrayList<>());
    }

    /// Adds a finding. Equal ones of several partitions become one.
    void add(HealthCode code, PartitionId partition, String message) {
        add(code, self, partition, message);
    }

    void add(HealthCode code, String node, PartitionId partition, String message) {
        partitionsOf(code, node, message).add(partition.value());
    }

    private List<Integer> partitionsOf(HealthCode code, String node, String message) {
        return partitions.computeIfAbsent(code.finding(node, message), _ -> new ArrayList<>());
    }

    /// @param coordinated the number of partitions that this node still coordinates
    void checkHost(HostHealth health, long coordinated) {
        Diagnosis diagnosis = health.diagnosis();
        if (!diagnosis.state().isSick()) {
            return;
        }
        String remedy;
        if (!health.handsOver()) {
            remedy = "nothing was moved, because ridgeline.health.hand-over is false";
        } else if (!health.isAvoided() && diagnosis.state() == HostState.FULL_DISK) {
            remedy = "it keeps its callers, because other nodes are full or sick, too";
        } else if (!health.isAvoided()) {
            remedy = "nothing can be moved, because no other node is well";
        } else if (coordinated == 0) {
            remedy = "other nodes coordinate all its partitions, and its callers were sent to them";
        } else {
            remedy =
                    "its callers were sent to other nodes, but no well replica has taken over %d of its partitions yet"
                            .formatted(coordinated);
        }
        add(HealthCode.HOST_SICK, DiagnosisText.evidence(diagnosis) + "; " + remedy);
    }

    void checkDisk(DiskDetails disk, Duration slowSync) {
        double syncMillis = disk.getSync().getMeanSeconds() * 1e3;
        if (syncMillis > slowSync.toMillis()) {
            add(
                    HealthCode.DISK_SLOW,
                    "an fsync takes %.0f ms on average, which slows down the writes that this node coordinates or forwards"
                            .formatted(syncMillis));
        }
        double hours = disk.getFullInSeconds() / SECONDS_PER_HOUR;
        if (disk.getFreeBytes() < FREE_SHARE_MIN * disk.getTotalBytes()) {
            add(
                    HealthCode.DISK_FILLING,
                    "only %d MiB of the disk are free".formatted(disk.getFreeBytes() >> 20));
        } else if (disk.hasFullInSeconds() && hours < HOURS_UNTIL_FULL_MIN) {
            add(
                    HealthCode.DISK_FILLING,
                    "at the recent rate, the disk will be full within %.0f h"
                            .formatted(Math.ceil(hours)));
        }
    }

    /// @param withoutSpace the work of a bucket that does not fit on the disk
    void checkBackgroundWork(List<String> withoutSpace) {
        withoutSpace.forEach(work -> add(HealthCode.DISK_FILLING, work + " waits for disk space"));
    }

    void checkPeers(List<PeerDetails> peers) {
        peers.stream()
                .filter(peer -> !peer.getConnected())
                .forEach(peer ->
                        partitionsOf(
                                HealthCode.NODE_UNREACHABLE,
                                peer.getNode(),
                                "other nodes have no connection to it"));
        List<Double> offsets =
                peers.stream()
                        .filter(PeerDetails::getConnected)
                        .map(PeerDetails::getClockOffsetSeconds)
                        .toList();
        List<Double> large =
                offsets.stream()
                        .filter(offset -> Math.abs(offset) > CLOCK_OFFSET_SECONDS_MAX)
                        .toList();
        // Of two clocks that differ, the wrong one is the one that disagrees with most others.
        if (2 * large.size() > offsets.size()) {
            double offset = large.getFirst();
            add(
                    HealthCode.CLOCK_OFFSET,
                    "its clock is %.0f s %s those of other nodes"
                            .formatted(Math.abs(offset), offset > 0 ? "behind" : "ahead of"));
        }
    }

    void checkOrder(NodeTime time) {
        time.waiters()
                .stalledPartitions()
                .forEach(partition ->
                        add(
                                HealthCode.ORDER_STALLED,
                                partition,
                                "ordered readers wait for a coordinator that does not answer"));
        double lead =
                (Ordinals.toMicros(time.clock().latest()) - Ordinals.toMicros(time.clock().wall()))
                        / 1e6;
        if (lead > COMMIT_TIME_LEAD_SECONDS_MAX) {
            add(
                    HealthCode.COMMIT_TIMES_AHEAD,
                    "commit times are %.0f s ahead of the clock".formatted(lead));
        }
    }

    void checkReaders(MemoryShare responses, Map<String, SubscriberProgress.Lag> subscribers) {
        if (responses.usedBytes() > responses.limitBytes() / 2) {
            add(
                    HealthCode.SLOW_READERS,
                    "responses that clients have not read hold %d of %d MiB"
                            .formatted(responses.usedBytes() >> 20, responses.limitBytes() >> 20));
        }
        subscribers.entrySet().stream()
                .filter(each -> each.getValue().stalledSeconds() > 0)
                .limit(SUBSCRIBERS_MAX)
                .forEach(each ->
                        add(
                                HealthCode.SUBSCRIBER_STALLED,
                                "subscriber %s has taken no event for %.0f s, with %d waiting"
                                        .formatted(
                                                each.getKey(),
                                                each.getValue().stalledSeconds(),
                                                each.getValue().events())));
    }

    /// {@return all findings, the most serious first}
    List<HealthFinding> toList() {
        return partitions.entrySet().stream()
                .map(each ->
                        each.getKey().toBuilder()
                                .addAllPartitions(
                                        each.getValue().stream()
                                                .sorted(Integer::compareUnsigned)
                                                .toList())
                                .build())
                .sorted(Comparator.comparing(finding -> HealthCode.valueOf(finding.getCode())))
                .toList();
    }
}
