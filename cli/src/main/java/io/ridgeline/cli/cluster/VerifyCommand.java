package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.admin.PartitionReport;
import io.ridgeline.admin.Verification;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = "Check and compare the replicas of a partition, and repair damaged entries.",
        footer = {
            "",
            "Reads and writes continue. The exit code is 1 if a problem remains, or a replica"
                    + " could not be verified."
        })
final class VerifyCommand extends PartitionSubcommand {
    private static final String WORK = "replicas are verified and intact";

    @Parameters(
            paramLabel = "PARTITION",
            arity = "0..1",
            description = "The number of the partition.")
    String partition = "";

    @Option(names = "--all", description = "Verify all partitions except the system partition.")
    boolean all;

    private int verified;
    private int intact;
    private long replicas;
    private final List<CommandTally.Shortfall> notIntact = new ArrayList<>();

    @Override
    int run(OperationContext context) {
        if (all != partition.isEmpty()) {
            throw usage("give either PARTITION or --all");
        }
        int number = all ? 0 : number(partition);
        Terminal terminal = terminal();
        try (Progress progress = Progress.start(terminal, !common.json, "partitions verified")) {
            Consumer<Verification> printer =
                    result -> {
                        progress.printing(() -> print(result, terminal));
                        progress.add(1);
                    };
            if (all) {
                Verification.runAll(context, printer);
            } else {
                printer.accept(Verification.run(context, number));
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        if (all && !common.json) {
            terminal.line(
                    "%,d of %,d partitions are verified and intact".formatted(intact, verified));
        }
        CommandTally tally = CommandTally.of(WORK, replicas, notIntact);
        if (!tally.isComplete()) {
            terminal.flush();
            throw tally.toError(ConsentOption.INCOMPLETE, tally.summary(), Map.of());
        }
        return 0;
    }

    private static CommandTally tally(PartitionReport report) {
        String name = PartitionNumbers.name(report.partition());
        if (report.replicas().isEmpty()) {
            return CommandTally.of(
                    WORK,
                    0,
                    List.of(new CommandTally.Shortfall(0, name + ": none of its nodes answers")));
        }
        return CommandTally.of(
                WORK,
                report.replicas().size(),
                report.replicas().stream()
                        .filter(each ->
                                each.state() != PartitionReport.State.INTACT
                                        && each.state() != PartitionReport.State.REPAIRED)
                        .map(each ->
                                new CommandTally.Shortfall(
                                        1,
                                        "%s on %s: %s"
                                                .formatted(
                                                        name,
                                                        each.node(),
                                                        String.join("; ", each.problems()))))
                        .toList());
    }

    private void print(Verification result, Terminal terminal) {
        PartitionReport report = result.report();
        CommandTally tally = tally(report);
        replicas += tally.expected();
        notIntact.addAll(tally.notDone());
        verified++;
        intact += report.isIntact() ? 1 : 0;
        if (common.json) {
            terminal.json(result.toJson().putAll(tally.fields()));
        } else {
            printText(result, terminal);
        }
        terminal.flush();
    }

    private static void printText(Verification result, Terminal terminal) {
        PartitionReport report = result.report();
        Style style = terminal.outStyle();
        String name = PartitionNumbers.name(report.partition()) + ": ";
        terminal.line((report.isIntact() ? style.good(name) : style.bad(name)) + result.states());
        for (PartitionReport.Replica replica : report.replicas()) {
            String node = "  " + replica.node() + ": ";
            if (replica.repairedEntries() > 0) {
                terminal.line(
                        node
                                + "restored %,d of %,d entries from other replicas"
                                        .formatted(replica.repairedEntries(), replica.entries()));
            }
            replica.problems().forEach(problem -> terminal.line(node + problem));
            if (!replica.nextStep().isEmpty()) {
                terminal.line(node + style.bold(replica.nextStep()));
            }
        }
    }
}
