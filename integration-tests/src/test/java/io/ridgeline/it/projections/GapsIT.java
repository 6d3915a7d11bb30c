package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.projections.Accounts.Balance;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A running model equals a rebuilt one after skips and forced trims, or says that it does not.
class GapsIT {
    private static final Path FOLDER = TestEnvironment.folder(GapsIT.class, "node");
    private static final Node node = Node.on(FOLDER.resolve("data")).start();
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

    private void skip(String account, long version) {
        Admin.of(client)
                .skip(
                        client.read(Source.stream(accounts.stream(account)))
                                .from(version)
                                .first()
                                .orElseThrow(),
                        "a test");
    }

    /// A new instance has its warnings from the database alone.
    private static List<String> warningsAfterARestart(ReadModel model) {
        model.close();
        model.start().awaitReady(PATIENCE);
        return model.status().warnings();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aModelThatHasASkippedEventNeedsARebuild(boolean byStream) {
        ReadModel live = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1, 2));

        skip("a", 0);

        ReadModel rebuilt = accounts.start(pool, 2, byStream).after(Position.START);
        assertThat(live.after(Position.START).status().toString())
                .contains("needs a rebuild", "skipped after");
        assertThat(warningsAfterARestart(live).toString()).contains("needs a rebuild");
        assertThat(accounts.rows(rebuilt)).isEqualTo(Map.of("a", "2,"));
        assertThat(rebuilt.status().warnings()).isEmpty();
        until(() ->
                assertThat(Cli.inThisJvm(FOLDER, node.port()).run("projection", "list").out())
                        .containsPattern(accounts.name + " +1 +running, needs rebuild")
                        .doesNotContainPattern(accounts.name + " +2 .*rebuild"));
    }

    private ReadModel parkAnEvent(boolean byStream) {
        ReadModel model = accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1));
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        assertFails(
                ErrorCode.GROUP_BLOCKED, "parked", () -> model.after(accounts.deposit("a", 99, 2)));
        accounts.deposit("b", 3);
        return model;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEventThatOnlyItsGroupHasSkippedNeedsARebuildUntilItIsSkippedForAll(boolean byStream) {
        ReadModel model = parkAnEvent(byStream);

        client.groups().skip(model.group(), ParkedSelection.ALL, false);

        model.after(accounts.deposit("a", 4));
        until(() -> assertThat(model.status().toString()).contains("skipped in its group"));
        skip("a", 1);
        until(() -> assertThat(model.status().warnings()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedEventThatIsRetriedOrSkippedForAllLeavesNoDifference(boolean isSkipped) {
        ReadModel model = parkAnEvent(true);

        if (isSkipped) {
            skip("a", 1);
        }
        accounts.inHandler = (_, _) -> {};
        client.groups().retry(model.group(), ParkedSelection.ALL);

        accounts.assertComplete(model);
        assertThat(warningsAfterARestart(model)).isEmpty();
    }

    @Test
    void aForcedTrimOfAnEventThatItLacksNeedsARebuild() {
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        CompletableFuture<Boolean> waits = new CompletableFuture<>();
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        accounts.inHandler =
                (_, _) -> {
                    waits.complete(true);
                    gate.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
                };
        accounts.deposit("a", 2);
        until(() -> assertThat(waits).isDone());
        accounts.deposit("b", 3, 4);

        client.trim(accounts.stream("b")).upTo(0).force().send();
        until(() -> assertThat(client.groups().status(model.group()).lagEvents()).hasValue(2));
        gate.complete(true);

        until(() -> assertThat(model.status().toString()).contains("needs a rebuild", "trimmed"));
    }

    @Test
    void versionsOfAnEarlierReleaseCheckOnlyLaterSkips() throws SQLException {
        accounts.deposit("a", 1, 2);
        accounts.deposit("b", 3);
        ReadModel tables = accounts.start(pool, 1, false).after(Position.START);
        Fold<Balance> fold = fold(2, false);
        tables.close();
        fold.close();
        skip("a", 1);
        for (int version : List.of(1, 2)) {
            String schema =
                    Accounts.valueOf(
                            pool,
                            "SELECT nspname FROM pg_namespace WHERE nspname LIKE '%"
                                    + accounts.name
                                    + "_v"
                                    + version
                                    + "'");
            Accounts.execute(
                    pool,
                    "DROP TABLE %1$s.ridgeline_version, %1$s.ridgeline_gaps".formatted(schema));
        }

        assertThat(tables.start().after(Position.START).status().warnings())
                .noneMatch(warning -> warning.contains("rebuild"));
        fold.start().after(Position.START);
        skip("b", 0);

        assertThat(tables.after(Position.START).status().toString()).contains("passed them (1)");
        assertThat(fold.after(Position.START).lostStreams())
                .map(Source.OneStream::stream)
                .containsExactly(accounts.stream("b"));
    }

    /// The row is that of a skip which a restore of the cluster has undone.
    @Test
    void anEventThatIsNoLongerSkippedIsApplied() throws SQLException {
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        model.close();
        accounts.deposit("a", 2);
        long ordinal =
                client.read(Source.stream(accounts.stream("a")))
                        .from(1)
                        .first()
                        .orElseThrow()
                        .ordinal();
        String schema =
                Accounts.valueOf(
                        pool,
                        "SELECT nspname FROM pg_namespace WHERE nspname LIKE '%"
                                + accounts.name
                                + "_v1'");
        Accounts.execute(
                pool,
                "INSERT INTO %s.ridgeline_gaps VALUES (%d, 0, '', 1, 'SKIPPED')"
                        .formatted(schema, ordinal));

        accounts.assertComplete(model.start());
    }

    private Fold<Balance> fold(int version, boolean allowsErased) {
        ProjectionBuilder builder = accounts.builder(Transactions.of(pool), version, true);
        return accounts.start(
                        (allowsErased ? builder.allowErased() : builder)
                                .fold(
                                        Accounts.Event.class,
                                        Balance.class,
                                        Balance.NONE,
                                        Balance::apply))
                .after(Position.START);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFoldEqualsARebuiltOneAfterASkipOfAStreamsLastEvent(boolean allowsErased) {
        accounts.deposit("a", 1, 2);
        Fold<Balance> live = fold(1, allowsErased);

        skip("a", 1);

        for (Fold<Balance> fold : List.of(fold(2, allowsErased), live)) {
            assertThat(fold.after(Position.START).get(accounts.stream("a")).orElse(null))
                    .isEqualTo(allowsErased ? new Balance(List.of(1)) : null);
            assertThat(fold.lostStreams()).hasSize(allowsErased ? 0 : 1);
            assertThat(fold.status().toString()).doesNotContain("rebuild");
        }
    }
}
