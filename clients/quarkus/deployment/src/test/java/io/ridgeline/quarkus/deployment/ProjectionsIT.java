package io.ridgeline.quarkus.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusUnitTest;
import io.ridgeline.adapter.projection.On;
import io.ridgeline.adapter.projection.OnErased;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.adapter.projection.ReadModels;
import io.ridgeline.client.Erase;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.Transactions;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.transaction.Transactional;
import java.io.Flushable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Projections with Panache, on H2.
class ProjectionsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION =
            new QuarkusUnitTest()
                    .withApplicationRoot(jar ->
                            jar.addAsResource(
                                    new StringAsset(
                                            "CREATE TABLE book (id VARCHAR PRIMARY KEY, loans INT NOT NULL)"),
                                    "books.sql"))
                    .overrideConfigKey("quarkus.http.test-port", "0")
                    .overrideConfigKey("quarkus.datasource.db-kind", "h2")
                    .overrideConfigKey(
                            "quarkus.datasource.jdbc.url", "jdbc:h2:mem:books;DB_CLOSE_DELAY=-1")
                    .overrideConfigKey("quarkus.hibernate-orm.schema-management.strategy", "none")
                    .overrideConfigKey("quarkus.hibernate-orm.validate-in-dev-mode", "false");

    @Inject RidgelineClient client;
    @Inject ReadModels models;
    @Inject Transactions transactions;
    @Inject Fold<Loans> loans;
    @Inject SmallRyeHealthReporter health;

    sealed interface Event {}

    record Lent(String reader) implements Event {}

    record Loans(int count) {}

    @Entity
    @Table(name = "book")
    public static class Book extends PanacheEntityBase {
        @Id public String id = "";
        public int loans;

        static void add(String id, int loans) {
            Book book = Book.<Book>findByIdOptional(id).orElseGet(Book::new);
            book.id = id;
            book.loans += loans;
            book.persist();
        }

        static int loansOf(String id) {
            return Book.<Book>findById(id).loans;
        }
    }

    @Projection(
            name = "books",
            streamPrefixes = "book-",
            tables = "books.sql",
            ignoreErasures = true)
    static class Books {
        @On
        @Transactional
        void on(Lent event, RecordedEvent recorded) {
            Book.add(recorded.stream(), 1);
            if (event.reader().equals("nobody")) {
                Book.getEntityManager().flush();
                throw new IllegalStateException("no such reader");
            }
        }
    }

    @ApplicationScoped
    @Projection(
            name = "books",
            version = 2,
            streamPrefixes = "book-",
            tables = "books.sql",
            byStream = true)
    static class HeavyBooks {
        @On
        void on(Event event, RecordedEvent recorded) {
            Book.add(recorded.stream(), 10);
        }

        @OnErased
        void on(Erased notice) {
            Book.deleteById(notice.stream());
        }
    }

    static class Folds {
        @Produces
        @Singleton
        Fold<Loans> loans(ReadModels models) {
            return models.builder("loans", 1)
                    .streamPrefix("book-")
                    .fold(
                            Event.class,
                            Loans.class,
                            new Loans(0),
                            (loans, event) -> new Loans(loans.count() + 1));
        }
    }

    private Position lend(String reader) {
        return client.append("book-1")
                .event("Lent", "{\"reader\":\"" + reader + "\"}")
                .send()
                .position();
    }

    private int loansIn(Class<?> version, Position write) {
        return models.of(version).after(write, PATIENCE).read(sql -> Book.loansOf("book-1"));
    }

    @Test
    void eachVersionCommitsItsOwnEntitiesWithItsPosition() {
        lend("ann");
        Position second = lend("bob");

        assertThat(loansIn(Books.class, second)).isEqualTo(2);
        assertThat(loansIn(HeavyBooks.class, second)).isEqualTo(20);
        assertThat(QuarkusTransaction.requiringNew().call(() -> loansIn(Books.class, second)))
                .isEqualTo(2);
        assertThat(loans.after(second, PATIENCE).get("book-1")).contains(new Loans(2));
        assertThat(health.getReadiness().getPayload().toString())
                .contains("\"projection.books.v2\":\"running\"")
                .doesNotContain("DOWN");

        client.group("books.v1").attempts(2).create();
        Position failing = lend("nobody");

        assertThatThrownBy(() -> loansIn(Books.class, failing)).hasMessageContaining("has parked");
        assertThat(loansIn(Books.class, second)).isEqualTo(2);
        assertThat(health.getHealthGroup("ridgeline").getPayload().toString())
                .contains("stopped; 1 parked: book-1@2");

        client.erasures().erase(Erase.stream("book-1"));
        Projections.of(client).awaitErasures(PATIENCE);
        assertThat(models.of(HeavyBooks.class).<Long>read(sql -> Book.count())).isZero();
    }

    @Test
    void aNativeExecutableCanListTheRecordsOfEvents() {
        assertThat(
                        ProjectionsIT.class.getResourceAsStream(
                                "/META-INF/native-image/io.ridgeline/ridgeline-quarkus/reflect-config.json"))
                .asString(UTF_8)
                .contains(Event.class.getName() + "\",\"allPermittedSubclasses\":true");
    }

    /// MariaDB's limit for idle transactions is removed there, and must cover the commit.
    @Test
    void aTransactionCleansUpItsConnectionAfterTheCommit() throws Exception {
        assertThat(uncommittedAround(transactions)).containsExactly(true, false);
    }

    /// {@return the uncommitted changes of a connection to H2 before and after a commit}
    private static List<Boolean> uncommittedAround(Transactions transactions) throws Exception {
        List<Boolean> uncommitted = new ArrayList<>();
        transactions.run(
                new Transactions.Work<Boolean>() {
                    @Override
                    public Boolean run(Connection connection, Flushable pending)
                            throws SQLException {
                        try (Statement statement = connection.createStatement()) {
                            statement.execute("CREATE TABLE probe (id INT)");
                            statement.execute("INSERT INTO probe VALUES (1)");
                        }
                        cleanUp(connection);
                        return true;
                    }

                    @Override
                    public void cleanUp(Connection connection) {
                        try (Statement statement = connection.createStatement();
                                ResultSet row =
                                        statement.executeQuery(
                                                "SELECT TRANSACTION_ID() IS NOT NULL")) {
                            uncommitted.add(row.next() && row.getBoolean(1));
                        } catch (SQLException e) {
                            throw new IllegalStateException(e);
                        }
                    }
                });
        return uncommitted;
    }
}
