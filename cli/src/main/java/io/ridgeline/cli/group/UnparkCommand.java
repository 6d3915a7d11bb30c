package io.ridgeline.cli.group;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.ParkedChange;
import io.ridgeline.admin.Plurals;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command that continues parked streams.
@Command
abstract class UnparkCommand extends GroupSubcommand {
    @Parameters(
            index = "1..*",
            paramLabel = "STREAM",
            description = "The parked streams. If one is not parked, nothing changes.")
    List<String> streams = new ArrayList<>();

    @Option(
            names = "--at-version",
            paramLabel = "VERSION",
            description =
                    "Only the event with this version, of one stream. Otherwise a group by event continues all parked events of each stream.")
    @Nullable Long version;

    @Option(names = "--all", description = "All parked streams.")
    boolean all;

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key, if streams of one name are parked under several.")
    String partitionKey = "";

    final ParkedSelection selection() {
        if (all != streams.isEmpty()) {
            throw usage("name the streams, or use --all");
        } else if (all && !partitionKey.isEmpty()) {
            throw usage("--partition-key needs the names of streams, not --all");
        }
        if (version != null) {
            if (streams.size() != 1 || version < 0) {
                throw usage("--at-version needs a version from 0, and exactly one stream");
            }
            return ParkedSelection.event(streams.getFirst(), partitionKey, version);
        }
        return streams.stream()
                .map(each -> ParkedSelection.stream(each, partitionKey))
                .reduce(ParkedSelection::and)
                .orElse(ParkedSelection.ALL);
    }

    final void printStreams(ParkedChange change) {
        if (!common.json && !change.streams().isEmpty()) {
            terminal().print(ParkedCommand.table(change.streams()));
        }
    }

    @Command(name = "retry", description = "Continue parked streams with their failed events.")
    static final class Retry extends UnparkCommand {
        @Override
        public Integer call() {
            ParkedSelection selection = selection();
            try (RidgelineClient client = connect()) {
                ParkedChange change =
                        ParkedChange.retry(new OperationContext(client, false), name, selection);
                printStreams(change);
                print(change.streams().isEmpty() ? "unchanged" : "retrying", change);
            }
            return 0;
        }
    }

    @Command(
            name = "skip",
            description = "Continue parked streams after their failed events.",
            footer = {
                "",
                "This group never handles those events. Other groups and readers still get them."
            })
    static final class Skip extends UnparkCommand {
        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            ParkedSelection selection = selection();
            try (RidgelineClient client = connect()) {
                OperationContext context = new OperationContext(client, confirmation.dryRun);
                ParkedChange.Plan plan = ParkedChange.planSkip(context, name, selection);
                int events = plan.change().streams().size();
                if (events > 0) {
                    confirm(
                            confirmation,
                            plan.change(),
                            "skip %s in group %s"
                                    .formatted(Plurals.counted(events, "event"), name));
                }
                ParkedChange change = plan.run(context);
                printStreams(change);
                print(events == 0 ? "unchanged" : "skipped", change, confirmation);
            }
            return 0;
        }
    }
}
