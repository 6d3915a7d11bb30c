package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three [instances][Instance] go through kills, freezes, an outage of PostgreSQL, a split and a
/// new release, while they and a further writer append.
@Tag("ci")
@Tag("slow")
class ProjectionChaosIT {
    private static final int ROUNDS_BETWEEN_FAULTS = 10;

    private final Path folder = TestEnvironment.folder(getClass(), "run");
    private final Random random = TestEnvironment.random(getClass());
    private final List<Command.Running> running = new ArrayList<>();
    private final List<Command.Running> all = new ArrayList<>();
    private String servers = "";
    private String url = "";
    private volatile boolean isOver;

    @AfterEach
    void stop() {
        isOver = true;
        all.forEach(Command.Running::close);
    }

    @Test
    void theTablesEqualTheLogAndNoQueryFailsOrIsStale() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.of(folder, 3, node -> node.with("ridgeline.partitions", "2"))
                                .start();
                TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
                RidgelineClient client = RidgelineClient.connect(cluster.addresses());
                HikariDataSource pool = Accounts.pool(Accounts.urlOf(database.newSettings()))) {
            servers = cluster.addresses();
            url = pool.getJdbcUrl();
            Accounts accounts = new Accounts(client, Instance.NAME);
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> write(accounts), Thread::startVirtualThread);
            Stream.generate(() -> start(1)).limit(3).forEach(running::add);
            awaitRounds();

            replace(0, 1);
            replace(2, 1);
            freezeTwoInstances(client);
            database.kill();
            until(() ->
                    assertThat(running)
                            .allMatch(
                                    instance -> instance.err().contains("waits for its database")));
            database.restart();
            awaitRounds();
            Admin.of(client).changeLayout(LayoutChange.split(random.nextInt(2)));
            replace(0, 2);
            replace(1, 2);
            replace(2, 2);
            until(() -> assertThat(client.lineage().partitions()).hasSizeGreaterThan(2));
            for (boolean byStream : List.of(false, true)) {
                until(() ->
                        Projections.of(client)
                                .retire(Instance.NAME, Instance.versionOf(1, byStream), PATIENCE));
            }
            awaitRounds();

            isOver = true;
            load.join();
            running.forEach(Command.Running::close);
            for (boolean byStream : List.of(false, true)) {
                try (ReadModel model =
                        accounts.start(pool, Instance.versionOf(2, byStream), byStream)) {
                    // The last append of a killed instance may still be on its way.
                    until(() -> accounts.assertComplete(model));
                }
            }
            assertThat(all).map(Command.Running::out).noneMatch(out -> out.contains("WRONG"));
        }
    }

    private void write(Accounts accounts) {
        for (int amount = 0; !isOver; amount++) {
            Instance.send(accounts.deposits("load" + amount % 300, amount, -amount));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private Command.Running start(int release) {
        Command.Running instance =
                Command.of(
                                folder,
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-classpath",
                                System.getProperty("java.class.path"),
                                Instance.class.getName(),
                                servers,
                                url,
                                Integer.toString(release))
                        .start();
        all.add(instance);
        return instance;
    }

    /// Kills an instance with `kill -9`, and starts another.
    private void replace(int place, int release) {
        running.get(place).signal("KILL");
        running.set(place, start(release));
        awaitRounds();
    }

    /// Freezes two instances until the third has taken over all their streams.
    private void freezeTwoInstances(RidgelineClient client) {
        Supplier<GroupStatus> ordered =
                () ->
                        Projections.of(client)
                                .get(Instance.NAME, Instance.versionOf(1, false))
                                .group();
        List<Command.Running> frozen = running.subList(0, 2);
        frozen.forEach(instance -> instance.signal("STOP"));
        until(() -> assertThat(ordered.get().memberCount()).isOne());
        awaitRounds(running.subList(2, 3));
        frozen.forEach(instance -> instance.signal("CONT"));
        awaitRounds();
    }

    private void awaitRounds() {
        awaitRounds(running);
    }

    private static void awaitRounds(List<Command.Running> instances) {
        for (Command.Running instance : instances) {
            long wanted = instance.out().lines().count() + ROUNDS_BETWEEN_FAULTS;
            until(() ->
                    assertThat(instance.out().lines().count())
                            .as(instance::err)
                            .isGreaterThan(wanted));
            assertThat(instance.out()).doesNotContain("WRONG");
        }
    }
}
