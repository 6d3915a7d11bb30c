package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.AuditText;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "audit", description = "Print who has changed what, with the result.")
public final class AuditCommand extends MonitoringCommand {
    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "Only from this time on, such as 2026-12-24T18:00:00Z.")
    TimeOptions.@Nullable Value since;

    @Option(
            names = "--before",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "Only before this time.")
    TimeOptions.@Nullable Value before;

    @Mixin TimeOptions times = new TimeOptions();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Only the operations of this user.")
    String user = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Only the newest N records, up to 1000; default 100.")
    int limit = 100;

    @Override
    protected void run(RidgelineClient client) {
        if (limit < 1) {
            throw usage("--limit must be at least 1");
        }
        ListAuditRecordsRequest request =
                ListAuditRecordsRequest.newBuilder()
                        .setSinceMillis(millis("--since", since))
                        .setBeforeMillis(millis("--before", before))
                        .setUser(user)
                        .setLimit(limit)
                        .build();
        List<AuditRecord> all =
                answered(Admin.of(client).monitoring().auditRecords(request)).values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(AuditRecord::getTimeMillis))
                        .toList();
        List<AuditRecord> newest = all.subList(Math.max(0, all.size() - limit), all.size());
        Table table = new Table("time", "user", "client", "node", "result", "operation", "request");
        for (AuditRecord each : newest) {
            table.row(
                    Units.time(each.getTimeMillis()),
                    each.getUser(),
                    each.getClientAddress(),
                    each.getNode(),
                    each.getResult(),
                    each.getOperation(),
                    AuditText.summary(each.getRequest()));
        }
        print(newest, table, "no audit records");
    }

    /// {@return milliseconds since 1970; 0 without the option}
    private long millis(String option, TimeOptions.@Nullable Value time) {
        return time == null ? 0 : times.resolve(option, time, terminal()).toEpochMilli();
    }
}
