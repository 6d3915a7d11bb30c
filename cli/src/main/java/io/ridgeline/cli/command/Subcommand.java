package io.ridgeline.cli.command;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.cli.server.CommonOptions;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command below `ridgeline`, whose own object supplies the terminal.
public abstract class Subcommand implements Callable<Integer> {
    @Spec protected CommandSpec spec = CommandSpec.create();
    @Mixin protected CommonOptions common = new CommonOptions();

    protected final Terminal terminal() {
        return (Terminal) ((Supplier<?>) spec.root().userObject()).get();
    }

    /// {@return the error for wrong usage}
    protected final ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    protected final void printLine(String text) {
        terminal().line(text);
    }

    protected final void printJson(JsonFields object) {
        terminal().json(object);
    }

    /// Prints a result as JSON, or else as a line with a label.
    protected final void print(String label, String text, JsonFields json) {
        if (common.json) {
            terminal().json(json);
        } else {
            terminal().line(terminal().outStyle().good(label + ": ") + text);
        }
        terminal().flush();
    }

    /// Prints an action in a dry run, and otherwise asks for it unless `--yes` is given.
    ///
    /// @param action such as `remove user shop`
    /// @return false in a dry run
    protected final boolean confirm(Confirmation confirmation, String action) {
        return confirm(confirmation, action, new JsonFields());
    }

    /// Like [#confirm(Confirmation, String)], with the fields that a dry run prints as JSON.
    protected final boolean confirm(Confirmation confirmation, String action, JsonFields plan) {
        if (confirmation.dryRun) {
            print("dry run", "would " + action, plan.put("dryRun", true).put("action", action));
        } else if (!confirmation.yes) {
            requireConsent(action, "nothing was changed");
        }
        return !confirmation.dryRun;
    }

    /// Returns once the user has agreed to an action. Scripts cannot be asked, and need `--yes`.
    ///
    /// @param otherwise the message if the user declines
    protected final void requireConsent(String action, String otherwise) {
        if (common.json || !terminal().canAsk()) {
            throw usage("add --yes to " + action);
        } else if (!terminal().confirm("Really " + action + "?")) {
            throw new UserError("CANCELLED", otherwise, Map.of());
        }
    }
}
