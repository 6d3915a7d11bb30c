package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Monitoring;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.api.v1.BufferUsage;
import io.ridgeline.api.v1.DiskDetails;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.Latency;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

@Command(
        name = "health",
        description = "Find out what is wrong or slow, and what to do about it.",
        footer = {
            "",
            "Rates and latencies are those of the last ten seconds. With --json, it prints one line for each node."
        })
public final class HealthCommand extends MonitoringCommand {
    @Override
    protected void run(RidgelineClient client) {
        Monitoring.Answers<NodeDetails> answers = Admin.of(client).monitoring().nodes();
        List<NodeDetails> nodes = List.copyOf(answered(answers).values());
        if (common.json) {
            printJson(nodes);
            return;
        }
        List<HealthFinding> findings =
                nodes.stream()
                        .flatMap(node -> node.getFindingsList().stream())
                        .distinct()
                        .sorted(Comparator.comparing(finding -> !finding.getCritical()))
                        .toList();
        findings.forEach(this::printFinding);
        if (findings.isEmpty()) {
            printLine(
                    answers.failures().isEmpty()
                            ? terminal().outStyle().good("no problems found")
                            : "these nodes do not answer, so check their processes, disks and addresses: "
                                    + String.join(", ", answers.failures().keySet()));
        }
        printLine("");
        terminal().print(overview(nodes));
        printLine("");
        terminal().print(latencies(nodes));
    }

    private void printFinding(HealthFinding finding) {
        Style style = terminal().outStyle();
        String title = finding.getCode() + " on " + finding.getNode();
        printLine(
                (finding.getCritical() ? style.bad(title) : style.warning(title))
                        + (finding.getPartitionsCount() == 0
                                ? ""
                                : ", " + PartitionNumbers.format(finding.getPartitionsList()))
                        + ": "
                        + finding.getMessage());
        printLine("  " + finding.getNextStep());
    }

    private static Table overview(List<NodeDetails> nodes) {
        Table table =
                new Table(
                        "node",
                        "up",
                        "coordinates",
                        "appends/s",
                        "p50",
                        "p99",
                        "disk sync",
                        "disk free",
                        "full in",
                        "fullest buffer");
        for (NodeDetails node : nodes) {
            DiskDetails disk = node.getDisk();
            table.row(
                    node.getNode(),
                    Units.duration(
                            Math.max(0, node.getTimeMillis() - node.getStartedAtMillis()) / 1e3),
                    node.getPartitionsList().stream()
                            .filter(each -> each.getReplicasCount() > 0)
                            .count(),
                    "%,.0f".formatted(node.getAppendsPerSecond()),
                    Units.duration(node.getAppendLatency().getP50Seconds()),
                    Units.duration(node.getAppendLatency().getP99Seconds()),
                    Units.duration(disk.getSync().getMeanSeconds()),
                    disk.getTotalBytes() == 0 ? "" : Units.bytes(disk.getFreeBytes()),
                    Units.duration(disk.getFullInSeconds()),
                    node.getBuffersList().stream()
                            .filter(each -> !each.getName().equals("heap"))
                            .max(Comparator.comparingLong(HealthCommand::percent))
                            .map(each -> "%s %d %%".formatted(each.getName(), percent(each)))
                            .orElse(""));
        }
        return table;
    }

    private static long percent(BufferUsage buffer) {
        return 100 * buffer.getUsedBytes() / buffer.getLimitBytes();
    }

    private static Table latencies(List<NodeDetails> nodes) {
        List<String> phases =
                nodes.getFirst().getPhasesList().stream().map(Latency::getName).toList();
        Table table =
                new Table(
                        Stream.concat(Stream.of("mean time in"), phases.stream())
                                .toArray(String[]::new));
        for (NodeDetails node : nodes) {
            Map<String, Double> means =
                    node.getPhasesList().stream()
                            .collect(Collectors.toMap(Latency::getName, Latency::getMeanSeconds));
            table.row(
                    Stream.concat(
                                    Stream.of(node.getNode()),
                                    phases.stream()
                                            .map(phase ->
                                                    Units.duration(means.getOrDefault(phase, 0.0))))
                            .toArray());
        }
        return table;
    }
}
