package io.ridgeline.cli.retention;

import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.RetentionChange;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "remove",
        description = "Remove the rule for some streams.",
        footer = {"", "They then follow a rule with a shorter prefix, if there is one."})
final class RemoveCommand extends RuleCommand {
    @Override
    public Integer call() {
        RetentionRule like = streams();
        try (RidgelineClient client = connect()) {
            RetentionChange preview = client.retention().previewRemove(like);
            RetentionRule rule =
                    preview.previous()
                            .orElseThrow(() ->
                                    new UserError(
                                            "NOT_FOUND",
                                            "there is no rule for "
                                                    + RuleText.streams(like)
                                                    + "; see 'ridgeline retention list'",
                                            Map.of("prefix", like.prefix())));
            boolean deletes =
                    preview.events() + preview.waitingEvents() > 0 || !preview.isComplete();
            apply(
                    rule,
                    preview,
                    "removed",
                    "remove the rule for " + RuleText.streams(rule),
                    deletes,
                    () -> client.retention().remove(like));
        }
        return 0;
    }
}
