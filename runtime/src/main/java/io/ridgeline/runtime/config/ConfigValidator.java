package io.ridgeline.runtime.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.config.ConfigurationException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Checks that values are within their ranges and consistent with each other.
final class ConfigValidator {
    private static final long MEBIBYTE = 1 << 20;
    private static final int HEARTBEATS_MIN = 4;
    private static final int REPLICAS_MAX = 7;
    private static final Pattern HOST_PORT =
            Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]+]):[1-9][0-9]{0,4}");
    private static final List<String> LEVELS = List.of("ERROR", "WARN", "INFO", "DEBUG", "TRACE");

    private ConfigValidator() {}

    static void check(RidgelineConfig config) {
        name("node", config.node());
        name("cluster", config.cluster());
        number("replicas", config.replicas(), 1, REPLICAS_MAX);
        config.advertise().ifPresent(ConfigValidator::advertise);
        number("port", config.port(), 0, 65_535);
        number("management-port", config.managementPort(), 0, 65_535);
        number("partitions", config.partitions(), 1, 4_096);
        autoOrNumber("buckets", config.buckets(), 64);
        duration("stop-grace", config.stopGrace());
        oneOf("balance", config.balance(), "manual", "auto");
        upToAYear("replace-after", config.replaceAfter());
        oneOf("schema.validation", config.schema().validation(), "auto", "off", "warn", "enforce");
        check(config.tls());
        check(config.auth());
        check(config.limits());
        check(config.quorum());
        check(config.timings());
        duration("health.slow", config.health().slow());
        check(config.faultTolerance(), config.timings());
        config.upgrade().finishAfter().ifPresent(ConfigValidator::checkFinishAfter);
        autoOrNumber("reads.threads", config.reads().threads(), 256);
        size("reads.page-bytes", config.reads().pageBytes(), 4_096, 4 * MEBIBYTE);
        duration("reads.checkpoint-interval", config.reads().checkpointInterval());
        duration("monitoring.interval", config.monitoring().interval());
        duration("monitoring.stalled-after", config.monitoring().stalledAfter());
        duration("monitoring.stuck-after", config.monitoring().stuckAfter());
        duration("monitoring.slow-sync", config.monitoring().slowSync());
        config.tracing()
                .endpoint()
                .ifPresent(url ->
                        require(
                                url.matches("https?://[^\\s/]+/?"),
                                "tracing.endpoint",
                                url,
                                "a URL such as http://collector:4317"));
        size("scrub.rate", config.scrub().rate(), 0, 1_024 * MEBIBYTE);
        upToAYear("scrub.pause", config.scrub().pause());
        upToAYear("groups.history", config.groups().history());
        upToAYear("retention.interval", config.retention().interval());
        number("retention.trims-per-second", config.retention().trimsPerSecond(), 0, 100_000);
        require(
                LEVELS.contains(config.log().level()),
                "log.level",
                config.log().level(),
                "one of " + String.join(", ", LEVELS));
    }

    private static void check(RidgelineConfig.Quorum quorum) {
        oneOf("quorum.adapt", quorum.adapt(), "off", "write", "replicas");
        number("quorum.min-write", quorum.minWrite(), 1, REPLICAS_MAX);
        number("quorum.min-replicas", quorum.minReplicas(), 1, REPLICAS_MAX);
        duration("quorum.adapt-after", quorum.adaptAfter());
    }

    private static void check(RidgelineConfig.Tls tls) {
        require(tls.reload().toSeconds() > 0, "tls.reload", tls.reload().toString(), "at least 1s");
        String certificate = tls.certificate().orElse("");
        if (certificate.isEmpty()) {
            requireUnset("tls.key", tls.key());
            requireUnset("tls.client-ca", tls.clientCa());
            return;
        }
        boolean isPkcs12 = TlsProperties.isPkcs12(certificate);
        require(
                isPkcs12 == tls.key().isEmpty(),
                "tls.key",
                tls.key().orElse(""),
                isPkcs12
                        ? "no value, because the PKCS12 file contains the key"
                        : "the file with the private key of " + certificate);
    }

    private static void requireUnset(String key, Optional<String> value) {
        require(
                value.isEmpty(),
                key,
                value.orElse(""),
                "no value without ridgeline.tls.certificate");
    }

    private static void check(RidgelineConfig.Auth auth) {

        RidgelineConfig.Jwt jwt = auth.jwt();
        require(
                jwt.keys().isPresent() == jwt.issuer().isPresent(),
                jwt.keys().isPresent() ? "auth.jwt.issuer" : "auth.jwt.keys",
                "",
                "a value, because "
                        + (jwt.keys().isPresent()
                                ? "ridgeline.auth.jwt.keys"
                                : "ridgeline.auth.jwt.issuer")
                        + " is set");
    }

    private static void check(RidgelineConfig.Timings timings) {
        duration("timings.write-timeout", timings.writeTimeout());
        duration("timings.write-timeout-max", timings.writeTimeoutMax());
        duration("timings.read-timeout", timings.readTimeout());
        duration("timings.request-timeout", timings.requestTimeout());
        duration("timings.detector", timings.detector());
        duration("timings.lost-connection", timings.lostConnection());
        duration("timings.takeover", timings.takeover());
        duration("timings.transfer", timings.transfer());
        duration("timings.sync-late", timings.syncLate());
        duration("timings.plugin-start", timings.pluginStart());
        if (!timings.handBack().isZero()) {
            duration("timings.hand-back", timings.handBack());
        }
        requireTimingAtMost(
                "write-timeout",
                timings.writeTimeout(),
                "write-timeout-max",
                timings.writeTimeoutMax());
        // A node must not be taken for down because three heartbeats were late or lost.
        requireAtLeast(
                "timings.detector",
                timings.detector(),
                HEARTBEATS_MIN * Timings.DEFAULT.heartbeatNanos());
        requireTimingAtMost(
                "lost-connection", timings.lostConnection(), "detector", timings.detector());
        requireAtLeast("timings.takeover", timings.takeover(), Timings.DEFAULT.stepNanos());
    }

    private static void requireAtLeast(String key, Duration value, long minNanos) {
        Duration min = Duration.ofNanos(minNanos);
        require(
                value.compareTo(min) >= 0,
                key,
                value.toString(),
                "at least " + min.toMillis() + "ms");
    }

    private static void check(
            RidgelineConfig.FaultTolerance config, RidgelineConfig.Timings timings) {
        millis("fault-tolerance.append-timeout", config.appendTimeout());
        millis("fault-tolerance.bound-timeout", config.boundTimeout());
        millis("fault-tolerance.retry-delay", config.retryDelay());
        number("fault-tolerance.appends", config.appends(), 1, 1_000_000);
        number("fault-tolerance.bounds", config.bounds(), 1, 1_000_000);
        requireAtMost(
                "fault-tolerance.append-timeout",
                config.appendTimeout(),
                "write-timeout-max",
                timings.writeTimeoutMax());
        requireAtMost(
                "fault-tolerance.bound-timeout",
                config.boundTimeout(),
                "read-timeout",
                timings.readTimeout());
        require(
                config.retryDelay().multipliedBy(10).compareTo(timings.readTimeout()) <= 0,
                "fault-tolerance.retry-delay",
                config.retryDelay().toString(),
                "at most a tenth of ridgeline.timings.read-timeout, " + timings.readTimeout());
        RidgelineConfig.CircuitBreaker circuit = config.circuit();
        number("fault-tolerance.circuit.requests", circuit.requests(), 1, 10_000);
        millis("fault-tolerance.circuit.delay", circuit.delay());
        require(
                circuit.failureRatio() > 0 && circuit.failureRatio() <= 1,
                "fault-tolerance.circuit.failure-ratio",
                Double.toString(circuit.failureRatio()),
                "a number above 0 up to 1");
    }

    /// Checks a duration that the fault-tolerance library counts in milliseconds.
    private static void millis(String key, Duration value) {
        duration(key, value);
        require(value.toMillis() > 0, key, value.toString(), "at least 1 ms");
    }

    private static void requireTimingAtMost(
            String key, Duration value, String other, Duration bound) {
        requireAtMost("timings." + key, value, other, bound);
    }

    private static void requireAtMost(String key, Duration value, String other, Duration bound) {
        require(
                value.compareTo(bound) <= 0,
                key,
                value.toString(),
                "at most ridgeline.timings." + other + ", " + bound);
    }

    private static void name(String key, String value) {
        try {
            NodeId _ = new NodeId(value);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "ridgeline." + key, value, "1 to 63 characters of a-z, A-Z, 0-9, ., _, -", e);
        }
    }

    private static void advertise(String address) {
        require(
                HOST_PORT.matcher(address).matches(),
                "advertise",
                address,
                "host:port, such as db1.example.org:8080 or [2001:db8::1]:8080");
    }

    private static void check(RidgelineConfig.Limits limits) {
        size("limits.event-bytes", limits.eventBytes(), 1, 16 * MEBIBYTE);
        size("limits.transaction-bytes", limits.transactionBytes(), 1_024, 16 * MEBIBYTE);
        number("limits.transaction-events", limits.transactionEvents(), 1, 100_000);
        number("limits.name-bytes", limits.nameBytes(), 1, 8_192);
        number("limits.event-tags", limits.eventTags(), 0, 1_024);
        long transaction = limits.transactionBytes().asLongValue();
        number("limits.call-appends", limits.callAppends(), 1, 1_000_000);
        size("limits.call-bytes", limits.callBytes(), transaction, Integer.MAX_VALUE);
        number("limits.subscriptions", limits.subscriptions(), 1, 1_000_000);
        size("limits.copy-rate", limits.copyRate(), 64 << 10, Long.MAX_VALUE);
        require(
                limits.eventBytes().asLongValue() <= transaction,
                "limits.event-bytes",
                limits.eventBytes().asLongValue() + " bytes",
                "at most ridgeline.limits.transaction-bytes, " + transaction);
    }

    private static void oneOf(String key, String value, String... choices) {
        List<String> all = List.of(choices);
        String expected =
                String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast();
        require(all.contains(value), key, value, expected);
    }

    private static void number(String key, long value, long min, long max) {
        require(
                value >= min && value <= max,
                key,
                Long.toString(value),
                "a whole number from " + min + " to " + max);
    }

    private static void autoOrNumber(String key, String value, int max) {
        if (value.equals("auto")) {
            return;
        }
        String expected = "auto or a whole number from 1 to " + max;
        try {
            int number = Integer.parseInt(value);
            require(number >= 1 && number <= max, key, value, expected);
        } catch (NumberFormatException e) {
            throw new ConfigurationException("ridgeline." + key, value, expected, e);
        }
    }

    private static void size(String key, MemorySize value, long min, long max) {
        require(
                value.asLongValue() >= min && value.asLongValue() <= max,
                key,
                value.asLongValue() + " bytes",
                max == Long.MAX_VALUE
                        ? "at least " + min + " bytes"
                        : min + " to " + max + " bytes");
    }

    private static void checkFinishAfter(Duration delay) {
        require(
                delay.isPositive() && delay.compareTo(Duration.ofDays(365)) <= 0,
                "upgrade.finish-after",
                delay.toString(),
                "a duration above 0 and at most 365 days, such as 7d");
    }

    private static void duration(String key, Duration value) {
        require(
                value.isPositive() && value.compareTo(Duration.ofDays(1)) <= 0,
                key,
                value.toString(),
                "a duration above 0 and at most a day, such as 250ms, 2s or 5m");
    }

    private static void require(boolean holds, String key, String value, String expected) {
        if (!holds) {
            throw new ConfigurationException("ridgeline." + key, value, expected);
        }
    }

    private static void upToAYear(String key, Duration value) {
        require(
                value.toSeconds() > 0 && value.toDays() <= 365,
                key,
                value.toString(),
                "1s to 365d");
    }
}
