package io.ridgeline.runtime.monitoring;

import io.ridgeline.engine.Protocol;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.NodeVersion;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the material for a bug report.
public final class Diagnostics {
    private final NodeConfiguration configuration;
    private final Supplier<String> metrics;
    private final Supplier<String> log;

    /// @param metrics the meters in the format of Prometheus
    /// @param log the last lines of the log
    public Diagnostics(
            NodeConfiguration configuration, Supplier<String> metrics, Supplier<String> log) {
        this.configuration = configuration;
        this.metrics = metrics;
        this.log = log;
    }

    /// {@return texts by file name} Blocks for a moment.
    public Map<String, String> collect() {
        return Map.of(
                "configuration.txt",
                settings(),
                "versions.txt",
                versions(),
                "metrics.txt",
                metrics.get(),
                "threads.txt",
                threads(),
                "log.txt",
                log.get());
    }

    private String settings() {
        return configuration.settings().stream()
                .map(each -> "%s=%s (%s)\n".formatted(each.key(), each.value(), each.source()))
                .collect(Collectors.joining());
    }

    private static String versions() {
        StringBuilder text =
                new StringBuilder(
                        "ridgeline=%s\ncommit=%s\nprotocol=%s-%s\nprocessors=%s\n"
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
}
