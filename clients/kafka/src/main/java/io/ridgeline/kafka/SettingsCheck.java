package io.ridgeline.kafka;

import static io.ridgeline.kafka.Settings.require;

import io.ridgeline.client.RidgelineClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds all wrong settings of a connector, without asking a node.
final class SettingsCheck {
    private SettingsCheck() {}

    static ValidationErrors of(Map<String, String> given) {
        Settings settings = new Settings(given);
        ValidationErrors problems = new ValidationErrors(settings.parsed());
        Set<String> known = Settings.definition().names();
        new TreeSet<>(given.keySet())
                .stream()
                        .filter(key -> key.startsWith(Settings.PREFIX) && !known.contains(key))
                        .forEach(key -> problems.add(key, "is unknown, expected one of " + known));
        checkConnection(settings, problems);
        checkEvents(settings, problems);
        checkTopics(settings, problems);
        checkWorker(given, problems);
        return problems;
    }

    private static void checkConnection(Settings settings, ValidationErrors problems) {
        problems.check(
                Settings.SERVERS,
                () -> RidgelineClient.builder().servers(settings.text(Settings.SERVERS)));
        problems.check(Settings.TOKEN, settings::token);
        problems.check(
                Settings.TLS_CA,
                () -> {
                    Path authority = settings.file(Settings.TLS_CA);
                    if (authority != null) {
                        loadCertificates(RidgelineClient.builder().tls(authority));
                    }
                });
        problems.check(
                Settings.TLS_CERTIFICATE,
                () -> {
                    Path certificate = settings.file(Settings.TLS_CERTIFICATE);
                    Path key = settings.keyFile();
                    if (certificate != null && key != null) {
                        loadCertificates(RidgelineClient.builder().certificate(certificate, key));
                    }
                });
    }

    /// A client loads its certificates when it is built, and connects only for its first call.
    private static void loadCertificates(RidgelineClient.Builder client) {
        client.servers("localhost:8080").build().close();
    }

    private static void checkEvents(Settings settings, ValidationErrors problems) {
        problems.check(Settings.GROUP, settings::group);
        problems.check(
                Settings.START,
                () -> {
                    Instant time = settings.startTime();
                    // The clocks of the nodes may be ahead of this one.
                    Instant latest = Instant.now().plusSeconds(60);
                    require(time == null || time.isBefore(latest), "is in the future");
                });
        problems.check(Settings.STREAM_PREFIXES, () -> settings.list(Settings.STREAM_PREFIXES));
        problems.check(Settings.TYPES, () -> settings.list(Settings.TYPES));
        problems.check(
                Settings.TAGS,
                () ->
                        require(
                                settings.tags().isEmpty() || !settings.failsOnTrimmed(),
                                "trimmed events lose their tags, so their loss would go unnoticed; accept that with "
                                        + Settings.ON_TRIMMED
                                        + "=skip"));
    }

    private static void checkTopics(Settings settings, ValidationErrors problems) {
        problems.check(Settings.TOPIC, () -> new TopicTemplate(settings.text(Settings.TOPIC)));
        for (String key : List.of(Settings.ERASURE_TOPIC, Settings.HEARTBEAT_TOPIC)) {
            if (!settings.text(key).isEmpty()) {
                problems.check(key, () -> TopicTemplate.requireName(settings.text(key)));
            }
        }
    }

    /// Checks the settings of Connect itself that would change or drop records without an error.
    private static void checkWorker(Map<String, String> given, ValidationErrors problems) {
        requireConverter(given, "key.converter", "storage.StringConverter", problems);
        requireConverter(given, "value.converter", "converters.ByteArrayConverter", problems);
        refuse(
                given,
                "errors.tolerance",
                "all",
                "would drop events that Kafka refuses; use 'none'",
                problems);
        // A task that fails aborts its open transaction.
        refuse(
                given,
                "transaction.boundary",
                "interval",
                "would keep the events before a refused one out of Kafka; use 'poll'",
                problems);
    }

    private static void refuse(
            Map<String, String> given,
            String key,
            String value,
            String reason,
            ValidationErrors problems) {
        if (String.valueOf(given.get(key)).strip().equalsIgnoreCase(value)) {
            problems.add(key, "'" + value + "' " + reason);
        }
    }

    private static void requireConverter(
            Map<String, String> given, String key, String usual, ValidationErrors problems) {
        if (given.get(key) == null) {
            problems.add(
                    key,
                    "is not set, and the worker's converter may wrap the records in JSON; set it to org.apache.kafka.connect."
                            + usual);
        }
    }
}
