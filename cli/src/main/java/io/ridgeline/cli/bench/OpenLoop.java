package io.ridgeline.cli.bench;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/// Starts operations at fixed times, whether or not earlier ones have ended.
///
/// While too many are in flight, the next ones wait. They keep their due times, from which their
/// latency counts, so that a slow server cannot hide its delays by slowing down the load
/// (coordinated omission).
final class OpenLoop {
    private final int inFlightMax;
    private final Semaphore room;

    /// @param inFlightMax the maximum number of operations in flight
    OpenLoop(int inFlightMax) {
        this.inFlightMax = inFlightMax;
        this.room = new Semaphore(inFlightMax);
    }

    /// Starts operations from the calling thread, which sleeps in between. It catches up if it
    /// wakes up late.
    ///
    /// @param beginNanos the due time of the first operation, as in [System#nanoTime]
    /// @param endNanos no operation is due from this time on
    /// @param perSecond the number of operations per second
    /// @param operation starts an operation, given its due time, without blocking
    /// @return the number of operations that were due, but had to wait until the end
    long run(
            long beginNanos,
            long endNanos,
            double perSecond,
            LongFunction<CompletableFuture<?>> operation)
            throws InterruptedException {
        long count = (long) Math.ceil((endNanos - beginNanos) * perSecond / 1e9);
        for (long i = 0; i < count; i++) {
            long due = beginNanos + Math.round(i * 1e9 / perSecond);
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            if (!room.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return count - i;
            }
            var _ = operation.apply(due).whenComplete((result, failed) -> room.release());
        }
        return 0;
    }

    /// Runs operations during the warm-up and the measurement of a stopwatch, and waits for their
    /// end.
    ///
    /// @return the number of measured operations that were due, but not started
    long measure(
            Stopwatch stopwatch, double perSecond, LongFunction<CompletableFuture<?>> operation)
            throws InterruptedException {
        // Operations that are late at the end of the warm-up do not delay the measured ones
        // further.
        var _ = run(System.nanoTime(), stopwatch.startNanos(), perSecond, operation);
        long notStarted = run(stopwatch.startNanos(), stopwatch.endNanos(), perSecond, operation);
        awaitAll();
        return notStarted;
    }

    /// Waits until all operations have ended.
    void awaitAll() throws InterruptedException {
        room.acquire(inFlightMax);
        room.release(inFlightMax);
    }
}
