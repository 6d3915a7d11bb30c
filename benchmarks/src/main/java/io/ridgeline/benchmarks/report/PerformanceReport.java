package io.ridgeline.benchmarks.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import io.ridgeline.benchmarks.faults.FaultTable;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.benchmarks.report.BarChart.Scale;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the benchmarks of the performance page, and replaces its tables and charts. It writes
/// nothing unless all have run, so that the page never mixes two builds. After a failure, the next
/// run of the same build continues with the section that has failed.
public final class PerformanceReport {
    private static final List<Section> SECTIONS =
            List.of(
                    new Section("commands", "--commands --warm-up 20", toPostgres("One node")),
                    new Section(
                            "replicated",
                            "--commands --warm-up 20 --nodes 3",
                            toPostgres("Three nodes")),
                    new Section(
                            "calls",
                            "--calls --seconds 3 --warm-up 20",
                            new BarChart(
                                    "Calls per second, as a ratio to UmaDB",
                                    Scale.RATIO,
                                    "connections",
                                    List.of("KurrentDB's protocol", "gRPC", "HTTP"))),
                    new Section("features", "--features", null),
                    new Section("bulk", "--bulk --seconds 3", null),
                    new Section("snapshots", "--snapshots --seconds 2", null),
                    new Section("kurrentdb", "--kurrentdb", null),
                    new Section("groups", "--groups --seconds 2", null),
                    new Section("projections", "--projections", null),
                    new Section("timers", "--timers", null),
                    new Section("reads", "--reads", null),
                    new Section(
                            "faults",
                            "--faults --seconds 20 --warm-up 45",
                            new BarChart(
                                    "The p99 in ms while one of three hosts is sick",
                                    Scale.MILLISECONDS,
                                    "",
                                    List.of("command", "delivery to the group"))));

    /// @param options those of `benchmarks/run`
    private record Section(String name, String options, @Nullable BarChart chart) {}

    private PerformanceReport() {}

    private static BarChart toPostgres(String nodes) {
        return new BarChart(
                nodes + ": commands per second, as a ratio to PostgreSQL",
                Scale.RATIO,
                "callers",
                List.of("ratio"));
    }

    /// Takes the root of the checkout as its only argument.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path root = Path.of(arguments[0]);
        Path file = root.resolve("docs/reference/performance.md");
        PerformancePage page = new PerformancePage(Files.readString(file)).with("run", describe());
        Path results = Files.createDirectories(root.resolve("benchmarks/target/report"));
        Map<Path, String> charts = new LinkedHashMap<>();
        for (Section section : SECTIONS) {
            Path result = results.resolve(section.name() + ".md");
            if (!isOfThisBuild(result, root)) {
                Files.writeString(result, measure(root, section).toMarkdown());
            }
            MarkdownTable table = MarkdownTable.parse(Files.readString(result)).without("target");
            String content =
                    "```sh\nbenchmarks/run %s\n```\n\n%s"
                            .formatted(section.options(), table.toMarkdown());
            BarChart chart = section.chart();
            if (chart != null) {
                String image = "images/performance-" + section.name() + ".svg";
                charts.put(root.resolve("docs").resolve(image), chart.draw(table));
                content += "\n![%s](../%s)\n".formatted(chart.title(), image);
            }
            page = page.with(section.name(), content);
        }
        for (Map.Entry<Path, String> chart : charts.entrySet()) {
            Files.writeString(chart.getKey(), chart.getValue());
        }
        Files.writeString(file, page.text());
        Processes.delete(results);
        System.out.println(
                "Wrote " + file + ". Check its text, and the README, against the new figures.");
    }

    private static boolean isOfThisBuild(Path result, Path root) throws IOException {
        Path server = root.resolve("server/target/ridgeline-server.jar");
        return Files.exists(result)
                && Files.getLastModifiedTime(result).compareTo(Files.getLastModifiedTime(server))
                        > 0;
    }

    private static String describe() {
        OperatingSystemMXBean system =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return "The figures are from one run with Java %d, on %s with %d cores and %.0f GiB of memory.\n"
                .formatted(
                        Runtime.version().feature(),
                        system.getName(),
                        system.getAvailableProcessors(),
                        system.getTotalMemorySize() / (double) (1 << 30));
    }

    private static MarkdownTable measure(Path root, Section section)
            throws IOException, InterruptedException {
        System.err.println("== benchmarks/run " + section.options());
        List<String> command = new ArrayList<>(List.of(section.options().split(" ", -1)));
        command.addFirst(root.resolve("benchmarks/run").toString());
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        System.out.print(output);
        // --faults also exits with 1 after a complete table, if it has missed a target.
        if (process.waitFor() != 0 && !output.contains(FaultTable.LEGEND)) {
            throw new IOException("benchmarks/run " + section.options() + " has failed");
        }
        return MarkdownTable.parse(output);
    }
}
