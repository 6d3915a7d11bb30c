package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.ClusterHealth;
import io.ridgeline.admin.ClusterJson;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.api.forms.Release;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = "Print the state of a node, and of the cluster as it sees it.")
public final class StatusCommand extends MonitoringCommand {

    @Option(names = "--watch", description = "Update the output every second until stopped.")
    boolean watch;

    @Override
    protected void run(RidgelineClient client) {
        Terminal terminal = terminal();

        print(Report.of(client), terminal);
        while (watch && !Thread.currentThread().isInterrupted()) {
            terminal.flush();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            Report report = Report.of(client);
            if (terminal.outIsTerminal() && !common.json) {
                terminal.clearScreen();
            }
            print(report, terminal);
        }
    }

    /// The status of one node, and the answers of all nodes.
    ///
    /// @param releases by node, for those that have answered. Nodes do not tell each other their
    ///   release.
    private record Report(
            NodeStatus status,
            List<ClusterHealth.Finding> findings,
            Map<String, Release> releases) {
        static Report of(RidgelineClient client) {
            NodeStatus status = Admin.of(client).status();
            Map<String, Release> releases = new LinkedHashMap<>();
            releases.put(status.node(), new Release(status.version(), ""));
            // A node that is starting knows neither members nor partitions.
            if (status.members().isEmpty()) {
                return new Report(status, List.of(), releases);
            }
            ClusterHealth health = Admin.of(client).health();
            for (NodeStatus.Member member : status.members()) {
                String node = member.node();
                String commit = health.commit(node).orElse("");
                health.version(node)
                        .ifPresent(version -> releases.put(node, new Release(version, commit)));
            }
            return new Report(status, health.findings(), releases);
        }

        String describeRelease(String node) {
            Release release = releases.get(node);
            return release == null ? "-" : release.describe();
        }
    }

    /// Prints one line for equal findings of several partitions.
    private static void print(List<ClusterHealth.Finding> findings, Terminal terminal) {
        Map<ClusterHealth.Finding, List<Integer>> grouped = new LinkedHashMap<>();
        for (ClusterHealth.Finding each : findings) {
            grouped.computeIfAbsent(
                            new ClusterHealth.Finding(0, each.node(), each.code(), each.message()),
                            _ -> new ArrayList<>())
                    .add(each.partition());
        }
        grouped.forEach((finding, partitions) -> {
            String code = finding.code().toLowerCase(Locale.ROOT).replace('_', ' ');
            String label =
                    finding.node().isEmpty()
                            ? code
                            : "degraded (%s) on %s".formatted(code, finding.node());
            terminal.line(
                    terminal.outStyle().warning(label + ": ")
                            + PartitionNumbers.format(partitions)
                            + ": "
                            + finding.message());
        });
    }

    private void print(Report report, Terminal terminal) {
        NodeStatus status = report.status();
        List<ClusterHealth.Finding> findings = report.findings();
        if (common.json) {
            terminal.json(ClusterJson.of(status, findings, report.releases()));
            return;
        }
        Style style = terminal.outStyle();
        terminal.line(
                "node "
                        + style.name(status.node())
                        + " of cluster "
                        + style.name(status.cluster())
                        + ", version "
                        + report.describeRelease(status.node())
                        + ", "
                        + (status.ready() ? style.good("ready") : style.bad("not ready")));
        status.warnings().forEach(warning -> terminal.line(style.bad("warning: ") + warning));
        terminal.line("");
        Table members = new Table("member", "state", "up", "clients at", "protocol", "version");
        for (NodeStatus.Member member : status.members()) {
            members.row(
                    member.node(),
                    member.state(),
                    member.startedAt().map(StatusCommand::age).orElse("-"),
                    member.clientAddress(),
                    member.protocol().map(StatusCommand::protocol).orElse("-"),
                    report.describeRelease(member.node()));
        }
        terminal.print(members);
        terminal.line("");
        Table partitions =
                new Table(
                        "partition",
                        "coordinator",
                        "epoch",
                        "events",
                        "unconfirmed",
                        "role here",
                        "replicas");
        long events = 0;
        for (NodeStatus.Partition partition : status.partitions()) {
            events += partition.watermark() + 1;
            partitions.row(
                    Integer.toUnsignedString(partition.partition()),
                    partition.coordinator(),
                    partition.epoch(),
                    "%,d".formatted(partition.watermark() + 1),
                    partition.unconfirmedEntries(),
                    partition.role().toLowerCase(Locale.ROOT),
                    String.join(" ", partition.replicas())
                            + (partition.children().isEmpty()
                                    ? ""
                                    : " (" + PartitionNumbers.state(partition.children()) + ")"));
        }
        terminal.print(partitions);
        long ended = status.partitions().stream().filter(it -> !it.children().isEmpty()).count();
        terminal.line(
                "%,d events in %,d partitions".formatted(events, status.partitions().size())
                        + (ended == 0 ? "" : ", %,d of them ended".formatted(ended)));
        print(findings, terminal);
        soleCoordinator(status)
                .filter(_ -> findings.isEmpty())
                .ifPresent(node ->
                        terminal.line(
                                style.dim(
                                        node
                                                + " coordinates all partitions. If it is the bottleneck, spread them with 'ridgeline balance'.")));
        if (terminal.outIsTerminal()) {
            terminal.line(
                    style.dim("For latencies, disks and subscribers, run 'ridgeline health'."));
        }
    }

    /// {@return the node that coordinates all partitions, although others could share them}
    private static Optional<String> soleCoordinator(NodeStatus status) {
        List<NodeStatus.Partition> open =
                status.partitions().stream().filter(each -> each.children().isEmpty()).toList();
        List<String> coordinators =
                open.stream().map(NodeStatus.Partition::coordinator).distinct().toList();
        return open.size() > 1 && coordinators.size() == 1 && open.getFirst().replicas().size() > 1
                ? Optional.of(coordinators.getFirst()).filter(node -> !node.isEmpty())
                : Optional.empty();
    }

    /// Describes the protocol version in use, and the range that the member supports.
    private static String protocol(NodeStatus.Protocol protocol) {
        if (protocol.min() == protocol.max() && protocol.used() == protocol.min()) {
            return Integer.toString(protocol.used());
        }
        String range =
                protocol.min() == protocol.max()
                        ? Integer.toString(protocol.min())
                        : protocol.min() + "-" + protocol.max();
        return protocol.used() == 0 ? "none of " + range : protocol.used() + " of " + range;
    }

    private static String age(Instant startedAt) {
        Duration age = Duration.between(startedAt, Instant.now());
        if (age.toDays() > 0) {
            return age.toDays() + "d " + age.toHoursPart() + "h";
        } else if (age.toHours() > 0) {
            return age.toHours() + "h " + age.toMinutesPart() + "m";
        }
        return age.toMinutes() > 0
                ? age.toMinutes() + "m " + age.toSecondsPart() + "s"
                : Math.max(0, age.toSeconds()) + "s";
    }
}
