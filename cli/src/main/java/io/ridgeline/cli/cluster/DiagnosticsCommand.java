package io.ridgeline.cli.cluster;

import com.google.protobuf.Message;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Monitoring;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.input.SystemErrors;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "diagnostics",
        description = "Collect the state of all nodes in an archive, for a bug report.",
        footer = {
            "",
            "It has the configuration, versions, metrics, threads, recent logs, partitions, subscribers and audit records. It contains neither secrets nor events, but names of hosts, users and streams."
        })
public final class DiagnosticsCommand extends MonitoringCommand {
    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "A new ZIP file; default ridgeline-diagnostics-TIME.zip.")
    Path output =
            Path.of(
                    "ridgeline-diagnostics-"
                            + Units.time(System.currentTimeMillis()).replace(":", "")
                            + ".zip");

    @Mixin ConsentOption consent = new ConsentOption();

    private final SortedMap<String, String> files = new TreeMap<>();

    @Override
    protected void run(RidgelineClient client) {
        Monitoring monitoring = Admin.of(client).monitoring();
        Monitoring.Answers<Map<String, String>> material = monitoring.diagnostics();
        material.byNode()
                .forEach((node, texts) ->
                        texts.forEach((name, text) -> files.put(node + "/" + name, text)));
        addFailures("diagnostics", material);
        add("node.json", monitoring::nodes, List::of);
        add("subscribers.jsonl", monitoring::subscribers, all -> all);
        add(
                "audit.jsonl",
                () -> monitoring.auditRecords(ListAuditRecordsRequest.getDefaultInstance()),
                all -> all);
        write();
        List<String> nodes = List.copyOf(material.byNode().keySet());
        CommandTally tally =
                CommandTally.of(
                        "nodes are in " + output,
                        nodes.size() + (long) material.failures().size(),
                        material.failures().entrySet().stream()
                                .map(each ->
                                        new CommandTally.Shortfall(
                                                1, each.getKey() + ": " + each.getValue()))
                                .toList());
        if (common.json) {
            printJson(
                    new JsonFields()
                            .put("file", output)
                            .put("nodes", nodes)
                            .putAll(tally.fields()));
        } else {
            printLine("wrote %s with the state of %s".formatted(output, String.join(", ", nodes)));
        }
        terminal().flush();
        consent.require(tally, terminal());
    }

    /// Adds a file for each node. The archive is needed most when something fails, so errors become
    /// a part of it.
    private <T> void add(
            String name,
            Supplier<Monitoring.Answers<T>> question,
            Function<T, List<? extends Message>> messages) {
        try {
            Monitoring.Answers<T> answers = question.get();
            answers.byNode()
                    .forEach((node, answer) ->
                            files.put(
                                    node + "/" + name,
                                    messages.apply(answer).stream()
                                            .map(each -> JsonFields.of(each) + "\n")
                                            .collect(Collectors.joining())));
            addFailures(name, answers);
        } catch (RidgelineException e) {
            addError(name + ": " + e.getMessage());
        }
    }

    private void addFailures(String name, Monitoring.Answers<?> answers) {
        answers.failures().forEach((node, reason) -> addError(node + "/" + name + ": " + reason));
    }

    private void addError(String line) {
        files.merge("errors.txt", line + "\n", String::concat);
    }

    private void write() {
        try (ZipOutputStream zip =
                new ZipOutputStream(Channels.newOutputStream(PrivateFiles.newFile(output)))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--output must name a new file: "
                            + SystemErrors.describe(SystemErrors.naming(output, e)),
                    e);
        }
    }
}
