package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ridgeline.api.v1.ReplicaLag;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.shard.EntrySizes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/// A partition with two replicas that `a` coordinates, sampled once a second.
class PartitionMonitorTest {
    private static final NodeId A = new NodeId("a");
    private static final UUID STORAGE = new UUID(0, 1);

    private long caughtUp;

    private static PartitionStatus status(
            Role role, long last, long confirmed, long atB, boolean alive) {
        return new PartitionStatus(
                new PartitionId(7),
                role,
                1,
                0,
                A,
                true,
                STORAGE,
                new LogPosition(last, 1),
                last,
                new LogPosition(confirmed, 1),
                confirmed,
                last,
                new QuorumInUse(2, 2, QuorumInUse.Reduction.NONE),
                2,
                0,
                0,
                List.of(
                        new ReplicaStatus(
                                A,
                                true,
                                STORAGE,
                                alive || role == Role.COORDINATING,
                                last,
                                0,
                                Degradation.NONE,
                                false),
                        new ReplicaStatus(
                                new NodeId("b"),
                                true,
                                STORAGE,
                                alive,
                                atB,
                                last - atB,
                                Degradation.NONE,
                                false)),
                "",
                List.of(),
                false,
                null,
                false,
                null);
    }

    private List<String> findingsAfter(int seconds, LongFunction<PartitionStatus> statusAt) {
        PartitionMonitor monitor =
                new PartitionMonitor(statusAt.apply(0), Duration.ofSeconds(10), 0);
        for (long second = 0; second <= seconds; second++) {
            caughtUp +=
                    monitor.update(statusAt.apply(second), TimeUnit.SECONDS.toNanos(second))
                            .caughtUpEntries();
        }
        HealthFindings findings = new HealthFindings("here");
        monitor.check(findings);
        return findings.toList().stream()
                .map(each -> each.getCode() + " " + each.getNode())
                .toList();
    }

    @Test
    void entriesInFlightAreNoProblem() {
        assertThat(
                        findingsAfter(
                                30,
                                t ->
                                        status(
                                                Role.COORDINATING,
                                                100 * t + 9,
                                                100 * t + 1,
                                                100 * t + 1,
                                                true)))
                .isEmpty();
        assertThat(caughtUp).isZero();
    }

    @Test
    void aCoordinatorWithoutAQuorumHasStuckEventsAfterAWhile() {
        LongFunction<PartitionStatus> alone = _ -> status(Role.COORDINATING, 9, 8, 8, false);
        assertThat(findingsAfter(10, alone)).isEmpty();
        assertThat(findingsAfter(11, alone))
                .containsExactly("PARTITION_UNAVAILABLE here", "STUCK_EVENTS here");
    }

    @Test
    void aFollowerWithoutConfirmationsHasAGap() {
        assertThat(findingsAfter(11, _ -> status(Role.FOLLOWING, 9, 8, -1, true)))
                .containsExactly("CONFIRMATION_GAP here");
    }

    @Test
    void aFollowerOfASilentCoordinatorIsUnavailable() {
        assertThat(findingsAfter(11, _ -> status(Role.FOLLOWING, 9, 9, -1, false)))
                .containsExactly("PARTITION_UNAVAILABLE here");
    }

    @Test
    void aReplicaThatCatchesUpIsCountedButNotReported() {
        assertThat(findingsAfter(31, t -> status(Role.COORDINATING, 1_000, 1_000, 10 * t, true)))
                .isEmpty();
        assertThat(caughtUp).isEqualTo(300);
    }

    @Test
    void aReplicaThatFallsFurtherBehindIsReported() {
        assertThat(
                        findingsAfter(
                                30,
                                t ->
                                        status(
                                                Role.COORDINATING,
                                                20 * t + 1,
                                                20 * t + 1,
                                                10 * t,
                                                true)))
                .containsExactly("REPLICA_LAGGING b");
    }

    @Test
    void theLagOfALostCoordinatorCountsFromItsLoss() {
        PartitionStatus following = status(Role.FOLLOWING, 1_000, 1_000, -1, true);
        PartitionMonitor monitor = new PartitionMonitor(following, Duration.ofSeconds(10), 0);
        monitor.update(following, 0);
        for (int second = 100; second <= 102; second++) {
            monitor.update(
                    status(Role.COORDINATING, 1_005, 1_005, 0, false),
                    TimeUnit.SECONDS.toNanos(second));
        }
        Partition other = QuietLoop.partition(new PartitionId(0));
        EntrySizes sizes =
                new EntrySizes(
                        new PartitionTable(QuietLoop.CLUSTER, List.of(other), _ -> other.id()));
        assertThat(
                        monitor.describe(
                                        sizes,
                                        new Takeovers(new SimpleMeterRegistry(), WallClock.SYSTEM))
                                .getReplicas(1))
                .returns(5L, ReplicaLag::getEntries)
                .returns(2.0, ReplicaLag::getSeconds);
    }
}
