package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupDeletion;
import io.ridgeline.admin.GroupPause;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "group",
        description = "Create, show, operate and join consumer groups.",
        footer = {
            "",
            "A group gives each event to one of its members, at least once, and remembers its place."
        },
        subcommands = {
            CreateCommand.class,
            ConsumeCommand.class,
            ForwardCommand.class,
            ListCommand.class,
            ShowCommand.class,
            AwaitCommand.class,
            AccessCommand.Claim.class,
            AccessCommand.Grant.class,
            AccessCommand.Revoke.class,
            GroupCommand.Pause.class,
            GroupCommand.Resume.class,
            ResetCommand.class,
            GroupCommand.Delete.class,
            ParkedCommand.class,
            UnparkCommand.Retry.class,
            UnparkCommand.Skip.class
        })
public final class GroupCommand extends CommandGroup {
    @Command(name = "pause", description = "Stop the delivery of events. Members stay connected.")
    static final class Pause extends GroupSubcommand {
        @Override
        public Integer call() {
            try (RidgelineClient client = connect()) {
                print("paused", GroupPause.run(new OperationContext(client, false), name, true));
            }
            return 0;
        }
    }

    @Command(name = "resume", description = "End the pause of a group.")
    static final class Resume extends GroupSubcommand {
        @Option(
                names = "--accept-gap",
                description = "Also accept that a forced trim has taken events from the group.")
        boolean acceptsGap;

        @Override
        public Integer call() {
            try (RidgelineClient client = connect()) {
                OperationContext context = new OperationContext(client, false);
                GroupPause result =
                        acceptsGap
                                ? GroupPause.acceptGap(context, name)
                                : GroupPause.run(context, name, false);
                print(result.changes() ? "resumed" : "unchanged", result);
            }
            return 0;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a group, and end its members. No event is deleted.",
            footer = {
                "",
                "This cannot be undone. An application that starts later creates the group anew, by default at the oldest event."
            })
    static final class Delete extends GroupSubcommand {
        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            try (RidgelineClient client = connect()) {
                OperationContext context = new OperationContext(client, confirmation.dryRun);
                GroupDeletion plan = GroupDeletion.plan(context, name);
                confirm(confirmation, plan, "delete group " + name);
                print("deleted", plan.run(context), confirmation);
            }
            return 0;
        }
    }
}
