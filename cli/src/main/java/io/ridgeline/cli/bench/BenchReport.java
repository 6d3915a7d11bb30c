package io.ridgeline.cli.bench;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.client.RidgelineClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a series of benchmarks, and draws them on one HTML page that needs no other file.
///
/// @param seconds the length of each measurement
/// @param progress receives a line for each step
public record BenchReport(
        RidgelineClient client,
        double warmUpSeconds,
        double seconds,
        int streams,
        Consumer<String> progress) {
    private static final List<Integer> CALLERS = List.of(1, 8, 64, 512);
    private static final List<Integer> SIZES_BYTES = List.of(64, 1 << 10, 8 << 10, 64 << 10);
    private static final int TYPICAL_CALLERS = 64;
    private static final int TYPICAL_BYTES = 1 << 10;
    private static final double SLICE_SECONDS = 0.5;

    /// The fixed rates, as shares of the throughput with the typical callers and size.
    private static final double OUTAGE_LOAD = 0.1;

    private static final double MIXED_LOAD = 0.02;

    /// {@return the results, as the fields of a JSON object}
    ///
    /// @param victim the node to take down; null for none
    public Map<String, Object> measure(@Nullable DevNodeControl victim)
            throws InterruptedException {
        NodeStatus status = Admin.of(client).status();
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS));
        report.put("version", status.version());
        report.put("nodes", status.members().stream().map(NodeStatus.Member::node).toList());
        report.put("partitions", client.lineage().live().size());
        report.put("seconds", seconds);
        try (NodeSamples nodes = new NodeSamples(Admin.of(client).monitoring())) {
            progress.accept("warming up");
            bench(TYPICAL_CALLERS, SIZES_BYTES.getFirst(), warmUpSeconds).append();
            report.put("runs", measureGrid(nodes));

            progress.accept("writes, reads and a subscriber");
            Bench typical = bench(TYPICAL_CALLERS, TYPICAL_BYTES, seconds);
            BenchResult healthy = typical.append();
            int rate = rate(healthy, MIXED_LOAD);
            report.put("mixedRate", rate);
            report.put(
                    "mixed",
                    new MixedBench(client, TYPICAL_BYTES, streams)
                            .run(rate, rate, 1, warmUpSeconds, seconds).stream()
                                    .map(BenchResult::operationFields)
                                    .toList());
            if (victim != null) {
                progress.accept("killing node " + victim.node() + ", and starting it again");
                Map<String, Object> outage =
                        new OutageBench(
                                        victim,
                                        nodes,
                                        bench(1, TYPICAL_BYTES, SLICE_SECONDS),
                                        rate(healthy, OUTAGE_LOAD))
                                .run(typical, seconds);
                outage.put("healthy", healthy.fields());
                report.put("outage", outage);
            }
        }
        return report;
    }

    private static int rate(BenchResult full, double share) {
        return (int) Math.max(10, full.perSecond() * share);
    }

    private Bench bench(int callers, int sizeBytes, double length) {
        return new Bench(client, callers, sizeBytes, 0, length, streams);
    }

    private List<Map<String, Object>> measureGrid(NodeSamples nodes) throws InterruptedException {
        List<Map<String, Object>> runs = new ArrayList<>();
        Map<String, NodeDetails> before = nodes.awaitFresh();
        nodes.takePeakHeapBytes();
        for (int sizeBytes : SIZES_BYTES) {
            for (int callers : CALLERS) {
                BenchResult result = bench(callers, sizeBytes, seconds).append();
                Map<String, NodeDetails> after = nodes.awaitFresh();
                Map<String, Object> run = result.fields();
                run.put("callers", callers);
                run.put("sizeBytes", sizeBytes);
                run.put("phaseMicros", NodeSamples.phaseMicros(before, after));
                run.put("heapBytes", nodes.takePeakHeapBytes());
                runs.add(run);
                before = after;
                progress.accept(
                        "%3d × %,6d B: %,9.0f events/s, %d errors"
                                .formatted(
                                        callers, sizeBytes, result.perSecond(), result.errors()));
            }
        }
        return runs;
    }

    /// {@return the page for the results of [#measure]}
    public static String html(Map<String, Object> report) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        JsonLines lines = new JsonLines(json);
        lines.print(JsonFields.of(report));
        lines.flush();
        String uplot = resource("uplot-path.txt").strip();
        return resource("report.html")
                .replace("{{uplot.css}}", resource(uplot + "dist/uPlot.min.css"))
                .replace("{{uplot.license}}", resource(uplot + "LICENSE"))
                .replace("{{uplot.js}}", resource(uplot + "dist/uPlot.iife.min.js"))
                // A text from a server must not end the script element.
                .replace("{{data}}", json.toString(StandardCharsets.UTF_8).replace("<", "\\u003c"));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = BenchReport.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("the build has left out " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
