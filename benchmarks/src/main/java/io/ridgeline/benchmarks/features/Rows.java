package io.ridgeline.benchmarks.features;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/// Measures the rows of the table on one set of inputs. Both sides of a row warm up by the same
/// rule, and then take turns.
final class Rows {
    /// The most callers of a row.
    static final int CALLERS = 16;

    private static final int TURNS = 3;

    /// The JVM optimizes a method after about this many calls, however long they take.
    private static final int WARM_UP_CALLS = 5_000;

    private static final double WARM_UP_SECONDS_MIN = 1.5;
    private static final double WARM_UP_SECONDS_MAX = 6;
    private static final int PACED_CALLS = 25;

    private final double turnSeconds;
    private final Pattern wanted;
    private final int jobTurns;
    private final List<Row> results = new ArrayList<>();

    /// The medians of both sides.
    record Row(String work, String baseline, Unit unit, double ourRate, double theirRate) {
        double ratio() {
            return ourRate / theirRate;
        }

        String toMarkdown() {
            return "| %s | %s | %s | %s | **%.2f** |"
                    .formatted(work, baseline, unit.show(ourRate), unit.show(theirRate), ratio());
        }
    }

    /// One call of a feature or of its baseline.
    interface Work {
        /// Takes the number of the calling thread, from 0.
        void run(int caller) throws Exception;
    }

    /// One measurement.
    interface Turn {
        /// {@return calls or events per second}
        double rate() throws Exception;
    }

    enum Unit {
        CALLS,
        EVENTS,
        MILLISECONDS;

        String show(double rate) {
            return switch (this) {
                case CALLS -> "%,.0f/s".formatted(rate);
                case EVENTS -> "%,.0f events/s".formatted(rate);
                case MILLISECONDS -> (rate < 10 ? "%,.0f ms" : "%,.2f ms").formatted(1e3 / rate);
            };
        }
    }

    /// @param wanted selects rows by their first cell
    Rows(Inputs inputs, double turnSeconds, Pattern wanted) {
        this.turnSeconds = turnSeconds;
        this.wanted = wanted;
        jobTurns = inputs == Inputs.LARGE ? 1 : TURNS;
    }

    List<Row> results() {
        return results;
    }

    /// Measures calls without pauses, with each of some numbers of callers.
    void rates(String work, String baseline, Work ours, Work theirs, int... callers)
            throws Exception {
        for (int count : callers) {
            String name = count == 1 ? work : work + ", " + count + " callers";
            warm(name, baseline, Unit.CALLS, repeated(count, ours), repeated(count, theirs));
        }
    }

    /// Measures one caller without pauses, and then the median time of calls after random pauses.
    void latencies(String work, String baseline, Work ours, Work theirs) throws Exception {
        rates(work + ", without pauses", baseline, ours, theirs, 1);
        cold(work + ", at a low rate", baseline, Unit.MILLISECONDS, paced(ours), paced(theirs));
    }

    /// Measures each side after a warm-up.
    void warm(String work, String baseline, Unit unit, Turn ours, Turn theirs) throws Exception {
        if (wanted.matcher(work).find()) {
            warmUp(ours);
            warmUp(theirs);
            cold(work, baseline, unit, ours, theirs);
        }
    }

    /// Measures without a warm-up, as is right for programs that start anew each time.
    void cold(String work, String baseline, Unit unit, Turn ours, Turn theirs) throws Exception {
        measure(TURNS, work, baseline, unit, ours, theirs);
    }

    /// Does the same for a job whose time grows with the inputs. It runs once on the large ones.
    void job(String work, String baseline, Unit unit, Turn ours, Turn theirs) throws Exception {
        measure(jobTurns, work, baseline, unit, ours, theirs);
    }

    private void measure(int turns, String work, String baseline, Unit unit, Turn ours, Turn theirs)
            throws Exception {
        if (!wanted.matcher(work).find()) {
            return;
        }
        double[] ourRates = new double[turns];
        double[] theirRates = new double[turns];
        for (int turn = 0; turn < turns; turn++) {
            ourRates[turn] = ours.rate();
            theirRates[turn] = theirs.rate();
        }
        results.add(new Row(work, baseline, unit, median(ourRates), median(theirRates)));
        // Standard output has nothing but the table.
        System.err.println(results.getLast().toMarkdown());
    }

    private static void warmUp(Turn turn) throws Exception {
        double calls = 0;
        double seconds = 0;
        while (seconds < (calls < WARM_UP_CALLS ? WARM_UP_SECONDS_MAX : WARM_UP_SECONDS_MIN)) {
            long began = System.nanoTime();
            double rate = turn.rate();
            double elapsed = (System.nanoTime() - began) / 1e9;
            calls += rate * elapsed;
            seconds += elapsed;
        }
    }

    private static Turn paced(Work work) {
        return () -> {
            double[] rates = new double[PACED_CALLS];
            for (int i = 0; i < rates.length; i++) {
                Thread.sleep(5 + Inputs.random(31));
                rates[i] = once(1, work).rate();
            }
            return median(rates);
        };
    }

    /// {@return a turn of one call, which handles a number of events}
    static Turn once(int events, Work work) {
        return counted(() -> {
            work.run(0);
            return events;
        });
    }

    /// {@return a turn of one call, which counts its events}
    static Turn counted(Callable<Integer> work) {
        return () -> {
            long began = System.nanoTime();
            return work.call() * 1e9 / (System.nanoTime() - began);
        };
    }

    private Turn repeated(int callers, Work work) {
        return counted(() -> {
            LongAdder done = new LongAdder();
            long end = System.nanoTime() + (long) (turnSeconds * 1e9);
            inParallel(
                    callers,
                    caller -> {
                        do {
                            work.run(caller);
                            done.increment();
                        } while (System.nanoTime() < end);
                    });
            return done.intValue();
        });
    }

    /// Makes a fixed number of calls, so that both stores grow alike.
    static void repeat(int calls, int callers, Work work) throws Exception {
        inParallel(
                callers,
                caller -> {
                    for (int call = caller; call < calls; call += callers) {
                        work.run(caller);
                    }
                });
    }

    static void inParallel(int callers, Work work) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            List<Future<?>> results = new ArrayList<>();
            for (int i = 0; i < callers; i++) {
                int caller = i;
                results.add(
                        threads.submit(() -> {
                            work.run(caller);
                            return caller;
                        }));
            }
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    /// Fails the benchmark after a wrong result.
    static void require(long expected, long found) {
        if (expected != found) {
            throw new IllegalStateException("expected " + expected + ", but found " + found);
        }
    }

    static void await(Semaphore done, int count) throws InterruptedException {
        if (!done.tryAcquire(count, 2, TimeUnit.MINUTES)) {
            throw new IllegalStateException(done.availablePermits() + " of " + count + " arrived");
        }
    }
}
