package io.ridgeline.cli;

import io.ridgeline.admin.OperationException;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ConnectionOptions;
import io.ridgeline.cli.output.StandardOutput;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.projection.ProjectionException;
import io.ridgeline.input.SystemErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Reports errors on standard error, as JSON or for people, and chooses the exit code.
record ErrorReporter(Terminal terminal, boolean json) {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final Pattern NO_ANSWER =
            Pattern.compile("no connection is accepted|Connection refused|does not answer");

    int usage(String message) {
        report("USAGE", message, Map.of());
        return USAGE;
    }

    int usage(ParameterException wrong) {
        report("USAGE", describe(wrong), Map.of());
        if (!json) {
            CommandLine at = wrong.getCommandLine();
            String suggestion = suggestion(wrong);
            terminal.err()
                    .println(
                            suggestion.isEmpty()
                                    ? "Try '" + at.getCommandSpec().qualifiedName() + " --help'."
                                    : suggestion);
        }
        return USAGE;
    }

    private static String describe(ParameterException wrong) {
        if (wrong instanceof CommandLine.UnmatchedArgumentException unmatched
                && wrong.getCommandLine().getParent() == null) {
            return "there is no command '" + unmatched.getUnmatched().getFirst() + "'";
        }
        return message(wrong);
    }

    private static String message(Throwable failed) {
        return failed.getMessage() == null ? failed.toString() : failed.getMessage();
    }

    private static String suggestion(ParameterException wrong) {
        if (wrong instanceof CommandLine.UnmatchedArgumentException unmatched
                && !unmatched.getSuggestions().isEmpty()) {
            return "Did you mean: " + String.join(", ", unmatched.getSuggestions()) + "?";
        }
        return "";
    }

    /// Reports the failure of a command.
    int failed(Exception failed, CommandSpec command) {
        int exit = failed(withNextStep(failed, command));
        boolean mayHaveAppended =
                failed instanceof RidgelineException known
                        && known.outcome() == Outcome.UNKNOWN
                        && command.findOption("--id") != null;
        if (mayHaveAppended && !json) {
            terminal.err()
                    .println(
                            "The event may have been appended. It is safe to repeat the command with the same --id.");
        }
        return exit;
    }

    /// Adds what to do if no node has answered.
    private static Exception withNextStep(Exception failed, CommandSpec command) {
        Exception error = failed instanceof RidgelineException known ? UserError.of(known) : failed;
        if (error instanceof UserError known && mayPass(known)) {
            for (CommandSpec mixin : command.mixins().values()) {
                if (mixin.userObject() instanceof ConnectionOptions server
                        && known.details().containsKey("outcome")) {
                    return new UserError(
                            known.code(),
                            known.getMessage() + "; " + server.nextStep(),
                            known.details());
                }
            }
        }
        return error;
    }

    /// {@return whether waiting can help} It cannot against a wrong certificate, for example.
    private static boolean mayPass(UserError error) {
        return error.code().equals(ErrorCode.TIMEOUT.name())
                || (error.code().equals(ErrorCode.UNAVAILABLE.name())
                        && NO_ANSWER.matcher(error.getMessage()).find());
    }

    int failed(Exception failed) {
        switch (failed) {
            case UserError known -> report(known.code(), known.getMessage(), known.details());
            case OperationException known -> report(known.code().name(), message(known), Map.of());
            case ProjectionException known -> report(known.code().name(), message(known), Map.of());
            case InvalidPathException path -> {
                return usage(
                        "not a file name, or not one in this locale; set LC_ALL=C.UTF-8: "
                                + path.getInput());
            }
            case UncheckedIOException io -> {
                return failed(io.getCause() == null ? new IOException(io) : io.getCause());
            }
            case StandardOutput.ReaderEndedException _ -> {
                // The reader of the output has ended, as `head` does. This is not an error.
                return FAILED;
            }
            case IOException io -> report("IO", SystemErrors.describe(io), Map.of());
            default -> {
                report("INTERNAL", failed.toString(), Map.of());
                if (!json) {
                    failed.printStackTrace(terminal.err());
                }
            }
        }
        return FAILED;
    }

    private void report(String code, String message, Map<String, Object> details) {
        if (json) {
            terminal.err().println(JsonFields.error(code, message, details));
        } else {
            terminal.err()
                    .println(
                            terminal.errStyle().bad("ridgeline: ")
                                    + TerminalText.escape(message)
                                    + (code.equals("USAGE") ? "" : " (" + code + ")"));
        }
    }
}
