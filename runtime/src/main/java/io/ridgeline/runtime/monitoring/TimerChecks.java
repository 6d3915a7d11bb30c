package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ridgeline.runtime.timer.TimerLoop;
import java.time.Duration;

/// The findings and the meters of timers. Every user may see findings, so they name no streams.
///
/// @param patience the lateness after which timers are reported
record TimerChecks(TimerLoop timers, Duration patience) {
    void register(MeterRegistry registry) {
        FunctionCounter.builder("ridgeline.timers.fired", timers, each -> (double) each.fired())
                .description("Timers that this node has fired at their time")
                .register(registry);
        Gauge.builder("ridgeline.timers.overdue", () -> timers.status().overdueSeconds())
                .baseUnit("seconds")
                .description("Lateness of the earliest timer that this node has yet to fire")
                .register(registry);
        Gauge.builder("ridgeline.timers.paused", () -> timers.status().held())
                .description("Due timers of this node that wait for 'ridgeline timer resume'")
                .register(registry);
        Gauge.builder("ridgeline.timers.loaded", () -> timers.status().loaded())
                .description("Timers in the memory of this node, because they are due soon")
                .register(registry);
    }

    void check(HealthFindings findings, long nowNanos) {
        TimerLoop.Status status = timers.status();
        if (status.held() > 0) {
            findings.add(
                    HealthCode.TIMERS_PAUSED,
                    "due timers are paused, because "
                            + (status.doubts().isEmpty()
                                    ? "they were imported"
                                    : String.join(", and ", status.doubts())));
        }
        TimerLoop.Obstacle obstacle = status.obstacle();
        if (obstacle != null && nowNanos - obstacle.sinceNanos() > patience.toNanos()) {
            findings.add(HealthCode.TIMERS_OVERDUE, "timers cannot fire: " + obstacle.cause());
        } else if (status.overdueSeconds() > patience.toSeconds()) {
            findings.add(
                    HealthCode.TIMERS_OVERDUE,
                    "timers are more than %d s late".formatted(patience.toSeconds()));
        }
    }
}
