package io.ridgeline.it.projections;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.projections.Accounts.Balance;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Continues the tables of an earlier release, whose events may have been trimmed long ago.
class StoredTablesIT {
    /// The stored states differ from the log, so a rebuild would show, as would a repeated event.
    @Test
    void aFoldContinuesAtItsStoredPositions() throws IOException, SQLException {
        TestDatabase server = TestDatabase.shared();
        String url =
                "jdbc:postgresql://%s/%s?user=postgres"
                        .formatted(server.address(), server.newDatabase("").get("schema"));
        try (Node node =
                        Node.on(TestEnvironment.folder(getClass(), "node").resolve("data"))
                                .start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
                HikariDataSource pool = Accounts.pool(url);
                Accounts accounts = new Accounts(client, "stored");
                InputStream script = getClass().getResourceAsStream("/projections/tables-1.sql")) {
            Position seen = accounts.deposit("passed", 1);
            accounts.deposit("ahead", 2);
            Accounts.execute(
                    pool,
                    new String(script.readAllBytes(), UTF_8)
                            .replace(":passed", firstOrdinal(accounts, "passed"))
                            .replace(":ahead", firstOrdinal(accounts, "ahead"))
                            .replace(":seen", seen.toString()));
            List.of("passed", "ahead", "lost").forEach(account -> accounts.deposit(account, 3));

            Fold<Balance> fold = accounts.startFold(pool, 1, true).after(Position.START);

            assertThat(fold.get("stored-passed")).contains(new Balance(List.of(100, 3)));
            assertThat(fold.get("stored-ahead")).contains(new Balance(List.of(200, 3)));
            assertThat(fold.get("stored-lost")).isEmpty();
            assertThat(fold.lostStreams())
                    .map(Source.OneStream::stream)
                    .containsExactly("stored-lost");
        }
    }

    private static String firstOrdinal(Accounts accounts, String account) {
        return Long.toString(
                accounts.client
                        .read(Source.stream(accounts.stream(account)))
                        .first()
                        .orElseThrow()
                        .ordinal());
    }
}
