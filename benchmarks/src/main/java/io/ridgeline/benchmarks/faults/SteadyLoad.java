package io.ridgeline.benchmarks.faults;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Starts numbered commands at a fixed rate, whether or not earlier ones have ended. Latencies
/// count from the time at which a command was due. Thread-safe.
final class SteadyLoad {
    private static final Duration DURATION_MAX = Duration.ofHours(2);

    /// The milliseconds of something that has not happened, or has failed.
    static final int NEVER = Integer.MAX_VALUE;

    private final long startNanos = System.nanoTime();
    private final long intervalNanos;

    // One more than the milliseconds, so that 0 means never.
    private final AtomicIntegerArray completed;
    private final AtomicIntegerArray delivered;

    /// The latencies of some commands or deliveries.
    ///
    /// @param missing the number of those that have failed, or have not ended
    record Summary(int p99Millis, int worstMillis, int missing) {}

    SteadyLoad(int perSecond) {
        intervalNanos = Duration.ofSeconds(1).toNanos() / perSecond;
        int count = Math.toIntExact(DURATION_MAX.toSeconds() * perSecond);
        completed = new AtomicIntegerArray(count);
        delivered = new AtomicIntegerArray(count);
    }

    /// @param command returns whether it has succeeded
    void start(IntPredicate command) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    for (int next = 0; next < completed.length(); next++) {
                        int number = next;
                        while (nanosSinceDue(number) < 0) {
                            LockSupport.parkNanos(-nanosSinceDue(number));
                        }
                        Thread.startVirtualThread(() -> {
                            if (command.test(number)) {
                                note(completed, number);
                            }
                        });
                    }
                });
    }

    /// Notes that the event of a command has reached its consumer.
    void onDelivered(int number) {
        note(delivered, number);
    }

    private void note(AtomicIntegerArray millis, int number) {
        millis.compareAndSet(number, 0, (int) (nanosSinceDue(number) / 1_000_000) + 1);
    }

    private long nanosSinceDue(int number) {
        return System.nanoTime() - startNanos - number * intervalNanos;
    }

    /// {@return the commands that were due between two times of [System#nanoTime]}
    Summary commands(long fromNanos, long toNanos) {
        return summarize(completed, due(fromNanos, toNanos));
    }

    /// {@return the deliveries for those of these commands that have succeeded}
    Summary deliveries(long fromNanos, long toNanos) {
        return summarize(
                delivered, due(fromNanos, toNanos).filter(number -> completed.get(number) > 0));
    }

    private IntStream due(long fromNanos, long toNanos) {
        return IntStream.range(
                (int) ((fromNanos - startNanos) / intervalNanos),
                (int) ((toNanos - startNanos) / intervalNanos));
    }

    private static Summary summarize(AtomicIntegerArray millis, IntStream numbers) {
        int[] all = numbers.map(number -> millis.get(number) - 1).sorted().toArray();
        int[] ended = Arrays.stream(all).filter(each -> each >= 0).toArray();
        return ended.length == 0
                ? new Summary(NEVER, NEVER, all.length)
                : new Summary(
                        ended[ended.length * 99 / 100],
                        ended[ended.length - 1],
                        all.length - ended.length);
    }
}
