package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.engine.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs a loop on a disk whose syncs end when the test says so.
class BackgroundSyncTest {
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final GatedLog log = new GatedLog();
    private final ShardLoop loop =
            QuietLoop.of(
                    new TreeMap<>(),
                    log,
                    new ShardLoop.Timing(nanos::get, LongUnaryOperator.identity()));

    @BeforeEach
    void start() {
        loop.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        log.gate.release(100);
        QuietLoop.stop(loop);
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(1));
    }

    private void awaitSteps(String... expected) {
        soon().untilAsserted(() -> assertThat(steps).containsExactly(expected));
    }

    private void beginSync() {
        steps.clear();
        loop.submit((_, _) -> log.isDirty = true);
        soon().until(log.gate::hasQueuedThreads);
    }

    private void read(String name) {
        loop.submitOrRun(new Reading(() -> loop.deliver(() -> steps.add(name))));
    }

    private void makeTheDiskSlow() {
        log.syncNanos = 5 * BackgroundSync.SYNC_NANOS_MIN;
        for (int i = 0; i < 20; i++) {
            beginSync();
            log.gate.release();
            awaitSteps("synced");
        }
    }

    private void letAReadMeetASync() {
        beginSync();
        read("read");
        log.gate.release();
        awaitSteps("synced", "read");
    }

    @Test
    void onceAReadHasWaitedForASyncLaterOnesDoNot() {
        makeTheDiskSlow();
        letAReadMeetASync();
        beginSync();

        loop.submit((_, _) -> steps.add("other input"));
        read("first");
        awaitSteps("begun", "first");
        loop.submit(new Reading(() -> steps.add("second")));
        awaitSteps("begun", "first", "second");

        log.gate.release();
        awaitSteps("begun", "first", "second", "synced", "other input");
    }

    @Test
    void aSyncStaysOnTheBucketsThreadOnceReadsHaveEnded() {
        makeTheDiskSlow();
        letAReadMeetASync();
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        beginSync();
        log.gate.release();

        awaitSteps("synced");
    }

    @Test
    void theSyncOfAFastDiskStaysOnTheBucketsThread() {
        letAReadMeetASync();

        letAReadMeetASync();
    }

    @Test
    void aStalledDiskSilencesTheBucket() {
        makeTheDiskSlow();
        letAReadMeetASync();
        beginSync();
        loop.submit(
                new Reading(() -> {
                    nanos.addAndGet(BackgroundSync.SERVING_NANOS_MAX);
                    steps.add("last");
                }));
        awaitSteps("begun", "last");

        read("late");
        await().during(Duration.ofMillis(100)).until(() -> !steps.contains("late"));
        log.gate.release();

        awaitSteps("begun", "last", "synced", "late");
    }

    private record Reading(Runnable onApplied) implements ShardInput {
        @Override
        public void apply(Shard shard, long nowNanos) {
            onApplied.run();
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }

    private final class GatedLog extends QuietLoop.NoLog {
        final Semaphore gate = new Semaphore(0);
        volatile long syncNanos;
        boolean isDirty;
        private boolean isBegun;

        @Override
        public boolean isDirty() {
            return isDirty;
        }

        @Override
        public Optional<Runnable> beginSync() {
            isBegun = true;
            steps.add("begun");
            return Optional.of(gate::acquireUninterruptibly);
        }

        @Override
        public void sync() {
            if (!isBegun) {
                gate.acquireUninterruptibly();
            }
            nanos.addAndGet(syncNanos);
            isBegun = false;
            isDirty = false;
            steps.add("synced");
        }
    }
}
