package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.CommandGroup;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.output.Table;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionVersion;
import io.ridgeline.client.projection.Projections;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "projection",
        description = "List and retire the versions of read models.",
        footer = {
            "",
            "Each version has a consumer group named NAME.vVERSION, which 'ridgeline group' operates."
        },
        subcommands = {
            ProjectionCommand.ListVersions.class,
            ProjectionCommand.Retire.class,
            ProjectionCommand.AwaitErasures.class
        })
public final class ProjectionCommand extends CommandGroup {
    @Command(
            name = "list",
            description = "List the versions with their lag.",
            footer = {
                "",
                "A version without instances holds back retention, and keeps erased data. Start it, or retire it."
            })
    static final class ListVersions extends ClientCommand {
        @Override
        public Integer call() {
            List<ProjectionVersion> versions;
            try (RidgelineClient client = connect()) {
                versions = Projections.of(client).list();
            }
            if (common.json) {
                versions.forEach(version -> printJson(GroupJson.of(version)));
            } else if (versions.isEmpty()) {
                printLine("no projections");
            } else {
                terminal().print(table(versions));
            }
            return 0;
        }

        private static Table table(List<ProjectionVersion> versions) {
            Table table =
                    new Table(
                            "projection",
                            "version",
                            "state",
                            "instances",
                            "events waiting",
                            "lag",
                            "caught up in",
                            "parked");
            for (ProjectionVersion version : versions) {
                GroupStatus group = version.group();
                table.row(
                        version.name(),
                        version.version(),
                        (version.isRunning() ? GroupText.state(group) : "not running")
                                + (version.needsRebuild() ? ", needs rebuild" : ""),
                        group.memberCount(),
                        ListCommand.waiting(group),
                        ListCommand.duration(group.lag()),
                        ListCommand.duration(group.timeToCatchUp().orElse(Duration.ZERO)),
                        group.parkedStreams());
            }
            return table;
        }
    }

    @Command(
            name = "retire",
            description = "Drop the tables of a version, and delete its group.",
            footer = {
                "",
                "This cannot be undone. The version must not be running. An instance of another version drops the tables."
            })
    static final class Retire extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the projection.")
        String name = "";

        @Parameters(index = "1", paramLabel = "VERSION", description = "The number of the version.")
        int version;

        @Option(
                names = "--keep-tables",
                description = "Delete only the group. Drop the schema of the version yourself.")
        boolean keepTables;

        @Option(
                names = "--within",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                description = "The time to wait until the tables are dropped (60s).")
        Duration within = Duration.ofSeconds(60);

        @Mixin Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            if (version < 1) {
                throw usage("VERSION must be a number from 1: " + version);
            }
            try (RidgelineClient client = connect()) {
                Projections projections = Projections.of(client);
                ProjectionVersion old = projections.checkRetirement(name, version, keepTables);
                String effect =
                        old
                                + (keepTables
                                        ? " ends with its group; its tables stay"
                                        : " ends with its group and its tables");
                if (!confirmation.dryRun && !confirmation.yes) {
                    terminal().note(effect);
                    requireConsent("retire " + old, "nothing was changed");
                }
                if (!confirmation.dryRun && keepTables) {
                    projections.retireKeepingTables(name, version);
                } else if (!confirmation.dryRun) {
                    projections.retire(name, version, within);
                }
                print(
                        confirmation.dryRun ? "dry run" : "retired",
                        effect,
                        GroupJson.of(old)
                                .put("keepTables", keepTables)
                                .put("dryRun", confirmation.dryRun));
            }
            return 0;
        }
    }

    @Command(
            name = "await-erasures",
            description = "Wait until all versions have handled all erasures so far.",
            footer = {
                "",
                "Fails at once if a version is neither running nor retired, or has parked the notice of an erasure."
            })
    static final class AwaitErasures extends ClientCommand {
        @Option(
                names = "--within",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                description = "The time to wait for the projections (60s).")
        Duration within = Duration.ofSeconds(60);

        @Override
        public Integer call() {
            List<String> groups;
            try (RidgelineClient client = connect()) {
                groups =
                        Projections.of(client).awaitErasures(within).stream()
                                .map(version -> version.group().name())
                                .toList();
            }
            print(
                    "handled",
                    groups.isEmpty()
                            ? "no projection takes the notices of erasures"
                            : "all erasures have reached " + String.join(", ", groups),
                    new JsonFields().put("groups", groups));
            return 0;
        }
    }
}
