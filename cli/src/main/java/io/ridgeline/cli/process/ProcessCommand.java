package io.ridgeline.cli.process;

import io.ridgeline.admin.ProcessRetry;
import io.ridgeline.admin.ProcessStatus;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `ridgeline process`.
@Command(
        name = "process",
        description = "List processes, show their instances, and retry failures.",
        footer = {"", "A process runs in your application. It has an instance for each key."},
        subcommands = {ProcessCommand.ListAll.class, ShowCommand.class, ProcessCommand.Retry.class})
public final class ProcessCommand extends CommandGroup {
    @Command(name = "list", description = "List the processes.")
    static final class ListAll extends ClientCommand {
        @Override
        public Integer call() {
            List<ProcessStatus> processes;
            try (RidgelineClient client = connect()) {
                processes = ProcessStatus.list(client);
            }
            if (common.json) {
                processes.forEach(each -> printJson(each.toJson()));
            } else if (processes.isEmpty()) {
                printLine("no processes");
            } else {
                terminal().print(ShowCommand.processes(processes));
            }
            return 0;
        }
    }

    @Command(
            name = "retry",
            description = "Continue parked instances with their failed inputs or events.")
    static final class Retry extends ClientCommand {
        @Parameters(index = "0", paramLabel = "PROCESS", description = "The name of the process.")
        String name = "";

        @Parameters(
                index = "1..*",
                paramLabel = "KEY",
                description = "The keys of the instances. If one is not parked, nothing changes.")
        List<String> keys = new ArrayList<>();

        @Option(
                names = "--all",
                description = "All failures, also one that has stopped the routing.")
        boolean all;

        @Override
        public Integer call() {
            if (all != keys.isEmpty()) {
                throw usage("name the keys, or use --all");
            }
            try (RidgelineClient client = connect()) {
                ProcessRetry retry = ProcessRetry.run(client, false, name, keys);
                print(retry.changes() ? "retrying" : "unchanged", retry.describe(), retry.toJson());
            }
            return 0;
        }
    }
}
