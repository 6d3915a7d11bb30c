package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ridgeline.runtime.retention.RetentionLoop;
import java.time.Duration;
import java.util.function.Predicate;

/// The findings and the meter of retention. Every user may see findings, so they name no streams.
///
/// @param patience the time without progress after which a rule is reported
record RetentionChecks(RetentionLoop retention, Duration patience) {
    private static final int NAMED_MAX = 10;

    void register(MeterRegistry registry) {
        FunctionCounter.builder(
                        "ridgeline.retention.trims", retention, each -> (double) each.trims())
                .description("Trims that this node has issued for rules of retention")
                .register(registry);
    }

    void check(HealthFindings findings, long nowNanos) {
        retention.doubts().forEach(doubt -> findings.add(HealthCode.RETENTION_PAUSED, doubt));
        long starred = retention.starredRules();
        if (starred > 0) {
            // Every user may see findings, so this one names no streams.
            findings.add(
                    HealthCode.PREFIX_WITH_STAR,
                    "rules of retention with a prefix whose final * is part of the names: %d; see 'ridgeline retention list'"
                            .formatted(starred));
        }
        Predicate<RetentionLoop.Wait> isLong =
                wait -> nowNanos - wait.sinceNanos() > patience.toNanos();
        retention.waitsForGroups().stream()
                .filter(isLong)
                .map(RetentionLoop.Wait::cause)
                .distinct()
                .sorted()
                .limit(NAMED_MAX)
                .forEach(group ->
                        findings.add(
                                HealthCode.RETENTION_STALLED,
                                "retention keeps old events that group "
                                        + group
                                        + " has not handled"));
        retention
                .failure()
                .filter(isLong)
                .ifPresent(wait ->
                        findings.add(
                                HealthCode.RETENTION_STALLED,
                                "retention keeps failing with "
                                        + wait.cause()
                                        + "; the log of this node has the reason"));
    }
}
