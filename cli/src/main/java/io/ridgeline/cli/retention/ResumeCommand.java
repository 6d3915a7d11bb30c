package io.ridgeline.cli.retention;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "resume",
        description =
                "Let retention go on after a restore, a recovery, damage or a jump of the clock.",
        footer = {
            "",
            "Check the clock, the rules and the consumer groups first: events that are due are deleted within a minute."
        })
final class ResumeCommand extends ClientCommand {

    @Override
    public Integer call() {
        try (RidgelineClient client = connect()) {
            List<String> doubts = client.retention().resume();
            print(
                    doubts.isEmpty() ? "unchanged" : "resumed",
                    doubts.isEmpty()
                            ? "retention was running"
                            : "retention deletes the events that are due",
                    new JsonFields().put("changed", !doubts.isEmpty()).put("doubts", doubts));
        }
        return 0;
    }
}
