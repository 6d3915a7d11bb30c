package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/// A full disk refuses the writes of clients and nothing else: a node can restart on it again and
/// again, and accepts writes once there is space (H18). See [Seeds] for more seeds.
class FullDiskProperties {
    private static final int SEEDS = 3;
    private static final int RESTARTS = 5;
    private static final int SEGMENT_BYTES = 512 << 10;

    /// The free space that a test adds at a time.
    private static final long FREE_BYTES = 700_000;

    private static void forSeeds(LongConsumer test) {
        Seeds.forEach(SEEDS, test);
    }

    /// Ends the process, and gives the space that this has freed to other programs.
    private static void endProcess(Workload workload, SplittableRandom random) {
        if (random.nextBoolean()) {
            workload.disk.kill();
        } else {
            workload.disk.cutPower();
        }
        workload.disk.restart();
        workload.disk.capacity(workload.disk.usedBytes());
    }

    @Test
    void aNodeRestartsOnAFullDiskAndAcceptsWritesOnceThereIsSpace() {
        forSeeds(seed -> {
            SplittableRandom random = new SplittableRandom(~seed);
            Workload workload = Workload.withSegments(seed, SEGMENT_BYTES);
            if (random.nextBoolean()) {
                workload.withLargeEvents();
            }
            workload.startNode();
            workload.run(60);
            for (int round = 0; round < 3; round++) {
                workload.disk.capacity(workload.disk.usedBytes() + random.nextLong(FREE_BYTES));
                workload.fillDisk();
                for (int restart = 0; restart < RESTARTS; restart++) {
                    endProcess(workload, random);
                    workload.restartAndCheck(false);
                    workload.startNode();
                    workload.disk.capacity(workload.disk.usedBytes());
                    workload.fillDisk();
                }
                workload.disk.capacity(workload.disk.usedBytes() + FREE_BYTES);
                assertThat(workload.fillDisk()).as("bytes written with free space").isPositive();
            }
        });
    }

    @Test
    void clientsCanUseNewSpaceBeforeThePreallocationTakesIt() {
        forSeeds(seed -> {
            Workload workload = Workload.withSegments(seed, SEGMENT_BYTES).withLargeEvents();
            workload.startNode();
            workload.run(60);
            workload.disk.capacity(workload.disk.usedBytes() + FREE_BYTES);
            workload.fillDisk();
            for (int round = 0; round < 5; round++) {
                workload.disk.capacity(workload.disk.usedBytes() + FREE_BYTES);
                for (int step = 0; step < 10; step++) {
                    // Background work has a head start.
                    workload.disk.advance(2_000_000_000L);
                    workload.maintain();
                }
                assertThat(workload.fillDisk()).isGreaterThan(FREE_BYTES / 2);
            }
        });
    }

    @Test
    void aNodeRestartsAfterACrashAtAnyMomentOnAFullDisk() {
        forSeeds(seed -> {
            SplittableRandom random = new SplittableRandom(~seed);
            Workload workload = new Workload(seed);
            if (random.nextBoolean()) {
                workload.withLargeEvents();
            }
            workload.run(150);
            for (int round = 0; round < 6; round++) {
                workload.disk.capacity(workload.disk.usedBytes() + random.nextLong(100_000));
                workload.disk.failAt(
                        workload.disk.operations() + random.nextInt(120), SimulatedDisk.Fault.KILL);
                workload.run(100);
                endProcess(workload, random);
                workload.restartAndCheck(false);
            }
        });
    }

    @Test
    void aLogIsRemovedOnAFullDiskAndFreedOnceASegmentFits() {
        forSeeds(seed -> {
            PartitionId partition = new PartitionId(1);
            Workload workload = new Workload(seed).withLargeEvents();
            workload.run(60);
            workload.disk.capacity(workload.disk.usedBytes() + 2 * FREE_BYTES);
            workload.fillDisk();
            workload.disk.capacity(workload.disk.usedBytes());
            long removedBytes = workload.entryBytes(partition);
            workload.remove(partition);
            workload.settle();
            endProcess(workload, new SplittableRandom(~seed));
            workload.restartAndCheck(false);

            workload.disk.capacity(workload.disk.usedBytes() + (80 << 10));
            workload.settle();
            assertThat(workload.fillDisk()).isGreaterThan(removedBytes * 3 / 4);
            workload.restartAndCheck(false);
        });
    }

    @Test
    void aBurstOfAppendsLeavesRoomForDeletingAfterAnotherProgramHasFilledTheDisk() {
        forSeeds(seed -> {
            Workload workload = Workload.withSegments(seed, SEGMENT_BYTES).withLargeEvents();
            workload.startNode();
            workload.run(60);
            workload.disk.advance(2_000_000_000L);
            assertThat(workload.hasRoomForEvents()).isTrue();

            workload.disk.capacity(workload.disk.usedBytes() + FREE_BYTES);

            assertThat(workload.appendUpToHeadroom()).isGreaterThan(FREE_BYTES / 2);
        });
    }
}
