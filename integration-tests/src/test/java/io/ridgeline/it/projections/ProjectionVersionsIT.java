package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rebuilds, retirements, erasures and trims, on PostgreSQL.
class ProjectionVersionsIT {
    private static final Path FOLDER = TestEnvironment.folder(ProjectionVersionsIT.class, "node");
    private static final Node node =
            Node.on(FOLDER.resolve("data")).with("ridgeline.partitions", "4").start();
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

    private static Cli cli() {
        return Cli.inThisJvm(FOLDER, node.port());
    }

    /// {@return a version whose handler waits at the amount 2 until a future is complete}
    private ReadModel startSlowly(int version, boolean byStream, CompletableFuture<Boolean> gate) {
        CompletableFuture<Boolean> waits = new CompletableFuture<>();
        Accounts slow = new Accounts(client, accounts.name);
        slow.inHandler =
                (_, amount) -> {
                    if (amount == 2) {
                        waits.complete(true);
                        gate.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
                    }
                };
        ReadModel model =
                accounts.start(slow.withTables(Transactions.of(pool), version, byStream).build());
        until(() -> assertThat(waits).isDone());
        return model;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewVersionIsNotReadyUntilItHasCaughtUpWhileTheOldOneServes(boolean byStream) {
        ReadModel old = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1, 2, 3));
        CompletableFuture<Boolean> gate = new CompletableFuture<>();

        ReadModel next = startSlowly(2, byStream, gate);
        ReadModel standby = accounts.start(pool, 2, byStream);

        assertThat(accounts.rows(old.after(accounts.deposit("a", 4))))
                .containsEntry("a", "1,2,3,4,");
        for (ReadModel model : List.of(next, standby)) {
            assertFails(
                    ErrorCode.TIMEOUT,
                    "version 2 of projection " + accounts.name + " is not ready",
                    () -> model.awaitReady(Duration.ofMillis(500)));
        }
        gate.complete(true);
        standby.awaitReady(PATIENCE);
        accounts.assertComplete(standby);
        accounts.assertComplete(old);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionThatIsStartedAgainIsNotReadyUntilItHasCaughtUp(boolean byStream) {
        accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1)).close();
        until(() -> assertThat(Projections.of(client).get(accounts.name, 1).isRunning()).isFalse());
        accounts.deposit("a", 2, 3);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();

        ReadModel back = startSlowly(1, byStream, gate);

        assertFails(
                ErrorCode.TIMEOUT, "catching up", () -> back.awaitReady(Duration.ofMillis(500)));
        gate.complete(true);
        assertThat(accounts.rows(back)).containsEntry("a", "1,2,3,");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuildWithAFailedEventIsNeverReady(boolean byStream) {
        accounts.deposit("a", 1);
        client.append(accounts.stream("b")).event("Renamed", "{}").send();

        ReadModel model = accounts.start(pool, 1, byStream);
        accounts.retryBriefly(model);

        until(() ->
                assertThat(
                                client.groups()
                                        .parked(model.group(), "", 1)
                                        .streams()
                                        .getFirst()
                                        .error())
                        .contains("has the type Renamed"));
        assertFails(
                ErrorCode.TIMEOUT, "is not ready", () -> model.awaitReady(Duration.ofSeconds(1)));
        client.groups().skip(model.group(), ParkedSelection.ALL, false);
        assertThat(accounts.rows(model)).isEqualTo(Map.of("a", "1,"));
    }

    @Test
    void goingBackToAVersionWithAParkedStreamWaitsForItsOtherStreams() {
        ReadModel first = accounts.start(pool, 1, true).after(accounts.deposit("a", 1));
        accounts.retryBriefly(first);
        assertFails(
                ErrorCode.GROUP_BLOCKED,
                "parked",
                () ->
                        first.after(
                                client.append(accounts.stream("bad"))
                                        .event("Renamed", "{}")
                                        .send()
                                        .position()));
        until(() ->
                assertThat(
                                first.query(
                                        "SELECT phase FROM ridgeline_ranges",
                                        row -> row.getString(1)))
                        .contains("LIVE_PARKED"));
        first.close();
        until(() -> assertThat(Projections.of(client).get(accounts.name, 1).isRunning()).isFalse());
        accounts.deposit("a", 2, 3);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();

        ReadModel back = startSlowly(1, true, gate);

        assertFails(
                ErrorCode.TIMEOUT, "catching up", () -> back.awaitReady(Duration.ofMillis(500)));
        gate.complete(true);
        assertThat(accounts.rows(back)).isEqualTo(Map.of("a", "1,2,3,"));
    }

    @Test
    void aStreamThatIsParkedWhileGoingBackKeepsEveryInstanceFromBeingReady() {
        ReadModel first = accounts.start(pool, 1, true).after(accounts.deposit("a", 1));
        accounts.retryBriefly(first);
        first.close();
        until(() -> assertThat(Projections.of(client).get(accounts.name, 1).isRunning()).isFalse());
        client.append(accounts.stream("a")).event("Renamed", "{}").send();
        first.start();
        until(() -> assertThat(client.groups().status(first.group()).parkedStreams()).isOne());
        first.close();

        ReadModel later = accounts.start(pool, 1, true);

        assertFails(
                ErrorCode.TIMEOUT, "catching up", () -> later.awaitReady(Duration.ofSeconds(2)));
        client.groups().skip(later.group(), ParkedSelection.ALL, false);
        later.awaitReady(PATIENCE);
    }

    @Test
    void aForgottenVersionIsReportedUntilTheCommandRetiresIt() {
        ReadModel old = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        String[] retire = {"projection", "retire", accounts.name, "1", "--yes"};
        assertThat(cli().error(1, retire).toString()).contains("COMMAND_REFUSED", "it is running");
        old.close();
        until(() ->
                assertThat(cli().error(1, retire).toString())
                        .contains("no other version is running"));

        ReadModel next = accounts.start(pool, 2, false);

        until(() ->
                assertThat(next.status().warnings())
                        .singleElement()
                        .asString()
                        .contains(
                                "version 1 is neither running nor retired",
                                "holds back retention"));
        assertThat(cli().run("projection", "list").out())
                .containsPattern(accounts.name + " +1 +not running")
                .containsPattern(accounts.name + " +2 +running");
        assertThat(cli().error(1, "projection", "await-erasures").toString())
                .contains(
                        "version 1 of projection "
                                + accounts.name
                                + " is neither running nor retired");
        assertThat(
                        cli().json("projection", "retire", accounts.name, "1", "--dry-run")
                                .get("dryRun")
                                .asBoolean())
                .isTrue();
        assertThat(
                        next.query(
                                "SELECT amounts FROM " + accounts.name + "_v1.accounts",
                                row -> row.getString(1)))
                .containsExactly("1,");

        cli().json(retire);

        assertThat(cli().lines("projection", "list"))
                .map(line -> line.get("version").asInt())
                .containsExactly(2);
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "does not exist",
                () -> next.query("SELECT 1 FROM " + accounts.name + "_v1.accounts", _ -> 1));
        assertThat(cli().json("projection", "await-erasures").get("groups"))
                .map(JsonNode::asText)
                .containsExactly(next.group());
        until(() -> assertThat(next.status().warnings()).isEmpty());
        // Going back builds it anew.
        accounts.assertComplete(old.start());
    }

    @Test
    void aRetirementThatWaitsForADumpDoesNotHoldUpTheRunningVersion() throws SQLException {
        accounts.start(pool, 1, false).after(accounts.deposit("a", 1)).close();
        ReadModel next = accounts.start(pool, 2, false).after(Position.START);
        try (Connection dump = pool.getConnection();
                Statement statement = dump.createStatement()) {
            dump.setAutoCommit(false);
            statement.execute("SELECT * FROM " + accounts.name + "_v1.accounts");
            until(() ->
                    assertFails(
                            ErrorCode.TIMEOUT,
                            "no instance has dropped the tables",
                            () ->
                                    Projections.of(client)
                                            .retire(accounts.name, 1, Duration.ofSeconds(3))));

            until(() -> assertThat(next.status().warnings().toString()).contains("holds locks"));
            // Only the thread that drops tables can rebuild these.
            Accounts.execute(pool, "DROP SCHEMA " + accounts.name + "_v2 CASCADE");

            until(() -> accounts.assertComplete(next));
            dump.rollback();
        }
        Projections.of(client).retire(accounts.name, 1, PATIENCE);
    }

    @Test
    void tablesWithoutAGroupAreKeptAndReported() {
        accounts.start(pool, 1, false).after(accounts.deposit("a", 1)).close();
        until(() -> Projections.of(client).retireKeepingTables(accounts.name, 1));

        ReadModel next = accounts.start(pool, 2, false);

        until(() ->
                assertThat(next.status().warnings())
                        .singleElement()
                        .asString()
                        .contains("drop the schema " + accounts.name + "_v1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureReachesAVersionDuringItsRebuild(boolean byStream) {
        ReadModel old = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1, 2, 3));
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        ReadModel next = startSlowly(2, byStream, gate);
        accounts.deposit("b", 4);

        client.erasures().erase(Erase.stream(accounts.stream("a")));

        old.after(Position.START);
        assertFails(
                ErrorCode.TIMEOUT,
                "version 2 of",
                () -> Projections.of(client).awaitErasures(Duration.ofMillis(500)));
        gate.complete(true);
        Projections.of(client).awaitErasures(PATIENCE);
        assertThat(List.of(accounts.rows(old), accounts.rows(next)))
                .containsOnly(Map.of("b", "4,"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWaitForAnErasureFailsIfItsNoticeIsParked(boolean byStream) {
        ReadModel model = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1));
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isPositive();

        client.erasures().erase(Erase.stream(accounts.stream("a")));

        assertFails(
                ErrorCode.GROUP_BLOCKED,
                "version 1 of projection %s has parked stream %s"
                        .formatted(accounts.name, accounts.stream("a")),
                () -> Projections.of(client).awaitErasures(PATIENCE));
        assertThatThrownBy(() -> client.groups().skip(model.group(), ParkedSelection.ALL, false))
                .hasMessageContaining("is parked at the notice of an erasure");
        accounts.inHandler = (_, _) -> {};
        client.groups().retry(model.group(), ParkedSelection.ALL);
        Projections.of(client).awaitErasures(PATIENCE);
        assertThat(accounts.rows(model)).isEmpty();
    }

    @Test
    void labelsCannotHideAVersionFromThatWait() {
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        model.close();
        until(() -> assertThat(Projections.of(client).get(accounts.name, 1).isRunning()).isFalse());

        client.groups().setLabels(model.group(), Map.of("projection.retirement", "dropped"));

        assertFails(
                ErrorCode.GROUP_BLOCKED,
                "is neither running nor retired",
                () -> Projections.of(client).awaitErasures(PATIENCE));
        assertThat(cli().run("erase", "--stream", accounts.stream("a"), "--yes", "--wait").err())
                .contains("is neither running nor retired");
    }

    @Test
    void anotherParkedStreamDoesNotFailThatWait() {
        ReadModel model = accounts.start(pool, 1, true).after(accounts.deposit("a", 1));
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        assertFails(
                ErrorCode.GROUP_BLOCKED, "parked", () -> model.after(accounts.deposit("b", 99)));

        client.erasures().erase(Erase.stream(accounts.stream("a")));

        Projections.of(client).awaitErasures(PATIENCE);
        assertThat(accounts.rows(model)).isEmpty();
    }

    @Test
    void aNoticeNamesItsVersions() {
        List<Erased> notices = new CopyOnWriteArrayList<>();
        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 1, false)
                                .onErased((notice, _) -> notices.add(notice))
                                .build());
        accounts.deposits("a", 1, 2, 3).partitionKey("bank").send();
        UUID second =
                client.read(Source.stream(accounts.stream("a"), "bank"))
                        .from(1)
                        .first()
                        .orElseThrow()
                        .id();

        client.erasures().erase(Erase.event(second));

        model.after(Position.START);
        Erased notice = notices.getFirst();
        assertThat(List.of(notice.stream(), notice.partitionKey(), notice.versions()))
                .containsExactly(accounts.stream("a"), "bank", List.of(new Erased.Versions(1, 1)));
        assertThat(LongStream.range(0, 3).filter(notice::contains)).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFoldRebuildsARowAfterAnErasureOrDeletesItIfItsStreamIsTrimmed(boolean byStream) {
        accounts.deposit("whole", 1, 2, 3);
        Fold<Accounts.Balance> fold =
                accounts.start(
                                accounts.builder(Transactions.of(pool), 1, byStream)
                                        .allowErased()
                                        .fold(
                                                Accounts.Event.class,
                                                Accounts.Balance.class,
                                                Accounts.Balance.NONE,
                                                Accounts.Balance::apply))
                        .after(accounts.deposit("trimmed", 1, 2, 3));
        client.trim(accounts.stream("trimmed")).upTo(0).send();

        for (String account : List.of("whole", "trimmed")) {
            client.erasures()
                    .erase(
                            Erase.event(
                                    client.read(Source.stream(accounts.stream(account)))
                                            .from(1)
                                            .first()
                                            .orElseThrow()
                                            .id()));
            fold.after(accounts.deposit(account, 4));
        }

        assertThat(fold.get(accounts.stream("whole")))
                .contains(new Accounts.Balance(List.of(1, 3, 4)));
        assertThat(fold.get(accounts.stream("trimmed"))).isEmpty();
        assertThat(fold.lostStreams())
                .map(Source.OneStream::stream)
                .containsExactly(accounts.stream("trimmed"));
        until(() ->
                assertThat(fold.status().warnings())
                        .singleElement()
                        .asString()
                        .contains("some of their events are missing: 1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsStayAfterATrimButARebuildIsRefusedUnlessItIsAllowed(boolean byStream) {
        accounts.deposit("a", 1, 2, 3);
        ReadModel old = accounts.start(pool, 1, byStream).after(accounts.deposit("gone", 4));
        client.trim(accounts.stream("a")).keepLast(1).send();
        client.trim(accounts.stream("gone")).tombstone().send();

        old.close();
        assertThat(accounts.rows(old.start().after(accounts.deposit("a", 5))))
                .isEqualTo(Map.of("a", "1,2,3,5,", "gone", "4,"));

        ReadModel refused = accounts.start(pool, 2, byStream);
        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "which is trimmed; set allowTrimmed",
                () -> refused.awaitReady(PATIENCE));
        refused.close();
        ReadModel allowed =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 2, byStream)
                                .allowTrimmed()
                                .build());
        assertThat(accounts.rows(allowed)).isEqualTo(Map.of("a", "3,5,"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuildIsRefusedIfAllEventsAreTrimmed(boolean byStream) {
        accounts.deposit("a", 1);
        client.trim(accounts.stream("a")).keepLast(0).send();

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "version 0 of stream " + accounts.stream("a"),
                () -> accounts.start(pool, 1, byStream).awaitReady(PATIENCE));
    }

    @Test
    void aRebuildGetsTheEventsThatAreTrimmedMeanwhile() {
        accounts.deposit("a", 2);
        accounts.deposit("b", 3, 4);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        ReadModel model = startSlowly(1, false, gate);

        client.trim(accounts.stream("b")).upTo(0).send();
        gate.complete(true);

        model.awaitReady(PATIENCE);
        assertThat(accounts.rows(model)).isEqualTo(Map.of("a", "2,", "b", "3,4,"));
    }

    @Test
    void aForcedTrimDuringARebuildStopsIt() {
        accounts.deposit("a", 2);
        accounts.deposit("b", 3, 4);
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        ReadModel model = startSlowly(1, false, gate);

        client.trim(accounts.stream("b")).upTo(0).force().send();
        // The lag falls once the event is freed.
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        client.groups().list().stream()
                                .anyMatch(group ->
                                        group.gap().contains(accounts.stream("b"))
                                                && group.lagEvents().equals(OptionalLong.of(2))));
        gate.complete(true);

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "version 0 of stream " + accounts.stream("b"),
                () -> model.awaitReady(PATIENCE));
    }

    @Test
    void eventsThatItWouldNotHaveGotDoNotRefuseARebuild() {
        accounts.view("a");
        accounts.deposit("a", 1);
        accounts.deposit("erased", 2);
        accounts.deposit("skipped", 3);
        client.append("elsewhere").event("Deposited", "{}").send();
        client.trim("elsewhere").keepLast(0).send();
        client.trim(accounts.stream("a")).upTo(0).send();
        client.erasures().erase(Erase.stream(accounts.stream("erased")));
        Admin.of(client)
                .skip(
                        client.read(Source.stream(accounts.stream("skipped")))
                                .first()
                                .orElseThrow(),
                        "test");

        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), 1, false)
                                .type("Deposited")
                                .build());

        assertThat(accounts.rows(model)).isEqualTo(Map.of("a", "1,"));
    }

    @Test
    void mistakesFailTheStartAndLoseNothing() throws SQLException {
        Transactions database = Transactions.of(pool);
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "raise the version",
                () -> accounts.start(pool, 1, true));
        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "exists with another definition",
                () ->
                        accounts.start(
                                accounts.withTables(database, 1, false).type("Other").build()));
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "cannot create its tables: ERROR: syntax error",
                () ->
                        accounts.start(
                                accounts.withTables(database, 2, false)
                                        .tablesSql("CREATE TABEL x")
                                        .build()));
        Accounts.execute(
                pool,
                "CREATE SCHEMA %s_v3 CREATE TABLE precious (id int)".formatted(accounts.name));
        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "has tables, but no positions",
                () -> accounts.start(pool, 3, false));

        Accounts.execute(pool, "SELECT * FROM %s_v3.precious".formatted(accounts.name));
        accounts.assertComplete(model.after(accounts.deposit("a", 2)));
        accounts.assertComplete(accounts.start(pool, 2, false));
    }

    @Test
    void aFoldRefusesAStateThatItsJsonLoses() {
        ReadModel fold =
                accounts.start(
                        accounts.builder(Transactions.of(pool), 1, false)
                                .fold(Accounts.Event.class, Object.class, 0L, (_, _) -> 1L));
        accounts.retryBriefly(fold);
        fold.awaitReady(PATIENCE);

        assertFails(ErrorCode.GROUP_BLOCKED, "parked", () -> fold.after(accounts.deposit("a", 1)));
        assertThat(client.groups().parked(fold.group(), "", 1).streams().getFirst().error())
                .contains("has another value, class or order in its decoded copy");
    }
}
