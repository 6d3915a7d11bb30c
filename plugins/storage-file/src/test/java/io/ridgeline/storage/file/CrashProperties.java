package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk.Fault;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// After a fault at any moment, all synced records exist. Of the records after them, the first ones
/// may exist, and nothing else. See [Seeds] for more seeds.
@Tag("ci")
class CrashProperties {
    private static final int SEEDS = 8;

    private static void forSeeds(LongConsumer test) {
        Seeds.forEach(SEEDS, test);
    }

    @Test
    void aKilledProcessLosesNothing() {
        forSeeds(CrashProperties::killRepeatedly);
    }

    private static void killRepeatedly(long seed) {
        Workload workload = new Workload(seed);
        for (int round = 0; round < 3; round++) {
            assertThat(workload.run(200)).isTrue();
            workload.disk.kill();
            workload.restartAndCheck(false);
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFault(Fault fault) {
        forSeeds(seed -> failRepeatedly(seed, fault, false));
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultWithManySegments(Fault fault) {
        forSeeds(seed -> failRepeatedly(seed, fault, true));
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultInASyncThatWasBegun(Fault fault) {
        forSeeds(seed -> failRepeatedly(seed, fault, new Workload(seed).withBegunSyncs()));
    }

    private static void failRepeatedly(long seed, Fault fault, boolean largeEvents) {
        Workload workload = new Workload(seed);
        failRepeatedly(seed, fault, largeEvents ? workload.withLargeEvents() : workload);
    }

    private static void failRepeatedly(long seed, Fault fault, Workload workload) {
        SplittableRandom random = new SplittableRandom(~seed);
        for (int round = 0; round < 5; round++) {
            workload.disk.failAt(workload.disk.operations() + random.nextInt(120), fault);
            if (workload.run(250)) {
                workload.disk.kill();
            }
            if (random.nextInt(3) == 0) {
                workload.disk.restart();
                workload.disk.cutPower();
            }
            workload.restartAndCheck(false);
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultWhileLogsAreRemoved(Fault fault) {
        forSeeds(seed -> {
            Workload workload = new Workload(seed).withRemovals();
            assertThat(workload.run(200)).isTrue();
            failRepeatedly(seed, fault, workload);
            workload.requestIndexRebuild();
            workload.restartAndCheck(false);
        });
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void spaceIsFreedDespiteAFaultAtEachDiskOperation(Fault fault) {
        PartitionId partition = new PartitionId(1);
        boolean hasFailed = true;
        for (int operation = 0; hasFailed; operation++) {
            Workload workload = new Workload(7).withLargeEvents();
            workload.run(100);
            workload.settle();
            long bytesMax = workload.segmentBytes() - workload.entryBytes(partition) / 2;
            workload.remove(partition);
            long faultAt = workload.disk.operations() + operation;
            workload.disk.failAt(faultAt, fault);
            try {
                workload.settle();
            } catch (SimulatedDisk.ProcessEnded e) {
                // The next process continues.
            }
            hasFailed = workload.disk.operations() > faultAt;
            workload.restartAndCheck(false);
            workload.settle();
            assertThat(workload.segmentBytes())
                    .as("fault at operation %d", operation)
                    .isLessThan(bytesMax);
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultWhileStreamsAreTrimmed(Fault fault) {
        Seeds.forEach(
                3,
                seed -> {
                    Workload workload = new Workload(seed).withTrims();
                    assertThat(workload.run(400)).isTrue();
                    failRepeatedly(seed, fault, workload);
                    workload.requestIndexRebuild();
                    workload.restartAndCheck(false);
                });
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultWhileSegmentsArePacked(Fault fault) {
        Seeds.forEach(
                3,
                seed -> {
                    Workload workload = new Workload(seed).withTrims().withPacking();
                    assertThat(workload.run(400)).isTrue();
                    assertThat(workload.packedSegments()).isPositive();
                    failRepeatedly(seed, fault, workload);
                    workload.requestIndexRebuild();
                    workload.restartAndCheck(false);
                });
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void segmentsArePackedDespiteAFaultAtEachDiskOperation(Fault fault) {
        boolean hasFailed = true;
        for (int operation = 0; hasFailed; operation++) {
            Workload workload = new Workload(7).withLargeEvents();
            workload.run(100);
            workload.settle();
            long faultAt = workload.disk.operations() + operation;
            workload.disk.failAt(faultAt, fault);
            try {
                workload.withPacking().settle();
            } catch (SimulatedDisk.ProcessEnded e) {
                // The next process continues.
            }
            hasFailed = workload.disk.operations() > faultAt;
            workload.restartAndCheck(false);
            workload.settle();
            assertThat(workload.packedSegments())
                    .as("fault at operation %d", operation)
                    .isPositive();
            workload.restartAndCheck(false);
        }
    }

    @Test
    void damageIsFoundWhileSegmentsArePacked() {
        Seeds.forEach(3, seed -> damageRepeatedly(new Workload(seed).withTrims().withPacking()));
    }

    @Test
    void damageIsFoundWhileStreamsAreTrimmed() {
        Seeds.forEach(3, seed -> damageRepeatedly(new Workload(seed).withTrims()));
    }

    /// Runs the same workload again and again, with the fault at each disk operation in turn.
    @ParameterizedTest
    @EnumSource(Fault.class)
    void syncedRecordsSurviveAFaultAtEachDiskOperation(Fault fault) {
        Workload complete = new Workload(7).withLargeEvents();
        assertThat(complete.run(150)).isTrue();
        long operations = complete.disk.operations();
        assertThat(operations).isGreaterThan(50);
        for (long operation = 0; operation < operations; operation++) {
            try {
                failAt(operation, fault);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "fault at operation " + operation + ": " + e.getMessage(), e);
            }
        }
    }

    private static void failAt(long operation, Fault fault) {
        Workload workload;
        try {
            workload = new Workload(7, operation, fault).withLargeEvents();
        } catch (SimulatedDisk.ProcessEnded | StorageException e) {
            // The storage did not exist yet.
            return;
        }
        if (workload.run(150)) {
            workload.disk.kill();
        }
        workload.restartAndCheck(false);
    }

    @Test
    void damagedEntriesAreNeverServedAndCanBeRepaired() {
        forSeeds(CrashProperties::damageRepeatedly);
    }

    @Test
    void damageIsFoundWhileLogsAreRemoved() {
        forSeeds(seed -> damageRepeatedly(new Workload(seed).withRemovals()));
    }

    private static void damageRepeatedly(long seed) {
        damageRepeatedly(new Workload(seed));
    }

    private static void damageRepeatedly(Workload workload) {
        for (int round = 0; round < 4; round++) {
            assertThat(workload.run(150)).isTrue();
            workload.damage();
            workload.restartAndCheck(true);
            // The next start must not find the same damage again.
            workload.disk.kill();
            workload.restartAndCheck(false);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 7, 13, 19, 27, 36, 42, 55, 112, 114, 154, 172, 238, 496})
    void seedsThatHaveFailedBeforePass(long seed) {
        for (Fault fault : Fault.values()) {
            failRepeatedly(seed, fault, false);
            failRepeatedly(seed, fault, true);
        }
        killRepeatedly(seed);
        damageRepeatedly(seed);
    }

    /// A damaged first batch of a segment that only a mark follows, and a repaired entry that stays
    /// in memory during a flush.
    @ParameterizedTest
    @ValueSource(longs = {158, 170})
    void seedsWithRemovalsThatHaveFailedBeforePass(long seed) {
        damageRepeatedly(new Workload(seed).withRemovals());
    }

    /// The start after an index rebuild reads the damage again that has made a replica blank.
    @Test
    void damageMakesAReplicaBlankOnlyOnce() {
        damageRepeatedly(new Workload(37).withTrims());
    }
}
