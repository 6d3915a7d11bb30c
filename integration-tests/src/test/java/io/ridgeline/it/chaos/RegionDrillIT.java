package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Append;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// The region drill: whole zones are killed or cut off, and return, under transfers of money, a
/// projection and timers. Every acknowledged event must exist once, be projected once, and each
/// timer must fire once. `integration-tests/region-drill` runs it, and prints the commands.
@Tag("long")
@Processes
class RegionDrillIT {
    private static final int TIMERS_PER_FAULT = 20;

    private final List<String> alarms = new ArrayList<>();

    @Test
    void threeRegionsSurviveTheLossOfEach() throws Exception {
        List<String> zones = List.of("east", "west", "north");
        drill(
                3,
                zones,
                drill -> {
                    for (String zone : zones) {
                        drill.lose(zone, !zone.equals("west"), () -> {}, () -> {});
                    }
                });
    }

    @Test
    void oneOfTwoRegionsGoesOnAfterOneCommand() throws Exception {
        drill(
                4,
                List.of("east", "east", "west", "west"),
                drill -> {
                    drill.lose(
                            "east",
                            true,
                            () -> drill.command("west", "partition recover --all --yes"),
                            () ->
                                    drill.command(
                                            "west",
                                            "partition return --all --in-zone east --wait"));
                    drill.lose(
                            "west",
                            false,
                            () -> drill.command("east", "partition recover --all --from n1 --yes"),
                            () ->
                                    drill.command(
                                            "east",
                                            "partition return --all --in-zone west --wait"));
                });
    }

    private void drill(int replicas, List<String> zones, Consumer<Drill> faults) throws Exception {
        Path folder = TestEnvironment.folder(RegionDrillIT.class, "replicas-" + replicas);
        try (Regions regions =
                        new Regions(
                                folder,
                                replicas,
                                zones,
                                node ->
                                        node.with("ridgeline.timings.hand-back", "2s")
                                                .with("ridgeline.retention.interval", "1s"));
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(regions.cluster.addresses())
                                .timeout(Regions.PATIENCE)
                                .build();
                TestDatabase database = TestDatabase.start(folder.resolve("database"), Map.of());
                ReadModel ids = projectIds(client, database);
                Transfers transfers = new Transfers(regions.addresses(), new Random(replicas))) {
            regions.succeed("east", "balance --prefer-zone east --wait");
            client.retention().set(RetentionRule.ofPrefix("log-").withMaxCount(1));
            regions.cluster.logOnFailure(
                    () -> faults.accept(new Drill(regions, client, transfers)));

            transfers.finish();
            client.group(ids.group()).await(Position.START, Regions.PATIENCE);
            assertThat(ids.query("SELECT id FROM ids", row -> row.getObject(1, UUID.class)))
                    .containsExactlyInAnyOrderElementsOf(
                            client.read(Source.all()).streamPrefix(Transfers.PREFIX).stream()
                                    .map(RecordedEvent::id)
                                    .toList());
            assertThat(fired(client)).containsExactlyInAnyOrderElementsOf(alarms);
            assertThat(client.timers().list().stream()).isEmpty();
            regions.succeed("east", "partition verify --all");
        }
    }

    private static ReadModel projectIds(RidgelineClient client, TestDatabase server) {
        Map<String, String> settings = server.newSettings();
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(settings.get("url") + "?user=" + settings.get("username"));
        return ReadModel.builder(client, database, "ids", 1)
                .streamPrefix(Transfers.PREFIX)
                .tablesSql("CREATE TABLE ids (id uuid)")
                .onEvent((event, sql) -> sql.batch("INSERT INTO ids VALUES (?)", event.id()))
                .ignoreErasures()
                .build()
                .start();
    }

    private static List<String> fired(RidgelineClient client) {
        return client.read(Source.all()).streamPrefix("alarm-").stream()
                .filter(event -> event.type().equals("Rang"))
                .map(RecordedEvent::stream)
                .toList();
    }

    private final class Drill {
        private final Regions regions;
        private final RidgelineClient client;
        private final Transfers transfers;

        Drill(Regions regions, RidgelineClient client, Transfers transfers) {
            this.regions = regions;
            this.client = client;
            this.transfers = transfers;
        }

        /// Repeats a command until the nodes have noticed the fault, or its end.
        void command(String zone, String line) {
            regions.cluster.eventually(Regions.PATIENCE, () -> regions.succeed(zone, line));
        }

        /// @param isKilled false to cut the zone off instead
        void lose(String zone, boolean isKilled, Runnable remedy, Runnable takeBack) {
            transfers.awaitMore();
            setTimers();
            System.out.println("\n== " + zone + (isKilled ? " is killed" : " is cut off"));
            if (isKilled) {
                regions.nodesIn(zone).forEach(regions.cluster::kill);
            } else {
                regions.cutOff(zone);
            }
            remedy.run();
            transfers.awaitMore();
            awaitTimersAndRetention(zone);

            System.out.println("\n== " + zone + " returns");
            regions.heal();
            if (isKilled) {
                regions.cluster.join(regions.nodesIn(zone).toArray(Integer[]::new));
            }
            takeBack.run();
            Findings.awaitHealthy(client);
            regions.awaitCoordinatorsIn("east", client);
        }

        /// They are due before, during and after the fault.
        private void setTimers() {
            for (int i = 0; i < TIMERS_PER_FAULT; i++) {
                String stream = "alarm-" + alarms.size();
                send(
                        client.append(stream)
                                .event("Set", "0")
                                .timer("ring", Duration.ofMillis(300L * i + 1), "Rang"));
                alarms.add(stream);
            }
        }

        private void awaitTimersAndRetention(String zone) {
            String log = "log-" + zone;
            send(client.append(log).event("Old", "0").event("New", "0"));
            regions.cluster.eventually(
                    Regions.PATIENCE,
                    () -> {
                        assertThat(fired(client)).containsAll(alarms);
                        assertThat(client.read(Source.stream(log)).stream()).hasSize(1);
                    });
        }

        private static void send(Append append) {
            Awaitility.await()
                    .atMost(Regions.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptionsMatching(e ->
                            e instanceof RefusedException || e instanceof IndeterminateException)
                    .until(() -> append.send() != null);
        }
    }
}
