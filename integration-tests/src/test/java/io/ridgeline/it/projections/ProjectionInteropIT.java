package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ProjectionVersion;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Projections together with access rights, exports and purges. The node has logins, and stores its
/// events in PostgreSQL, which purges trimmed ones at once.
class ProjectionInteropIT {
    private static final Path FOLDER = TestEnvironment.folder(ProjectionInteropIT.class, "node");
    private static final Path USERS = FOLDER.resolve("users.properties");
    private static final String ADMIN = Cli.addUser(FOLDER, USERS, "root", "--role", "admin");
    private static final Node node = startNode();
    private static final RidgelineClient admin = connect(ADMIN);
    private static final HikariDataSource pool =
            Accounts.pool(Accounts.urlOf(TestDatabase.shared().newSettings()));

    private static Node startNode() {
        Node.Launcher launcher =
                Node.on(FOLDER.resolve("data"))
                        .with("ridgeline.partitions", "1")
                        .with("ridgeline.auth.users", USERS.toString())
                        .with("ridgeline.storage.type", "postgres");
        TestDatabase.shared()
                .newSettings()
                .forEach((key, value) -> launcher.with("ridgeline.storage.postgres." + key, value));
        return launcher.start();
    }

    private static RidgelineClient connect(String token) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .token(token)
                .timeout(PATIENCE)
                .build();
    }

    /// {@return a client that may only read the streams of some accounts}
    private static RidgelineClient readerOf(Accounts accounts) {
        String token = Users.newToken();
        Admin.of(admin)
                .users()
                .add(
                        UserInfo.newBuilder()
                                .setName(accounts.name)
                                .addRoles("reader")
                                .addStreams(accounts.stream(""))
                                .build(),
                        token);
        return connect(token);
    }

    @AfterAll
    static void stop() {
        pool.close();
        admin.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderOfSomeStreamsRunsTheirProjectionsAndAnOperatorRetiresThem(boolean byStream) {
        try (Accounts accounts = new Accounts(admin);
                Accounts others = new Accounts(admin);
                RidgelineClient reader = readerOf(accounts)) {
            others.start(pool, 1, byStream).after(others.deposit("a", 9));
            Accounts limited = new Accounts(reader, accounts.name);
            accounts.deposit("erased", 1);
            ReadModel old = limited.start(pool, 1, byStream).after(accounts.deposit("a", 2));
            Fold<Accounts.Balance> fold = limited.startFold(pool, 2, byStream);
            fold.awaitReady(PATIENCE);
            old.close();
            // The second start checks the events that the tables have seen.
            old.start().awaitReady(PATIENCE);

            admin.erasures().erase(Erase.stream(accounts.stream("erased")));

            Projections own = Projections.of(reader);
            assertThat(own.awaitErasures(PATIENCE))
                    .map(ProjectionVersion::name)
                    .containsExactly(accounts.name, accounts.name);
            assertThat(limited.rows(old)).isEqualTo(Map.of("a", "2,"));
            assertThat(fold.get(accounts.stream("erased"))).isEmpty();
            old.close();
            until(() -> assertThat(own.get(accounts.name, 1).isRunning()).isFalse());
            assertThatThrownBy(() -> own.retire(accounts.name, 1, PATIENCE))
                    .isInstanceOf(AccessDeniedException.class);
            Projections.of(admin).retire(accounts.name, 1, PATIENCE);
            assertThat(own.list()).map(ProjectionVersion::version).containsExactly(2);
            fold.close();
        }
    }

    @Test
    void aProjectionOfForeignStreamsDoesNotStart() {
        try (Accounts accounts = new Accounts(admin);
                RidgelineClient reader = readerOf(accounts);
                Accounts foreign = new Accounts(reader)) {
            assertFails(
                    ErrorCode.PERMISSION_DENIED,
                    "cannot start",
                    () -> foreign.start(pool, 1, false));
        }
    }

    /// A purged event has lost its content and its metadata.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuildThatWouldLackAPurgedEventIsRefused(boolean byStream) {
        try (Accounts accounts = new Accounts(admin)) {
            long sequence =
                    admin.append(accounts.stream("a"))
                            .event("Deposited", "{\"amount\":1" + " ".repeat(300) + "}")
                            .send()
                            .lastSequence();
            accounts.deposit("a", 2);
            admin.trim(accounts.stream("a")).keepLast(1).send();
            until(() -> assertThat(isPurged(sequence)).isTrue());

            ReadModel refused =
                    accounts.start(
                            accounts.withTables(Transactions.of(pool), 1, byStream)
                                    .type("Deposited")
                                    .build());
            ReadModel allowed =
                    accounts.start(
                            accounts.withTables(Transactions.of(pool), 2, byStream)
                                    .allowTrimmed()
                                    .build());

            assertFails(
                    ErrorCode.COMMAND_REFUSED,
                    "version 0 of stream " + accounts.stream("a"),
                    () -> refused.awaitReady(PATIENCE));
            assertThat(accounts.rows(allowed)).isEqualTo(Map.of("a", "2,"));
        }
    }

    private static boolean isPurged(long sequence) {
        var stored =
                Admin.of(admin)
                        .backups()
                        .read(Admin.of(admin).backups().point(0), sequence, sequence)
                        .getFirst();
        return Transaction.parse(stored.getPayload().asReadOnlyByteBuffer())
                .firstEvent()
                .isPurged();
    }

    @Test
    @Tag("ci")
    void aSkipLooksForNoticesInPartitionsThatItsNodeLacks() {
        try (LocalCluster four =
                        LocalCluster.of(
                                        TestEnvironment.folder(getClass(), "spread"),
                                        4,
                                        each -> each.with("ridgeline.partitions", "8"))
                                .start();
                RidgelineClient client = RidgelineClient.connect(four.addresses());
                Accounts accounts = new Accounts(client)) {
            ReadModel model = accounts.start(pool, 1, true);
            accounts.retryBriefly(model);
            accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
            IntStream.range(0, 40).forEach(account -> accounts.deposit("a" + account, 99, 1));
            until(() ->
                    assertThat(client.groups().status(model.group()).parkedStreams())
                            .isEqualTo(40));
            assertThat(four.partitionsOf(1)).hasSizeLessThan(8);

            assertThat(client.groups().skip(model.group(), ParkedSelection.ALL, false)).hasSize(40);

            assertThat(accounts.rows(model.after(Position.START)).values())
                    .hasSize(40)
                    .containsOnly("1,");
        }
    }

    /// An import gives the events other ordinals, so the old positions would repeat or skip some.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAnImportIntoAnotherClusterOnlyANewVersionRuns(boolean byStream) throws IOException {
        Path folder = TestEnvironment.folder(getClass(), "import-" + byStream);
        try (Node first = Node.on(folder.resolve("first")).start();
                Node second = Node.on(folder.resolve("second")).start();
                RidgelineClient before = RidgelineClient.connect("127.0.0.1:" + first.port());
                RidgelineClient after = RidgelineClient.connect("127.0.0.1:" + second.port());
                Accounts accounts = new Accounts(before);
                Accounts imported = new Accounts(after, accounts.name)) {
            accounts.start(pool, 1, byStream).after(accounts.deposit("a", 1, 2)).close();
            before.trim(accounts.stream("a")).keepLast(1).send();
            Path export = folder.resolve("export.jsonl");
            Files.writeString(export, Cli.inThisJvm(folder, first.port()).run("export").out());

            Cli.inThisJvm(folder, second.port()).lines("import", export.toString());

            assertFails(
                    ErrorCode.HISTORY_MISMATCH,
                    "raise its version",
                    () -> imported.rows(imported.start(pool, 1, byStream)));
            ProjectionBuilder next =
                    imported.withTables(Transactions.of(pool), 2, byStream).type("Deposited");
            ReadModel refused = imported.start(next.build());
            // The export does not have the type of the trimmed event.
            assertFails(
                    ErrorCode.COMMAND_REFUSED,
                    "set allowTrimmed",
                    () -> refused.awaitReady(PATIENCE));
            refused.close();
            assertThat(imported.rows(imported.start(next.allowTrimmed().build())))
                    .isEqualTo(Map.of("a", "2,"));
        }
    }
}
