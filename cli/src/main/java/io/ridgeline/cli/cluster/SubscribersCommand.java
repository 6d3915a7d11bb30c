package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "subscribers",
        description = "Print all subscriptions with their lag.",
        footer = {"", "With --json, it also prints their positions."})
public final class SubscribersCommand extends MonitoringCommand {
    @Option(names = "--stalled", description = "Only those that have stopped taking events.")
    boolean stalled;

    @Override
    protected void run(RidgelineClient client) {
        List<Subscriber> subscribers =
                answered(Admin.of(client).monitoring().subscribers()).values().stream()
                        .flatMap(List::stream)
                        .filter(each -> !stalled || each.getStalledSeconds() > 0)
                        .sorted(Comparator.comparing(Subscriber::getName))
                        .toList();
        Table table =
                new Table(
                        "name",
                        "source",
                        "events waiting",
                        "lag",
                        "stalled for",
                        "node",
                        "client",
                        "user");
        for (Subscriber each : subscribers) {
            table.row(
                    each.getName(),
                    each.getSource(),
                    "%,d".formatted(each.getLagEvents()),
                    Units.duration(each.getLagSeconds()),
                    Units.duration(each.getStalledSeconds()),
                    each.getNode(),
                    each.getClientAddress(),
                    each.getUser());
        }
        print(subscribers, table, stalled ? "no subscriber is stalled" : "no subscribers");
    }
}
