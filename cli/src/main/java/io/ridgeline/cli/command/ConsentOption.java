package io.ridgeline.cli.command;

import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Terminal;
import java.util.Map;
import picocli.CommandLine.Option;

/// The option with which the user accepts a [CommandTally] that is not complete.
public final class ConsentOption {
    /// The code of the error or warning.
    public static final String INCOMPLETE = "INCOMPLETE";

    @Option(
            names = "--accept-incomplete",
            description = "Go on and exit with 0 although a part of the work cannot be done.")
    boolean isGiven;

    /// Returns if the tally is complete, or with a warning if the user accepts it.
    ///
    /// @throws UserError otherwise
    public void require(CommandTally tally, Terminal terminal) {
        if (tally.isComplete()) {
            return;
        } else if (!isGiven) {
            throw tally.toError(
                    INCOMPLETE,
                    tally.describe() + "\nto accept this, add --accept-incomplete",
                    Map.of());
        }
        terminal.warn(INCOMPLETE, tally.describe());
    }
}
