package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EngineEventLoggerTest {
    private static final NodeId N1 = new NodeId("n1");

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final EngineEventLogger log = log(Duration.ofDays(1));

    private EngineEventLogger log(Duration delay) {
        return new EngineEventLogger(
                delay,
                new NodeThreads().timer("event-log"),
                (level, text) -> lines.add(level + " " + text));
    }

    private static EngineEvent coordinating(int partition, long epoch) {
        return new EngineEvent.RoleChanged(
                new PartitionId(partition), epoch, Role.COORDINATING, N1);
    }

    @Test
    void aTakeoverOfManyPartitionsIsLoggedInOneLine() {
        IntStream.range(0, 32).forEach(i -> log.add(coordinating(i, i + 1)));
        log.flush();
        assertThat(lines).containsExactly("INFO this node coordinates 32 partitions (0-31)");
    }

    @Test
    void aLineListsAllAffectedPartitions() {
        List.of(7, 1, 4, 0, 5, 1).forEach(i -> log.add(coordinating(i, 2)));
        log.flush();
        log.add(coordinating(9, 2));
        log.flush();
        assertThat(lines)
                .containsExactly(
                        "INFO this node coordinates 5 partitions (0-1, 4-5, 7)",
                        "INFO this node coordinates partition 9");
    }

    @Test
    void differentEventsAreLoggedInOrderOnSeparateLines() {
        PartitionId partition = new PartitionId(3);
        log.add(new EngineEvent.PeerChanged(N1, false));
        log.add(new EngineEvent.BecameBlank(partition, "the disk was empty"));
        log.add(new EngineEvent.PeerChanged(N1, true));
        log.flush();
        assertThat(lines)
                .containsExactly(
                        "WARN node n1 does not respond",
                        "ERROR this node lost data of partition 3 and does not vote there until"
                                + " other nodes have rebuilt it: the disk was empty",
                        "INFO node n1 responds");
    }

    @Test
    void eventsThatOnlyDevelopersNeedAreNotLogged() {
        log.add(new EngineEvent.Promised(new PartitionId(1), 2, N1));
        log.add(new EngineEvent.RoleChanged(new PartitionId(1), 2, Role.FOLLOWING, N1));
        log.flush();
        assertThat(lines).isEmpty();
    }

    @Test
    void aLineIsWrittenAfterTheDelay() throws InterruptedException {
        log(Duration.ofMillis(1)).add(coordinating(0, 1));
        assertThat(lines.poll(1, TimeUnit.MINUTES)).contains("partition 0");
    }

    @Test
    void aPlannedHandoverIsNotAWarning() {
        PartitionId planned = new PartitionId(1);
        PartitionId calledOff = new PartitionId(2);
        for (PartitionId partition : List.of(planned, calledOff)) {
            log.add(
                    new EngineEvent.Transfer(
                            partition, 1, N1, EngineEvent.Transfer.Step.CONSENTED));
        }
        log.add(new EngineEvent.Transfer(calledOff, 1, N1, EngineEvent.Transfer.Step.RESUMED));
        for (PartitionId partition : List.of(planned, calledOff)) {
            log.add(new EngineEvent.Deposed(partition, 1, 2, 0));
        }
        log.flush();

        assertThat(lines)
                .endsWith(
                        "INFO handed over partition 1",
                        "WARN another node took over partition 2 from this one");
    }
}
