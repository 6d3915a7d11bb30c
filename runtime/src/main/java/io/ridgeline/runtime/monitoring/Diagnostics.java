package io.ridgeline.runtime.monitoring;

import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.ridgeline.engine.Protocol;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.NodeVersion;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the material for a bug report.
@SuppressWarnings("deprecation") // the registry that the Quarkus extension provides
@Singleton
public final class Diagnostics implements AutoCloseable {
    private final NodeConfiguration configuration;
    private final PrometheusMeterRegistry registry;
    private final RecentLogs logs = new RecentLogs();

    Diagnostics(NodeConfiguration configuration, PrometheusMeterRegistry registry) {
        this.configuration = configuration;
        this.registry = registry;
    }

    /// Starts to collect log lines.
    public void start() {
        Logger.getLogger("").addHandler(logs);
    }

    /// {@return texts by file name} Blocks for a moment.
    public Map<String, String> collect() {
        return Map.of(
                "configuration.txt",
                settings(),
                "versions.txt",
                versions(),
                "metrics.txt",
                registry.scrape(),
                "threads.txt",
                threads(),
                "log.txt",
                logs.text());
    }

    private String settings() {
        return configuration.settings().stream()
                .map(each -> "%s=%s (%s)\n".formatted(each.key(), each.value(), each.source()))
                .collect(Collectors.joining());
    }

    private static String versions() {
        StringBuilder text =
                new StringBuilder(
                        "ridgeline=%s\ncommit=%s\nprotocol=%d-%d\nprocessors=%d\n"
                                .formatted(
                                        NodeVersion.release().version(),
                                        NodeVersion.release().commit(),
                                        Protocol.VERSIONS.min(),
                                        Protocol.VERSIONS.max(),
                                        Runtime.getRuntime().availableProcessors()));
        for (String key :
                List.of(
                        "java.vm.name",
                        "java.vendor",
                        "java.version",
                        "os.name",
                        "os.version",
                        "os.arch")) {
            text.append(key).append('=').append(System.getProperty(key)).append('\n');
        }
        return text.toString();
    }

    private static String threads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .map(each ->
                        "\"%s\" %s\n%s"
                                .formatted(
                                        each.getKey().getName(),
                                        each.getKey().getState(),
                                        Stream.of(each.getValue())
                                                .map(frame -> "    at " + frame + "\n")
                                                .collect(Collectors.joining())))
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        Logger.getLogger("").removeHandler(logs);
    }
}
