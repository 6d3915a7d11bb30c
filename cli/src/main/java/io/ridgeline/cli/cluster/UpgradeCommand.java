package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.ClusterJson;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.Upgrade;
import io.ridgeline.admin.UpgradeStatus;
import io.ridgeline.api.forms.Release;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "upgrade",
        description =
                "'upgrade status|finish': complete an upgrade once all nodes run the release.",
        subcommands = {UpgradeCommand.Status.class, UpgradeCommand.Finish.class})
public final class UpgradeCommand extends CommandGroup {

    @Command(
            name = "status",
            description =
                    "Print the versions that nodes support and logs use, and what blocks an upgrade.")
    static final class Status extends MonitoringCommand {

        @Override
        protected void run(RidgelineClient client) {
            Terminal terminal = terminal();
            UpgradeStatus status = Admin.of(client).upgradeStatus();
            if (common.json) {
                terminal.json(ClusterJson.of(status));
                return;
            }
            Style style = terminal.outStyle();
            Table nodes = new Table("node", "state", "release", "supports");
            for (UpgradeStatus.Node node : status.nodes()) {
                nodes.row(
                        node.member().node(),
                        node.member().state(),
                        node.release().isEmpty() ? "-" : new Release(node.release(), "").describe(),
                        node.member().protocol().map(Status::range).orElse("-"));
            }
            terminal.print(nodes);
            terminal.line("");
            SortedMap<Integer, Integer> logs = new TreeMap<>();
            status.logVersions().values().forEach(version -> logs.merge(version, 1, Integer::sum));
            logs.forEach((version, count) ->
                    terminal.line(
                            "%,d logs use %s"
                                    .formatted(
                                            count,
                                            version == 0
                                                    ? "an unknown version"
                                                    : "version " + version)));
            terminal.line("");
            if (status.isFinished()) {
                terminal.line(style.good("finished: ") + "all logs use the newest version");
                for (String node : status.nodesTooOld()) {
                    terminal.line(
                            style.bad(node + " is too old: ")
                                    + "it cannot read these logs; start it with the release of the other nodes");
                }
                return;
            }
            boolean blocked = false;
            for (UpgradeStatus.Node node : status.nodes()) {
                if (!node.obstacle().isEmpty()) {
                    blocked = true;
                    terminal.line(
                            style.bad("blocked by " + node.member().node() + ": ")
                                    + node.obstacle());
                }
            }
            if (!blocked) {
                terminal.line(
                        style.warning("not finished: ")
                                + "all nodes support version %d; run 'ridgeline upgrade finish'"
                                        .formatted(status.newestVersion()));
            }
        }

        private static String range(NodeStatus.Protocol protocol) {
            return protocol.min() == protocol.max()
                    ? Integer.toString(protocol.max())
                    : protocol.min() + "-" + protocol.max();
        }
    }

    @Command(
            name = "finish",
            description = "Let the logs of all partitions use the newest version.",
            footer = {
                "",
                "Nodes cannot go back to the earlier release afterwards. Exit code 1 means that some"
                        + " partitions could not be finished; the command can be repeated."
            })
    static final class Finish extends ClientCommand {
        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            Terminal terminal = terminal();
            try (RidgelineClient client = connect()) {
                OperationContext context = new OperationContext(client, false);
                Upgrade plan = Upgrade.plan(context);
                if (plan.before().isFinished()) {
                    return report("nothing to do", plan);
                }
                plan.details().forEach(line -> terminal.warn("SCHEMA_MISMATCH", line));
                if (confirmation.dryRun && !plan.problems().isEmpty()) {
                    return report("dry run", plan);
                }
                return confirm(
                                confirmation,
                                "finish the upgrade, after which the nodes cannot go back to the earlier release",
                                plan.toJson())
                        ? report("finished", plan.run(context))
                        : 0;
            }
        }

        private int report(String success, Upgrade result) {
            List<String> problems = result.problems();
            if (common.json || problems.isEmpty()) {
                print(success, result.describe(), result.toJson());
            } else {
                problems.forEach(
                        each -> printLine(terminal().outStyle().bad("not finished: ") + each));
            }
            return problems.isEmpty() ? 0 : 1;
        }
    }
}
