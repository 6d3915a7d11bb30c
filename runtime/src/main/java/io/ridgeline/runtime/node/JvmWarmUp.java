package io.ridgeline.runtime.node;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tells when a JVM that has started under load has compiled the code that it runs. Until then, it
/// answers late, and its compilers take the processors. Not thread-safe.
final class JvmWarmUp {
    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

    /// The JVM is warm once it compiles for less than this fraction of the time.
    private static final int BUSY_FRACTION = 4;

    private final LongSupplier compiledMillis;
    private boolean hasWindow;
    private long windowBeganNanos;
    private long compiledBeforeMillis;
    private boolean isWarm;

    /// @param compiledMillis the time that the compilers have worked so far
    JvmWarmUp(LongSupplier compiledMillis) {
        this.compiledMillis = compiledMillis;
    }

    /// {@return the warm-up of this process; null in a native executable, which compiles nothing}
    static @Nullable JvmWarmUp ofThisProcess() {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        return compilers != null && compilers.isCompilationTimeMonitoringSupported()
                ? new JvmWarmUp(compilers::getTotalCompilationTime)
                : null;
    }

    /// {@return whether the compilers have calmed down} It must be polled from the moment at which
    /// the load begins, and stays true.
    boolean isWarm(long nowNanos) {
        long elapsedNanos = nowNanos - windowBeganNanos;
        if (!isWarm && (!hasWindow || elapsedNanos >= WINDOW_NANOS)) {
            long compiled = compiledMillis.getAsLong();
            long busyNanos = Duration.ofMillis(compiled - compiledBeforeMillis).toNanos();
            isWarm = hasWindow && busyNanos < elapsedNanos / BUSY_FRACTION;
            hasWindow = true;
            windowBeganNanos = nowNanos;
            compiledBeforeMillis = compiled;
        }
        return isWarm;
    }
}
