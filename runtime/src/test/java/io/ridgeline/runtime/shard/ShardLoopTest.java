package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.engine.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests on which thread a turn runs. The shard has no partitions, so the inputs of the tests write
/// to the log themselves.
class ShardLoopTest {
    private static final int SMALL = 500;
    private static final int LARGE = 20_000;

    private final RecordingLog log = new RecordingLog();
    private final AtomicBoolean areTimersOn = new AtomicBoolean();

    /// No pause of the machine makes its disk look slow, and no timer wakes its owner before the
    /// stop.
    private ShardLoop loop =
            QuietLoop.of(
                    new TreeMap<>(),
                    log,
                    new ShardLoop.Timing(
                            log.syncNanos::get,
                            nanos -> areTimersOn.get() ? nanos : TimeUnit.DAYS.toNanos(1)));

    @BeforeEach
    void start() {
        loop.start();
        awaitSleep();
    }

    private void continueInRealTime() throws InterruptedException {
        stop();
        log.maintained = 0;
        loop = QuietLoop.of(new TreeMap<>(), log);
        loop.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        areTimersOn.set(true);
        QuietLoop.stop(loop);
    }

    /// Submits an input that writes, and waits until it is synced and the owner sleeps.
    ///
    /// @return whether the calling thread ran it
    private boolean write(int appends, int bytes) {
        int before = log.syncs.size();
        loop.submitOrRun(new Writing(log, appends, bytes));
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> log.syncs.size() > before);
        awaitSleep();
        return log.syncs.getLast() == Thread.currentThread();
    }

    private void awaitSleep() {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).until(loop::isAsleep);
    }

    private void fourSingleAppends() {
        for (int i = 0; i < 4; i++) {
            assertThat(write(1, SMALL)).isFalse();
        }
    }

    private void assertRunsInline(int appends, int bytes) {
        assertThat(write(appends, bytes)).as("runs on the calling thread").isTrue();
    }

    @Test
    void singleAppendsRunOnTheCallingThread() {
        fourSingleAppends();

        assertRunsInline(1, SMALL);
        assertRunsInline(1, LARGE);
    }

    @Test
    void smallPeerMessagesRunOnTheCallingThread() {
        fourSingleAppends();

        assertRunsInline(0, SMALL);
        assertThat(write(0, LARGE)).as("many appends in one message").isFalse();
        assertThat(write(0, SMALL)).as("no longer alone").isFalse();
    }

    @Test
    void smallPeerMessagesAloneTurnInlineExecutionOn() {
        for (int i = 0; i < 4; i++) {
            assertThat(write(0, SMALL)).isFalse();
        }

        assertRunsInline(0, SMALL);
    }

    @Test
    void aBatchTurnsInlineExecutionOffUntilAppendsAreSingleAgain() {
        fourSingleAppends();

        assertThat(write(2, SMALL)).isFalse();
        fourSingleAppends();
        assertRunsInline(1, SMALL);
    }

    /// If the owner finished the first append by itself, the second would be alone and run inline.
    /// So the first waits for the second.
    @Test
    void appendsThatAnEventLoopReceivesTogetherShareASyncOfTheOwner() {
        fourSingleAppends();
        List<Runnable> later = new ArrayList<>();
        AtomicBoolean areBothReceived = new AtomicBoolean();

        loop.submitOrRunLater(
                new Writing(log, 1, SMALL, () -> await().untilTrue(areBothReceived)), later::add);
        loop.submitOrRunLater(new Writing(log, 1, SMALL), later::add);
        areBothReceived.set(true);
        later.forEach(Runnable::run);

        await().until(() -> log.done == 6 && log.syncs.size() > 4);
        assertThat(log.syncs).hasSize(5).doesNotContain(Thread.currentThread());
    }

    /// Whether they are gathered depends on the timing, but none may be lost or overtaken.
    @Test
    void appendsOnASlowDiskKeepTheirOrderAndEndWithTheLoop() throws InterruptedException {
        continueInRealTime();
        log.duringSync = () -> LockSupport.parkNanos(2_000_000);
        List<Integer> applied = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 300; i++) {
            int number = i;
            loop.submit(new Writing(log, 1, SMALL, () -> applied.add(number)));
            loop.submit((_, _) -> {});
            LockSupport.parkNanos(i % 7 * 200_000L);
        }

        QuietLoop.stop(loop);

        assertThat(applied).isEqualTo(IntStream.range(0, 300).boxed().toList());
    }

    @Test
    void aReadRunsOnTheCallingThreadWhateverWasWrittenBefore() {
        assertThat(write(2, SMALL)).isFalse();
        CompletableFuture<Thread> ranOn = new CompletableFuture<>();

        loop.submitOrRun(new Reading(() -> ranOn.complete(Thread.currentThread())));

        assertThat(ranOn.join()).isEqualTo(Thread.currentThread());
    }

    @Test
    void aReadThatHasWrittenLeavesTheSyncToTheOwner() {
        loop.submitOrRun(new Reading(log::write));

        await().until(() -> !log.syncs.isEmpty());
        assertThat(log.syncs).doesNotContain(Thread.currentThread());
    }

    @Test
    void aSlowDiskTurnsInlineExecutionOff() {
        fourSingleAppends();
        log.duringSync = () -> log.syncNanos.addAndGet(20_000_000);
        write(1, SMALL);

        assertThat(write(1, SMALL)).isFalse();
    }

    /// Such an input may be a stop, for which the owner must wake up.
    @Test
    void inputsWithoutASizeAlwaysRunOnTheOwnersThread() {
        fourSingleAppends();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        log.duringSync = () -> loop.submit((_, _) -> threads.add(Thread.currentThread()));

        assertRunsInline(1, SMALL);
        await().until(() -> !threads.isEmpty());
        assertThat(threads).doesNotContain(Thread.currentThread());
    }

    @Test
    void resultsDoNotWaitForTheSyncOfLaterWrites() {
        List<String> steps = new CopyOnWriteArrayList<>();
        log.duringSync = () -> steps.add("sync");

        loop.submit((_, _) -> {
            loop.afterTurn(() -> steps.add("end of turn"));
            loop.deliver(() -> steps.add("result"));
            log.write();
        });

        await().until(() -> steps.size() == 3);
        assertThat(steps).containsExactly("result", "sync", "end of turn");
    }

    @Test
    void maintenanceContinuesUntilNothingIsLeft() throws InterruptedException {
        continueInRealTime();
        write(1, SMALL);

        await().until(() -> log.maintained == 3);
    }

    /// A shard has no lock, so the loop must guarantee this.
    @Test
    void onlyOneThreadRunsATurnAtATime() throws InterruptedException {
        continueInRealTime();
        fourSingleAppends();
        int threads = 4;
        int each = 500;
        List<Thread> callers =
                IntStream.range(0, threads)
                        .mapToObj(i ->
                                Thread.ofPlatform()
                                        .start(() -> {
                                            for (int n = 0; n < each; n++) {
                                                loop.submitOrRun(new Writing(log, i % 2, SMALL));
                                            }
                                        }))
                        .toList();
        for (Thread thread : callers) {
            thread.join();
        }

        await().until(() -> log.written == log.done && log.done == 4 + threads * each);
        assertThat(log.overlaps).isZero();
    }

    private record Reading(Runnable onApplied) implements ShardInput {
        @Override
        public void apply(Shard shard, long nowNanos) {
            onApplied.run();
        }

        @Override
        public int bytes() {
            return SMALL;
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }

    private record Writing(RecordingLog log, int appends, int bytes, Runnable onApplied)
            implements ShardInput {
        Writing(RecordingLog log, int appends, int bytes) {
            this(log, appends, bytes, () -> {});
        }

        @Override
        public void apply(Shard shard, long nowNanos) {
            onApplied.run();
            log.write();
        }
    }

    /// Records the threads that sync. It is not synchronized, since the loop guarantees that only
    /// one thread uses it.
    private static final class RecordingLog extends QuietLoop.NoLog {
        final List<Thread> syncs = new CopyOnWriteArrayList<>();
        final AtomicLong syncNanos = new AtomicLong();
        volatile Runnable duringSync = () -> {};
        volatile int written;
        volatile int done;
        volatile int overlaps;
        volatile int maintained;
        private volatile boolean busy;

        @SuppressWarnings("NonAtomicVolatileUpdate") // by the holder only
        void write() {
            enter();
            written++;
            busy = false;
        }

        private void enter() {
            if (busy) {
                overlaps = 1;
            }
            busy = true;
        }

        @Override
        public boolean isDirty() {
            return written > done;
        }

        @Override
        public void sync() {
            enter();
            duringSync.run();
            done = written;
            busy = false;
            syncs.add(Thread.currentThread());
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // by the owner only
        public boolean maintain() {
            maintained++;
            return maintained < 3;
        }
    }
}
