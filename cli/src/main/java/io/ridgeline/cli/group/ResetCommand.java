package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupReset;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.StartValue;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RidgelineClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "reset",
        description = "Move the checkpoint of a group, and forget its parked streams.",
        footer = {
            "",
            "Events before the new place are never handled, and those after it are handled again. Members stay connected."
        })
final class ResetCommand extends GroupSubcommand {
    @Option(
            names = {"--from", "--to"},
            paramLabel = StartValue.LABEL,
            converter = StartValue.Converter.class,
            description =
                    "Continue with the oldest event, with new ones, after a position, or at a commit time.")
    @Nullable StartValue from;

    @Option(
            names = "--after-ordinal",
            paramLabel = "ORDINAL",
            converter = Converters.Ordinal.class,
            description = "Continue with the event that follows this ordinal.")
    @Nullable Long ordinal;

    @Mixin TimeOptions times = new TimeOptions();
    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        GroupStart start = start();
        try (RidgelineClient client = connect()) {
            OperationContext context = new OperationContext(client, confirmation.dryRun);
            GroupReset plan = GroupReset.plan(context, name, start);
            confirm(confirmation, plan, "reset group " + name);
            print("reset", plan.run(context), confirmation);
        }
        return 0;
    }

    private GroupStart start() {
        if (from != null && ordinal == null) {
            return from.resolve("--from", times, terminal());
        } else if (from == null && ordinal != null) {
            return GroupStart.afterOrdinal(ordinal);
        }
        throw usage("one of --from and --after-ordinal is needed");
    }
}
