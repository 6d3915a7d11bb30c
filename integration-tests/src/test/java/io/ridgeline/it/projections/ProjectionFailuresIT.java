package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.QuorumRecovery;
import io.ridgeline.admin.RecoveryPlan;
import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.micrometer.ClientMetrics;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ProjectionException;
import io.ridgeline.client.projection.ProjectionStatus;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Projections of both kinds while their instances, handlers and PostgreSQL fail.
class ProjectionFailuresIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(ProjectionFailuresIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());
    private static final HikariDataSource pool =
            Accounts.pool(Accounts.urlOf(TestDatabase.shared().newSettings()));

    private final Accounts accounts = new Accounts(client);

    @AfterEach
    void closeModels() {
        accounts.close();
    }

    @AfterAll
    static void stop() {
        pool.close();
        client.close();
        node.close();
    }

    /// {@return transactions that report a failure after they have committed an event}
    private Transactions losingAnswers(String state, AtomicInteger losses) {
        ThreadLocal<Boolean> hasEvent = ThreadLocal.withInitial(() -> false);
        accounts.inHandler = (_, _) -> hasEvent.set(true);
        return new Transactions() {
            @Override
            public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
                hasEvent.set(false);
                T result = Transactions.of(pool).run(work);
                if (hasEvent.get() && losses.getAndDecrement() > 0) {
                    throw new SQLException("the answer is lost", state);
                }
                return result;
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"false,08006", "true,08006", "false,XX000", "true,XX000"})
    void aLostAnswerToACommitRepeatsNothing(boolean byStream, String state) {
        AtomicInteger losses = new AtomicInteger(2);
        accounts.deposit("a", 1, 2, 3);
        accounts.deposit("b", 4, 5);

        ReadModel model =
                accounts.start(
                        accounts.withTables(losingAnswers(state, losses), 1, byStream).build());

        accounts.assertComplete(model);
        assertThat(losses).hasValueLessThanOrEqualTo(0);
        assertThat(client.groups().status(model.group()).failedAttempts()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrozenInstanceCannotWriteAfterItsSuccessor(boolean byStream) throws Exception {
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        RidgelineClient cutOff = RidgelineClient.connect("127.0.0.1:" + node.port());
        Accounts first = new Accounts(cutOff, accounts.name);
        first.inHandler =
                (_, _) -> {
                    frozen.complete(true);
                    thawed.join();
                };
        accounts.deposit("a", 1, 2, 3);
        accounts.start(
                first.withTables(Transactions.of(pool), 1, byStream)
                        .idleTimeout(Duration.ofSeconds(1))
                        .build());
        try {
            frozen.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            // It keeps its transaction and its locks, but sends no more heartbeats.
            cutOff.close();

            accounts.assertComplete(accounts.start(pool, 1, byStream));
        } finally {
            thawed.complete(true);
        }
        until(() -> assertThat(ReadModel.startedBy(cutOff)).isEmpty());
        accounts.assertComplete(accounts.start(pool, 1, byStream));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierGenerationCannotCommit(boolean byStream) throws SQLException {
        ReadModel model = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1));
        String ranges = accounts.name + "_v1.ridgeline_ranges";
        Accounts.execute(pool, "UPDATE " + ranges + " SET generation = generation + 86400000000");
        long generation = client.groups().status(model.group()).members().getFirst().generation();

        accounts.deposit("a", 2);

        until(() ->
                assertThat(client.groups().status(model.group()).members().getFirst().generation())
                        .isGreaterThan(generation));
        assertThat(accounts.rows(model)).containsEntry("a", "1,");
        Accounts.execute(pool, "UPDATE " + ranges + " SET generation = 1");
        accounts.assertComplete(model);
    }

    @Test
    void anOutageUsesNoAttemptsAndEndsByItself() throws Exception {
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        new ClientMetrics(client).bindTo(metrics);
        Supplier<Double> waiting =
                () ->
                        metrics.get("ridgeline.client.projections")
                                .tag("state", "WAITING_FOR_DATABASE")
                                .gauge()
                                .value();
        try (TestDatabase server =
                        TestDatabase.start(
                                TestEnvironment.folder(getClass(), "outage").resolve("data"),
                                Map.of());
                HikariDataSource own = Accounts.pool(Accounts.urlOf(server.newSettings()))) {
            List<ReadModel> models =
                    List.of(accounts.start(own, 1, false), accounts.start(own, 2, true));
            for (ReadModel model : models) {
                client.group(model.group()).attempts(1).create();
                model.after(accounts.deposit("a", 1));
            }

            server.kill();
            Position during = accounts.deposit("a", 2);
            ReadModel late = accounts.start(own, 3, true);

            until(() -> assertThat(waiting.get()).isEqualTo(3));
            assertThat(models.getFirst().status().isReady()).isTrue();
            assertFails(
                    ErrorCode.TIMEOUT,
                    "waiting for database",
                    () -> models.getFirst().after(during, Duration.ofMillis(200)));
            CompletableFuture<Map<String, String>> query =
                    CompletableFuture.supplyAsync(
                            () -> accounts.rows(models.getLast()), Thread::startVirtualThread);

            server.restart();

            assertThat(query.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).containsKey("a");
            for (ReadModel model : List.of(models.getFirst(), models.getLast(), late)) {
                accounts.assertComplete(model);
                assertThat(client.groups().status(model.group()).failedAttempts()).isZero();
            }
            until(() -> assertThat(waiting.get()).isZero());
            accounts.close();
        }
    }

    @Test
    void theOrderedKindStopsAtAFailedEventAndStillServesAfterARestart() {
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        accounts.deposit("a", 99);

        Position other = accounts.deposit("b", 2);

        assertFails(ErrorCode.GROUP_BLOCKED, "stopped", () -> model.after(other));
        model.close();
        assertThat(accounts.rows(model.start())).isEqualTo(Map.of("a", "1,"));
        accounts.inHandler = (_, _) -> {};
        client.groups().retry(model.group(), ParkedSelection.ALL);
        accounts.assertComplete(model);
    }

    /// {@return statements that put the tables of the first version back into their present state}
    private String backUpTables() throws SQLException {
        StringBuilder restore = new StringBuilder();
        for (String name : List.of("ridgeline_ranges", "accounts")) {
            String table = accounts.name + "_v1." + name;
            Accounts.execute(pool, "CREATE TABLE %1$s_saved AS TABLE %1$s".formatted(table));
            restore.append("DELETE FROM %1$s; INSERT INTO %1$s TABLE %1$s_saved;".formatted(table));
        }
        return restore.toString();
    }

    @Test
    void aStoppedVersionDoesNotServeFromARestoredDatabase() throws SQLException {
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        String restore = backUpTables();
        client.erasures().erase(Erase.stream(accounts.stream("a")));
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        assertFails(
                ErrorCode.GROUP_BLOCKED, "parked", () -> model.after(accounts.deposit("b", 99)));
        model.close();

        Accounts.execute(pool, restore);

        assertThat(model.start().status().isReady()).isFalse();
        until(() ->
                assertFails(
                        ErrorCode.GROUP_BLOCKED,
                        "is stopped, so its tables may keep erased data",
                        () -> Projections.of(client).awaitErasures(PATIENCE)));
        accounts.inHandler = (_, _) -> {};
        client.groups().retry(model.group(), ParkedSelection.ALL);
        assertThat(accounts.rows(model)).isEqualTo(Map.of("b", "99,"));
    }

    /// A pool hides a failover: it waits for the new server.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueryAfterAFailoverDoesNotReadOlderTables(boolean byStream) throws SQLException {
        ReadModel model = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1));
        String restore = backUpTables();
        model.after(accounts.deposit("a", 2));

        Accounts.execute(pool, restore);

        assertThat(accounts.rows(model)).isEqualTo(Map.of("a", "1,2,"));
    }

    @Test
    void anOutageOfAModelThatAHandlerQueriesDoesNotStopIt() {
        ReadModel other =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 1, false)
                                .timeout(Duration.ofMillis(100))
                                .build());
        other.awaitReady(PATIENCE);
        AtomicInteger outages = new AtomicInteger(1);
        ProjectionBuilder.Handler querying =
                (_, _) -> {
                    if (outages.getAndDecrement() > 0) {
                        other.read(_ -> {
                            throw new SQLException("it is down", "08006");
                        });
                    }
                };
        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 2, false)
                                .onEvent(querying)
                                .build());

        accounts.assertComplete(model.after(accounts.deposit("a", 1)));
        assertThat(outages).hasValueLessThan(0);
    }

    @Test
    void aModelWhoseThreadHasFailedStaysInTheHealthChecks() {
        AtomicBoolean isBroken = new AtomicBoolean();
        Transactions breaking =
                new Transactions() {
                    @Override
                    public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
                        if (isBroken.get()) {
                            throw new NoClassDefFoundError("of a test");
                        }
                        return Transactions.of(pool).run(work);
                    }
                };
        ReadModel model = accounts.start(accounts.withTables(breaking, 1, false).build());
        model.awaitReady(PATIENCE);

        isBroken.set(true);

        until(() -> assertThat(model.status().toString()).contains("NoClassDefFoundError"));
        assertThat(model.status().state()).isEqualTo(ProjectionStatus.State.STOPPED);
        assertThat(ReadModel.startedBy(client)).containsExactly(model);
    }

    /// Some of the other streams are in the range of the parked one, and overtake it.
    @Test
    void theOtherKindParksOneStreamAndRepeatsNoOtherAfterAHandover() {
        ReadModel first = accounts.start(pool, 1, true).after(accounts.deposit("bad", 1));
        accounts.retryBriefly(first);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        Position failing = accounts.deposit("bad", 99, 2);
        assertFails(ErrorCode.GROUP_BLOCKED, "has parked", () -> first.after(failing));
        Supplier<List<Long>> overtakes =
                () -> first.query("SELECT ordinal FROM ridgeline_overtakes", row -> row.getLong(1));
        for (int batch = 0; overtakes.get().isEmpty(); batch++) {
            first.after(depositInMany(batch));
        }

        first.close();
        first.start().after(depositInMany(0));

        Map<String, String> expected = accounts.log();
        expected.put("bad", "1,");
        assertThat(accounts.rows(first)).isEqualTo(expected);
        accounts.inHandler = (_, _) -> {};
        client.groups().retry(first.group(), ParkedSelection.ALL);
        accounts.assertComplete(first);
        until(() -> assertThat(overtakes.get()).isEmpty());
    }

    private Position depositInMany(int batch) {
        Append append = client.append(accounts.stream("first")).partitionKey("many");
        for (int i = 0; i < 200; i++) {
            append.stream(accounts.stream(batch + "." + i))
                    .event("Deposited", "{\"amount\":" + batch + "}");
        }
        return append.send().position();
    }

    @Test
    void aHandlerThatRollsBackCannotSkipItsEvent() {
        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 1, false)
                                .onEvent((_, sql) -> {
                                    sql.connection().rollback();
                                    sql.update("SET LOCAL search_path = " + accounts.name + "_v1");
                                })
                                .build());
        accounts.retryBriefly(model);
        model.awaitReady(PATIENCE);

        assertFails(ErrorCode.GROUP_BLOCKED, "parked", () -> model.after(accounts.deposit("a", 1)));
        assertThat(client.groups().parked(model.group(), "", 1).streams().getFirst().error())
                .contains("was rolled back while a handler ran");
    }

    @Test
    void handlersThatDeadlockUseNoAttempts() {
        ProjectionBuilder.Handler conflicting =
                new ProjectionBuilder.Handler() {
                    private final AtomicInteger calls = new AtomicInteger();

                    @Override
                    public void on(RecordedEvent event, Tables sql) throws SQLException {
                        if (calls.incrementAndGet() < 4) {
                            sql.update("DO $$ BEGIN RAISE deadlock_detected; END $$");
                        }
                    }
                };
        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 1, true)
                                .onEvent(conflicting)
                                .build());

        accounts.assertComplete(model.after(accounts.deposit("a", 1, 2)));
        assertThat(client.groups().status(model.group()).failedAttempts()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false,true", "true,true", "false,false", "true,false"})
    void thePositionsInARestoredDatabaseWin(boolean byStream, boolean isRunning)
            throws SQLException {
        String database = TestDatabase.shared().newDatabase("").get("schema");
        try (HikariDataSource own =
                Accounts.pool(
                        "jdbc:postgresql://%s/%s?user=postgres"
                                .formatted(TestDatabase.shared().address(), database))) {
            ReadModel model = accounts.start(own, 1, byStream).after(accounts.deposit("a", 1));
            Accounts.execute(pool, "ALTER DATABASE %s ALLOW_CONNECTIONS false".formatted(database));
            Accounts.execute(
                    pool,
                    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '%s'"
                            .formatted(database));
            Accounts.execute(pool, "CREATE DATABASE %1$s_backup TEMPLATE %1$s".formatted(database));
            Accounts.execute(pool, "ALTER DATABASE %s ALLOW_CONNECTIONS true".formatted(database));
            accounts.deposit("a", 2);
            model.after(accounts.deposit("b", 3));
            if (!isRunning) {
                model.close();
                until(() ->
                        assertThat(Projections.of(client).get(accounts.name, 1).isRunning())
                                .isFalse());
            }

            Accounts.execute(pool, "DROP DATABASE %s WITH (FORCE)".formatted(database));
            Accounts.execute(pool, "ALTER DATABASE %1$s_backup RENAME TO %1$s".formatted(database));

            if (isRunning) {
                // No further event reveals it.
                until(() -> accounts.assertComplete(model));
            } else {
                assertThat(accounts.rows(model.start())).isEqualTo(accounts.log());
            }
            model.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aModelThatHasSeenLostEventsStops(boolean byStream) throws SQLException {
        Path folder = TestEnvironment.folder(getClass(), "restore-" + byStream);
        String backups = folder.resolve("backups").toString();
        ReadModel intact = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1));
        ReadModel ahead = accounts.start(pool, 2, byStream);
        intact.close();
        Cli.inThisJvm(folder, node.port()).lines("backup", "create", backups);
        ahead.after(accounts.deposit("b", 2)).close();

        try (Node restored =
                        Node.on(folder.resolve("data")).with("ridgeline.partitions", "4").start();
                RidgelineClient other = RidgelineClient.connect("127.0.0.1:" + restored.port())) {
            Cli.inThisJvm(folder, restored.port()).lines("restore", backups);
            try (Accounts again = new Accounts(other, accounts.name)) {
                again.deposit("b", 3, 4);
                again.assertComplete(again.start(pool, 1, byStream));

                ReadModel stopped = again.start(pool, 2, byStream);
                assertFails(
                        ErrorCode.HISTORY_MISMATCH,
                        "drop the schema " + accounts.name + "_v2",
                        () -> again.rows(stopped));
                assertThat(stopped.status().state()).isEqualTo(ProjectionStatus.State.STOPPED);

                Accounts.execute(pool, "DROP SCHEMA " + accounts.name + "_v2 CASCADE");
                until(() -> again.assertComplete(stopped));
            }
        }
    }

    @Test
    @Tag("ci")
    void aRunningModelStopsAfterARecoveryHasLostItsEvents() {
        try (LocalCluster three =
                        LocalCluster.of(
                                        TestEnvironment.folder(getClass(), "recovery"),
                                        3,
                                        each -> each.with("ridgeline.partitions", "1"))
                                .start();
                RidgelineClient other = RidgelineClient.connect(three.addresses());
                Accounts own = new Accounts(other)) {
            ReadModel intact = own.start(pool, 1, true);
            ReadModel ahead = own.start(pool, 2, true);
            intact.after(own.deposit("a", 1)).close();
            until(() -> {
                assertThat(three.status(3).getSystemPartition().getLog().getVoter()).isTrue();
                assertThat(three.status(3).getPartitions(0).getLog().getVoter()).isTrue();
                assertThat(three.status(3).getPartitions(0).getWatermark())
                        .isEqualTo(three.status(1).getPartitions(0).getWatermark());
            });
            three.kill(3);
            Append lost = own.deposits("a", 2);
            until(() -> ahead.after(lost.send().position()));
            three.kill(1);
            three.kill(2);
            three.launch(3);
            QuorumRecovery recovery = Admin.of(other).recovery();
            Supplier<RecoveryPlan> plan =
                    () -> recovery.plan(recovery.unavailablePartitions(), null);
            until(() -> assertThat(plan.get().steps()).hasSize(2));
            until(() -> assertThat(recovery.recover(plan.get(), "test")).isEmpty());
            three.awaitReady(3);
            until(() ->
                    Stream.of(intact, ahead)
                            .forEach(model -> other.groups().resume(model.group())));

            until(() ->
                    assertThat(ahead.status().problem())
                            .map(ProjectionException::code)
                            .contains(ErrorCode.HISTORY_MISMATCH));
            own.deposit("a", 3);
            own.assertComplete(intact.start());
        }
    }
}
