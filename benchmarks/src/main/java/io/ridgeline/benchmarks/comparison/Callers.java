package io.ridgeline.benchmarks.comparison;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/// Blocking callers. Their threads outlive a measurement, since Linux drops the counters of a
/// thread that ends.
final class Callers implements AutoCloseable {
    static final int MAX = 64;

    private final ExecutorService threads =
            Executors.newFixedThreadPool(MAX, Thread.ofPlatform().name("caller").factory());

    interface Call {
        /// Takes the number of the caller, from 0.
        void run(int caller) throws IOException, SQLException;
    }

    /// Lets each of some callers repeat a call while a condition holds.
    ///
    /// @return the number of calls
    long repeat(int callers, BooleanSupplier condition, Call call) throws IOException {
        List<Callable<Long>> tasks = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            int caller = i;
            tasks.add(() -> {
                long calls = 0;
                for (; condition.getAsBoolean(); calls++) {
                    call.run(caller);
                }
                return calls;
            });
        }
        try {
            long calls = 0;
            for (Future<Long> task : threads.invokeAll(tasks)) {
                calls += task.get();
            }
            return calls;
        } catch (ExecutionException e) {
            throw new IOException("a call failed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
