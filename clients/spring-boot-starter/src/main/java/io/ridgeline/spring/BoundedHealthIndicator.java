package io.ridgeline.spring;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/// Answers with the previous result while a check is slow. Spring runs every indicator for a probe
/// of the overall status, also those that do not count for it. Thread-safe.
final class BoundedHealthIndicator implements HealthIndicator {
    private final Supplier<Health> check;
    private final Duration waitMax;
    private volatile Health previous = Health.unknown().build();
    private @Nullable FutureTask<Health> running;

    BoundedHealthIndicator(Supplier<Health> check, Duration waitMax) {
        this.check = check;
        this.waitMax = waitMax;
    }

    @Override
    public Health health() {
        try {
            return joinOrBegin().get(waitMax.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return previous;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return previous;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the health check has failed", e.getCause());
        }
    }

    private synchronized Future<Health> joinOrBegin() {
        if (running == null || running.isDone()) {
            running = new FutureTask<>(this::checkAndKeep);
            Thread thread = new Thread(running, "ridgeline-health");
            thread.setDaemon(true);
            thread.start();
        }
        return running;
    }

    private Health checkAndKeep() {
        Health result;
        try {
            result = check.get();
        } catch (RuntimeException e) {
            result = Health.unknown().withException(e).build();
        }
        previous = result;
        return result;
    }
}
