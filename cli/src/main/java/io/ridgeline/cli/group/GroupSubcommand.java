package io.ridgeline.cli.group;

import io.ridgeline.admin.OperationResult;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Confirmation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// A command for one group. The annotation registers it for reflection in the native executable.
@Command
abstract class GroupSubcommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    /// Returns once the user has agreed to a plan, or need not.
    final void confirm(Confirmation confirmation, OperationResult plan, String action) {
        if (!confirmation.dryRun && !confirmation.yes) {
            terminal().note(plan.describe());
            plan.details().forEach(line -> terminal().note("  " + line));
            requireConsent(action, "nothing was changed");
        }
    }

    final void print(String label, OperationResult result) {
        print(label, result.describe(), result.toJson());
    }

    final void print(String label, OperationResult result, Confirmation confirmation) {
        print(
                confirmation.dryRun ? "dry run" : label,
                result.describe(),
                result.toJson().put("dryRun", confirmation.dryRun));
    }

    /// {@return the value of an option, which must be from 1 to a limit}
    final int within(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw usage("%s must be a number from 1 to %d: %d".formatted(option, max, value));
        }
        return value;
    }
}
