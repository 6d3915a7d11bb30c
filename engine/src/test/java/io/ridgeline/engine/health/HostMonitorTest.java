package io.ridgeline.engine.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.health.HealthMessage.Echo;
import io.ridgeline.engine.health.HealthMessage.Probe;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The scenarios of the simulator cover whole clusters.
class HostMonitorTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final long MILLI = 1_000_000;

    private final HostMonitor monitor = new HostMonitor(A, 40 * MILLI, 0);
    private long now;

    /// @param answering the peers that echo the probes, and report quick syncs
    private void run(int seconds, List<NodeId> peers, List<NodeId> answering, long syncNanos) {
        for (int tick = 0; tick < 10 * seconds; tick++) {
            now += HostMonitor.INTERVAL_NANOS;
            monitor.onSync(syncNanos, now);
            Probe probe = monitor.onTimer(peers, HostLoad.NONE, now);
            for (NodeId peer : answering) {
                monitor.onMessage(peer, new Echo(probe.sentAtNanos()), now);
                monitor.onMessage(
                        peer,
                        new Probe(0, HostState.WELL, MILLI, 0, 2, new TreeMap<>(), false),
                        now);
            }
        }
    }

    @Test
    void aSingleNodeIsNeverSick() {
        monitor.setDiskFull(true);
        run(30, List.of(), List.of(), 900 * MILLI);
        assertThat(monitor.diagnosis()).isEqualTo(Diagnosis.WELL);
    }

    @Test
    void oneOtherDiskIsEnoughForAComparison() {
        run(10, List.of(B), List.of(B), 200 * MILLI);
        assertThat(monitor.diagnosis())
                .isEqualTo(new Diagnosis(HostState.SLOW_DISK, 200 * MILLI, MILLI, List.of(B)));
    }

    @Test
    void aFullDiskCountsEvenIfThePeersHaveEnded() {
        monitor.setDiskFull(true);
        run(3, List.of(B, C), List.of(B, C), MILLI);
        assertThat(monitor.diagnosis()).isEqualTo(Diagnosis.FULL_DISK);

        monitor.onDisconnected(B);
        monitor.onDisconnected(C);
        run(60, List.of(B, C), List.of(), MILLI);
        assertThat(monitor.diagnosis()).isEqualTo(Diagnosis.FULL_DISK);
    }

    @Test
    void aFullNodeThatIsIsolatedIsCutOff() {
        monitor.setDiskFull(true);
        run(5, List.of(B, C), List.of(B, C), MILLI);
        run(10, List.of(B, C), List.of(), MILLI);
        assertThat(monitor.diagnosis().state()).isEqualTo(HostState.CUT_OFF);
        assertThat(monitor.shouldBeAvoided(false)).isTrue();
    }

    @Test
    void aProbeWithoutTheFlagReportsNoFullDisk() {
        Probe probe = new Probe(0, HostState.WELL, MILLI, 0, 2, new TreeMap<>(), false);
        ByteWriter out = new ByteWriter(8);
        probe.encode(out);
        ByteBuffer bytes = out.finish();
        assertThat(HealthMessage.decode(new ByteReader(bytes.limit(bytes.limit() - 1))))
                .isEqualTo(probe);
    }

    @Test
    void aNodeThatIsBehindSendsCallersAwayButKeepsItsPartitions() {
        monitor.setBehind(true);
        run(1, List.of(B), List.of(B), MILLI);
        assertThat(monitor.shouldBeAvoided(false)).isTrue();
        assertThat(monitor.sickNodes()).isEmpty();

        monitor.setBehind(false);
        run(10, List.of(B), List.of(B), MILLI);
        assertThat(monitor.shouldBeAvoided(false)).isFalse();
    }

    @Test
    void theLastNodeKeepsItsCallersIfTheOthersHaveEnded() {
        run(5, List.of(B, C), List.of(B, C), MILLI);
        monitor.onDisconnected(B);
        monitor.onDisconnected(C);
        run(60, List.of(B, C), List.of(), MILLI);
        assertThat(monitor.diagnosis()).isEqualTo(Diagnosis.WELL);
    }

    @Test
    void aNodeIsCutOffIfAMajorityFallsSilent() {
        run(5, List.of(B, C), List.of(B, C), MILLI);
        run(4, List.of(B, C), List.of(), MILLI);
        assertThat(monitor.diagnosis())
                .isEqualTo(new Diagnosis(HostState.CUT_OFF, 0, 0, List.of(B, C)));
        assertThat(monitor.shouldBeAvoided(false)).isTrue();
        assertThat(monitor.shouldBeAvoided(true)).as("with a write quorum of one").isFalse();
    }

    @Test
    void laterReleasesMayExtendTheMessages() {
        Probe probe =
                new Probe(
                        -7, HostState.CUT_OFF, -1, 5, 2, new TreeMap<>(Map.of(B, 1L, C, 2L)), true);
        for (HealthMessage message : List.of(probe, new Echo(Long.MIN_VALUE))) {
            ByteWriter out = new ByteWriter(8);
            message.encode(out);
            out.u64(42);
            assertThat(HealthMessage.decode(new ByteReader(out.finish()))).isEqualTo(message);
        }
    }
}
