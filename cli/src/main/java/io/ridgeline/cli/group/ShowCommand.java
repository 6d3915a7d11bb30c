package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.Plurals;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(name = "show", description = "Print the state, the lag and the members of a group.")
final class ShowCommand extends GroupSubcommand {
    @Override
    public Integer call() {
        GroupStatus group;
        try (RidgelineClient client = connect()) {
            group = client.groups().status(name);
        }
        if (common.json) {
            printJson(GroupJson.of(group));
            return 0;
        }
        printFacts(group);
        if (!group.members().isEmpty()) {
            printLine("");
            terminal().print(members(group));
        }
        return 0;
    }

    private void printFacts(GroupStatus group) {
        fact("group", "%s, %s, led by %s".formatted(name, GroupText.mode(group), group.leader()));
        fact("selects", GroupText.selection(group));
        fact(
                "state",
                GroupText.state(group)
                        + (group.pauseReason().isEmpty() ? "" : " (" + group.pauseReason() + ")"));
        if (!group.owner().isEmpty()) {
            fact("owner", AccessCommand.describe(group));
        }
        if (!group.gap().isEmpty()) {
            fact("gap", group.gap());
        }
        if (!group.problem().isEmpty()) {
            fact("problem", group.problem());
        }
        fact(
                "checkpoint",
                group.checkpoint() < 0
                        ? "before the oldest event"
                        : "ordinal "
                                + group.checkpoint()
                                + group.checkpointTime().map(time -> ", " + time).orElse(""));
        fact(
                "waiting",
                ListCommand.waiting(group)
                        + unlessZero(", the oldest for ", group.lag())
                        + unlessZero("; no progress for ", group.stalledFor()));
        fact(
                "rate",
                "%,.0f events/s".formatted(group.eventsPerSecond())
                        + unlessZero(
                                "; caught up in ", group.timeToCatchUp().orElse(Duration.ZERO)));
        fact(
                "retries",
                "%s, with pauses from %s; stops at %s"
                        .formatted(
                                Plurals.counted(group.attempts(), "attempt"),
                                ListCommand.duration(group.backoff()),
                                Plurals.counted(
                                        group.parkedMax(), "parked " + GroupText.unit(group))));
        fact(
                "parked",
                Plurals.counted(group.parkedStreams(), GroupText.unit(group))
                        + (group.retryingStreams() == 0
                                ? ""
                                : ", and %,d catching up".formatted(group.retryingStreams()))
                        + (group.parkedStreams() == 0
                                ? ""
                                : "; see 'ridgeline group parked " + name + "'"));
    }

    private static String unlessZero(String words, Duration time) {
        return time.isZero() ? "" : words + ListCommand.duration(time);
    }

    private void fact(String label, String value) {
        printLine(
                terminal().outStyle().bold("%-12s".formatted(label))
                        + TerminalText.escapeLine(value));
    }

    private static Table members(GroupStatus group) {
        Table table =
                new Table(
                        "member",
                        "node",
                        "share",
                        "generation",
                        "in flight",
                        "busy for",
                        "handled");
        for (GroupStatus.Member member : group.members()) {
            table.row(
                    member.name(),
                    member.node(),
                    member.share() == 0 ? "stands by" : "%.0f %%".formatted(100 * member.share()),
                    member.generation(),
                    "%,d".formatted(member.eventsInFlight()),
                    ListCommand.duration(member.busyFor()),
                    "%,d".formatted(member.handledEvents()));
        }
        return table;
    }
}
