package io.ridgeline.it.compatibility.data;

import static io.ridgeline.it.compatibility.data.ApplicationWorkload.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.compatibility.data.ApplicationWorkload.Checkout;
import io.ridgeline.it.compatibility.data.ApplicationWorkload.History;
import io.ridgeline.it.compatibility.data.ApplicationWorkload.Paid;
import io.ridgeline.it.compatibility.data.ApplicationWorkload.Placed;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Starts [ApplicationWorkload] on the node and the tables that it has left with a release.
@Tag("ci")
class StoredApplicationsIT {
    static final String ARCHIVE = "applications.tar.gz";

    static List<Path> archives() throws IOException {
        return StoredCluster.archives(file -> file.endsWith(ARCHIVE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("archives")
    void processesAndProjectionsContinue(Path archive) throws IOException, SQLException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            String database = load(stored.folder().resolve("tables.sql"));
            stored.start();
            try (RidgelineClient client = stored.connect("no.token")) {
                assertThat(EventLines.of(client))
                        .containsExactlyElementsOf(stored.lines("events.txt"));
                try (ApplicationWorkload shop = new ApplicationWorkload(client, database)) {
                    append(client, "paid", new Paid(1));
                    PendingTimer due = timers(client).getLast();
                    assertThat(client.timers().fire(due)).isTrue();
                    shop.catchUp();

                    checkProcess(client, shop);
                    checkProjections(shop);
                }
            }
        }
    }

    /// {@return the URL of a new database with the tables of a dump}
    private static String load(Path dump) throws IOException, SQLException {
        TestDatabase server = TestDatabase.shared();
        String url =
                "jdbc:postgresql://%s/%s?user=postgres"
                        .formatted(server.address(), server.newDatabase("").get("schema"));
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(Files.readString(dump));
        }
        return url;
    }

    private static List<PendingTimer> timers(RidgelineClient client) {
        return client.timers().pending("checkout/events/unpaid");
    }

    private static void checkProcess(RidgelineClient client, ApplicationWorkload shop) {
        assertThat(shop.handled)
                .containsExactlyInAnyOrder(
                        "half Confirmed[]", "new Opened[total=40]", "unpaid Expired[]");
        assertThat(List.of("paid", "unpaid", "half", "new"))
                .map(shop.checkouts::load)
                .containsExactly(
                        new Checkout(0, true),
                        new Checkout(20, true),
                        new Checkout(0, true),
                        new Checkout(40, false));
        assertThat(client.timers().list().stream().map(PendingTimer::stream))
                .containsExactly("checkout/events/new");
    }

    /// A rebuild would give the same tables, but the handlers would get all events.
    private static void checkProjections(ApplicationWorkload shop) {
        assertThat(shop.projected)
                .containsExactly(
                        "order-half Paid[amount=15]",
                        "order-new Placed[total=40]",
                        "order-paid Paid[amount=1]");
        assertThat(
                        shop.journal.query(
                                "SELECT entry FROM journal ORDER BY line", row -> row.getString(1)))
                .containsExactly(
                        "order-paid Placed[total=10]",
                        "order-unpaid Placed[total=20]",
                        "order-half Placed[total=30]",
                        "order-paid Paid[amount=10]",
                        "order-half Paid[amount=15]",
                        "order-half Paid[amount=15]",
                        "order-new Placed[total=40]",
                        "order-paid Paid[amount=1]");
        assertThat(shop.folded).containsOnly(new Paid(15), new Placed(40), new Paid(1));
        assertThat(shop.histories.get("order-half"))
                .contains(
                        new History(
                                List.of("Placed[total=30]", "Paid[amount=15]", "Paid[amount=15]")));
        assertThat(shop.histories.get("order-unpaid"))
                .contains(new History(List.of("Placed[total=20]")));
    }
}
