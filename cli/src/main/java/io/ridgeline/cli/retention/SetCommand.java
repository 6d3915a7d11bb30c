package io.ridgeline.cli.retention;

import io.ridgeline.cli.command.AgeConverter;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "set",
        description = "Add or replace the rule for some streams.",
        footer = {
            "",
            "Deleted events cannot be brought back. Events that a consumer group has not handled are kept until it has."
        })
final class SetCommand extends RuleCommand {
    @Option(
            names = "--max-age",
            paramLabel = "AGE",
            converter = AgeConverter.class,
            description = "Delete events this long after their commit time, such as 90d.")
    @Nullable Duration maxAge;

    @Option(
            names = "--max-count",
            paramLabel = "N",
            description = "Keep this number of the newest events in each stream.")
    @Nullable Long maxCount;

    @Option(
            names = "--keep-all",
            description = "Exempt the streams from the rules with shorter prefixes.")
    boolean keepsAll;

    @Option(
            names = "--ignore-groups",
            description = "Also delete events that consumer groups have not handled.")
    boolean ignoresGroups;

    @Override
    public Integer call() {
        RetentionRule rule = rule();
        try (RidgelineClient client = connect()) {
            RetentionCommand.warnOfDoubts(client, terminal());
            apply(
                    rule,
                    client.retention().previewSet(rule),
                    "set",
                    "let " + RuleText.streams(rule) + " keep " + RuleText.limits(rule),
                    !keepsAll,
                    () -> client.retention().set(rule));
        }
        return 0;
    }

    private RetentionRule rule() {
        if (keepsAll == (maxAge != null || maxCount != null)) {
            throw usage("--max-age or --max-count is needed, or else --keep-all");
        } else if (maxCount != null && maxCount < 1) {
            throw usage("--max-count must be at least 1; to empty a stream, use 'ridgeline trim'");
        }
        RetentionRule rule = streams();
        rule = maxAge == null ? rule : rule.withMaxAge(maxAge);
        rule = maxCount == null ? rule : rule.withMaxCount(maxCount);
        return ignoresGroups ? rule.ignoringGroups() : rule;
    }
}
