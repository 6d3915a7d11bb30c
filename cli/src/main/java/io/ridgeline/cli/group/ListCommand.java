package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "list",
        description = "List the groups with their lag.",
        footer = {"", "Above 1,000, the number of waiting events is an estimate."})
final class ListCommand extends ClientCommand {
    @Override
    public Integer call() {
        List<GroupStatus> groups;
        try (RidgelineClient client = connect()) {
            groups = client.groups().list();
        }
        if (common.json) {
            groups.forEach(group -> printJson(GroupJson.summary(group)));
        } else if (groups.isEmpty()) {
            printLine("no groups");
        } else {
            terminal().print(table(groups));
        }
        return 0;
    }

    private static Table table(List<GroupStatus> groups) {
        Table table =
                new Table(
                        "group",
                        "mode",
                        "state",
                        "members",
                        "events waiting",
                        "lag",
                        "events/s",
                        "caught up in",
                        "parked");
        for (GroupStatus group : groups) {
            table.row(
                    group.name(),
                    GroupJson.mode(group),
                    GroupText.state(group),
                    group.memberCount(),
                    waiting(group),
                    duration(group.lag()),
                    "%,.0f".formatted(group.eventsPerSecond()),
                    duration(group.timeToCatchUp().orElse(Duration.ZERO)),
                    group.parkedStreams());
        }
        return table;
    }

    static String waiting(GroupStatus group) {
        return group.lagEvents().isPresent()
                ? "%,d".formatted(group.lagEvents().getAsLong())
                : "unknown";
    }

    static String duration(Duration time) {
        return Units.duration(time.toMillis() / 1e3);
    }
}
