package io.ridgeline.cli.retention;

import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.client.RetentionChange;
import io.ridgeline.client.RetentionRule;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command that changes the rule for some streams, after it has shown what that deletes.
abstract class RuleCommand extends ClientCommand {
    @Parameters(
            paramLabel = "PREFIX",
            converter = Converters.Prefixes.class,
            description =
                    "The beginning of the streams' names; a * at its end is optional. '*' alone means all streams.")
    Prefix prefix = new Prefix("");

    @Option(names = "--whole-name", description = "Take PREFIX as the whole name of a stream.")
    boolean isWholeName;

    @Mixin Confirmation confirmation = new Confirmation();

    /// {@return the rule without limits for the streams in the arguments}
    final RetentionRule streams() {
        if (prefix.text().isEmpty()) {
            // An unset variable in a script must not stand for every stream.
            throw usage("PREFIX is empty; for all streams, use '*'");
        }
        return isWholeName
                ? RetentionRule.ofStream(prefix.text())
                : RetentionRule.ofPrefix(prefix.shortest());
    }

    /// Makes a change, unless this is a dry run.
    ///
    /// @param label for the result
    /// @param action for the question, and for the result of a dry run
    /// @param needsConsent whether events can be lost by it
    final void apply(
            RetentionRule rule,
            RetentionChange preview,
            String label,
            String action,
            boolean needsConsent,
            Supplier<RetentionChange> change) {
        String effect = needsConsent ? ", which deletes " + RuleText.effect(preview) : "";
        boolean isChanged = preview.isChanged();
        if (!confirmation.dryRun) {
            if (isChanged && needsConsent && !confirmation.yes) {
                requireConsent(action + effect, "nothing was changed");
            }
            isChanged = change.get().isChanged();
        }
        String done = isChanged ? label : "unchanged";
        print(
                confirmation.dryRun ? "dry run" : done,
                (confirmation.dryRun ? "would " : "") + action + effect,
                RuleText.json(rule)
                        .put("changed", isChanged)
                        .put("dryRun", confirmation.dryRun)
                        .put("deletes", RuleText.json(preview)));
    }
}
