package io.ridgeline.compatibility;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes the names, types and labels of metrics.
final class Metrics {
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\w+) (\\w+)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? .*");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern PLUGIN_METER = Pattern.compile("new Meter\\(\\s*\"([^\"]+)\"");

    /// Labels whose values depend on the cluster.
    private static final Set<String> OPEN_LABELS =
            Set.of("node", "peer", "partition", "subscriber", "group", "le", "quantile");

    /// Has a series only for the events that have happened.
    private static final String ENGINE_EVENTS = "ridgeline_engine_events_total";

    /// Exist only after a failure, so [#describePlugin] finds them instead.
    private static final Pattern CONNECTION_FAILURES =
            Pattern.compile("ridgeline_transport_\\w+_failures_total");

    private Metrics() {}

    /// Describes a scrape in the text format of Prometheus.
    ///
    /// @param dashboards the shipped dashboards and alerts; the metrics of libraries count only if
    ///   they are used there
    static void describeScrape(String scrape, String dashboards, Description description) {
        for (String line : scrape.lines().toList()) {
            Matcher type = TYPE.matcher(line);
            Matcher sample = SAMPLE.matcher(line);
            if (type.matches() && isPromised(type.group(1), dashboards)) {
                description.promise(type.group(1), "is a " + type.group(2));
            } else if (sample.matches() && isPromised(sample.group(1), dashboards)) {
                String labels = sample.group(2);
                describeSample(sample.group(1), labels == null ? "" : labels, description);
            }
        }
    }

    private static boolean isPromised(String name, String dashboards) {
        return (name.startsWith("ridgeline_") || dashboards.contains(name))
                && !CONNECTION_FAILURES.matcher(name).matches();
    }

    private static void describeSample(String name, String labels, Description description) {
        description.promise(name, "has samples");
        Matcher label = LABEL.matcher(labels);
        while (label.find()) {
            description.promise(name, "has the label " + label.group(1));
            if (name.startsWith("ridgeline_")
                    && !name.equals(ENGINE_EVENTS)
                    && !OPEN_LABELS.contains(label.group(1))) {
                description.promise(name, "has " + label.group());
            }
        }
    }

    /// Describes the meters in the source of a plugin, since one cluster cannot run all plugins.
    static void describePlugin(String plugin, String source, Description description) {
        PLUGIN_METER
                .matcher(source)
                .results()
                .forEach(each -> description.promise(plugin, "has the meter " + each.group(1)));
    }
}
