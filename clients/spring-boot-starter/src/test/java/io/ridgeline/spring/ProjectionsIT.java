package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.projection.On;
import io.ridgeline.adapter.projection.OnErased;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.adapter.projection.ReadModels;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.testkit.TestStore;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.io.Flushable;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/// Projections with JPA and `JdbcClient`, on H2.
class ProjectionsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final TestStore store = TestStore.start();

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final ApplicationContextRunner plain =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    RidgelineAutoConfiguration.class,
                                    RidgelineProjectionAutoConfiguration.class,
                                    RidgelineHealthAutoConfiguration.class,
                                    ApplicationAvailabilityAutoConfiguration.class))
                    .withPropertyValues("ridgeline.servers=" + store.servers());
    private final ApplicationContextRunner runner =
            plain.withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                    .withUserConfiguration(Jpa.class);

    sealed interface Event {}

    record Lent(String reader) implements Event {}

    record Loans(int count) {}

    @Entity
    @Table(name = "book")
    static class Book {
        @Id String id = "";
        int loans;
    }

    @Entity(name = "line")
    static class Line {
        @Id @GeneratedValue long id;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Jpa {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(
                DataSource source, Environment settings) {
            var factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            Optional.ofNullable(settings.getProperty("test.default-schema"))
                    .ifPresent(schema ->
                            factory.getJpaPropertyMap().put("hibernate.default_schema", schema));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(
                    PersistenceManagedTypes.of(Book.class.getName(), Line.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        JdbcClient jdbc(DataSource source) {
            return JdbcClient.create(source);
        }
    }

    @Projection(name = "books", streamPrefixes = "book-", tables = "books.sql")
    static class Books {
        private final EntityManager entities;
        private final JdbcClient jdbc;

        Books(EntityManagerFactory factory, JdbcClient jdbc) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
            this.jdbc = jdbc;
        }

        int weight() {
            return 1;
        }

        @On
        @Transactional
        void on(Lent event, RecordedEvent recorded) {
            Book book = entities.find(Book.class, recorded.stream());
            if (book == null) {
                book = new Book();
                book.id = recorded.stream();
                entities.persist(book);
            }
            book.loans += weight();
            jdbc.sql("INSERT INTO loan VALUES (?, ?)")
                    .params(recorded.stream(), event.reader())
                    .update();
            if (event.reader().equals("nobody")) {
                entities.flush();
                throw new IllegalStateException("no such reader");
            }
        }

        @OnErased
        void on(Erased notice, Tables sql) throws SQLException {
            sql.update("DELETE FROM loan WHERE book = ?", notice.stream());
        }

        int loansOf(String book) {
            return entities.find(Book.class, book).loans;
        }

        List<String> readers() {
            return jdbc.sql("SELECT reader FROM loan ORDER BY reader")
                    .query((row, number) -> row.getString(1))
                    .list();
        }
    }

    @Projection(name = "books", version = 2, streamPrefixes = "book-", tables = "books.sql")
    static class HeavyBooks extends Books {
        static final CompletableFuture<Integer> WEIGHT = new CompletableFuture<>();

        HeavyBooks(EntityManagerFactory factory, JdbcClient jdbc) {
            super(factory, jdbc);
        }

        @Override
        int weight() {
            return WEIGHT.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        }
    }

    @Projection(name = "detached", tables = "books.sql", ignoreErasures = true)
    static class Detached {
        @On
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void on(Lent event) {}
    }

    @Configuration(proxyBeanMethods = false)
    static class Folds {
        @Bean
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

    @AfterEach
    void reset() {
        store.reset();
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    private static Position lend(String reader) {
        return store.client()
                .append("book-1")
                .event("Lent", "{\"reader\":\"" + reader + "\"}")
                .send()
                .position();
    }

    private static int loansIn(
            ApplicationContext context, Class<? extends Books> version, Position write) {
        return context.getBean(ReadModels.class)
                .of(version)
                .after(write, PATIENCE)
                .read(sql -> context.getBean(version).loansOf("book-1"));
    }

    private static Health health(ApplicationContext context, String name) {
        return Objects.requireNonNull(
                context.getBean(name + "HealthIndicator", HealthIndicator.class).health());
    }

    private static ReadinessState readiness(ApplicationContext context) {
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
        return context.getBean(ApplicationAvailability.class).getReadinessState();
    }

    @Test
    void jpaAndJdbcClientCommitAndRollBackWithThePosition() {
        runner.withBean(Books.class)
                .run(context -> {
                    ReadModel model = context.getBean(ReadModels.class).of(Books.class);
                    store.client().group("books.v1").attempts(2).create();
                    assertThat(loansIn(context, Books.class, lend("ann"))).isOne();

                    Position failing = lend("nobody");

                    assertThatThrownBy(() -> model.after(failing, PATIENCE))
                            .hasMessageContaining("has parked");
                    assertThat(
                                    model.<Integer>read(
                                            sql -> context.getBean(Books.class).loansOf("book-1")))
                            .isOne();
                    assertThat(
                                    model.<List<String>>read(
                                            sql -> context.getBean(Books.class).readers()))
                            .containsExactly("ann");
                    await().atMost(PATIENCE)
                            .untilAsserted(() ->
                                    assertThat(health(context, "ridgelineGroups").getDetails())
                                            .containsEntry(
                                                    "group.books.v1",
                                                    "stopped; 1 parked: book-1@1"));
                    assertThat(health(context, "ridgeline").getStatus()).isEqualTo(Status.UP);
                });
    }

    private static ReadModel startLines(ApplicationContext context) {
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(
                        context.getBean(EntityManagerFactory.class));
        return context.getBean(ReadModels.class)
                .builder("lines", 1)
                .tablesSql(
                        "CREATE SEQUENCE line_seq INCREMENT BY 50; CREATE TABLE line (id BIGINT PRIMARY KEY)")
                .onEvent((event, sql) -> entities.persist(new Line()))
                .ignoreErasures()
                .build()
                .start();
    }

    /// Ids from a block of the old sequence would collide with those of the new one.
    @Test
    void aRebuildInPlaceTakesItsIdsFromTheNewSequence() {
        runner.run(context -> {
            try (ReadModel model = startLines(context)) {
                lend("ann");
                model.after(lend("bob"), PATIENCE);

                context.getBean(JdbcClient.class).sql("DROP SCHEMA lines_v1 CASCADE").update();

                assertThat(
                                model.after(lend("eve"), PATIENCE)
                                        .<Long>query(
                                                "SELECT id FROM line ORDER BY id",
                                                row -> row.getLong(1)))
                        .containsExactly(1L, 2L, 3L);
            }
        });
    }

    @Test
    void anEntityWithAnotherSchemaIsNotWritten() {
        runner.withPropertyValues("test.default-schema=public")
                .run(context -> {
                    context.getBean(JdbcClient.class)
                            .sql(
                                    "CREATE SEQUENCE line_seq INCREMENT BY 50; CREATE TABLE line (id BIGINT)")
                            .update();
                    try (ReadModel model = startLines(context)) {
                        store.client().group(model.group()).attempts(1).create();
                        model.awaitReady(PATIENCE);

                        assertThatThrownBy(() -> model.after(lend("ann"), PATIENCE))
                                .hasMessageContainingAll("public.line", "default_schema");
                    }
                });
    }

    @Test
    void aReadWithOpenInViewIsNotStale() {
        runner.withBean(Books.class)
                .run(context -> {
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    try (EntityManager ofRequest = factory.createEntityManager()) {
                        TransactionSynchronizationManager.bindResource(
                                factory, new EntityManagerHolder(ofRequest));
                        assertThat(loansIn(context, Books.class, lend("ann"))).isOne();
                        assertThat(loansIn(context, Books.class, lend("bob"))).isEqualTo(2);
                        TransactionTemplate outer =
                                new TransactionTemplate(
                                        context.getBean(JpaTransactionManager.class));
                        int loans = 2;
                        for (Propagation kind :
                                List.of(
                                        Propagation.SUPPORTS,
                                        Propagation.SUPPORTS,
                                        Propagation.REQUIRED)) {
                            outer.setPropagationBehavior(kind.value());
                            assertThat(
                                            outer.<Integer>execute(status ->
                                                    loansIn(context, Books.class, lend("eve"))))
                                    .isEqualTo(++loans);
                        }
                    } finally {
                        TransactionSynchronizationManager.unbindResource(factory);
                    }
                });
    }

    @Test
    void aNewReleaseHasItsOwnTablesAndRefusesTrafficUntilItHasCaughtUp() {
        runner.withBean(Books.class)
                .run(old -> {
                    lend("ann");
                    runner.withBean(HeavyBooks.class)
                            .run(next -> {
                                assertThat(loansIn(old, Books.class, lend("bob"))).isEqualTo(2);
                                assertThat(readiness(old))
                                        .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
                                assertThat(readiness(next))
                                        .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                                assertThat(health(next, "ridgeline").getDetails())
                                        .containsEntry("projection.books.v2", "catching up");
                                assertThat(health(next, "ridgeline").getStatus())
                                        .isEqualTo(Status.DOWN);

                                HeavyBooks.WEIGHT.complete(10);

                                assertThat(loansIn(next, HeavyBooks.class, Position.START))
                                        .isEqualTo(20);
                                assertThat(readiness(next))
                                        .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
                                assertThat(loansIn(old, Books.class, Position.START)).isEqualTo(2);
                            });
                });
    }

    @Test
    void healthShowsAnOutageOfTheDatabase() {
        runner.withBean(Books.class)
                .run(context -> {
                    loansIn(context, Books.class, lend("ann"));
                    DriverManagerDataSource source = context.getBean(DriverManagerDataSource.class);

                    try (ServerSocket closing =
                            new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                        source.setUrl(
                                "jdbc:h2:tcp://127.0.0.1:" + closing.getLocalPort() + "/mem:gone");
                    }

                    await().atMost(PATIENCE)
                            .untilAsserted(() -> {
                                assertThat(health(context, "ridgeline").getStatus())
                                        .isEqualTo(Status.DOWN);
                                assertThat(
                                                health(context, "ridgelineGroups")
                                                        .getDetails()
                                                        .get("projection.books.v1"))
                                        .asString()
                                        .startsWith("waiting for database");
                            });
                    source.setUrl(url);
                    assertThat(loansIn(context, Books.class, lend("bob"))).isEqualTo(2);
                });
    }

    @Test
    void theTestKitAwaitsAndEmptiesAFoldThatIsABean() {
        runner.withUserConfiguration(Folds.class)
                .run(context -> {
                    Fold<?> fold = context.getBean(Fold.class);
                    store.attach(context.getBean(RidgelineClient.class));
                    for (int test = 0; test < 2; test++) {
                        lend("ann");
                        store.awaitIdle();
                        assertThat(fold.get("book-1")).isEqualTo(Optional.of(new Loans(1)));
                        store.reset();
                    }
                    context.stop();
                    context.start();
                    assertThat(fold.after(lend("bob"), PATIENCE).get("book-1")).isPresent();
                });
    }

    @Test
    void theTestKitNamesAProjectionThatHasStopped() {
        lend("ann");
        store.client().trim("book-1").keepLast(0).send();
        runner.withBean(Books.class)
                .run(context -> {
                    store.attach(context.getBean(RidgelineClient.class));

                    assertThatThrownBy(store::awaitIdle)
                            .hasMessageContainingAll(
                                    "version 1 of projection books has stopped", "is trimmed");
                });
    }

    @Test
    void mistakesFailTheStart() {
        plain.withUserConfiguration(Folds.class)
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .rootCause()
                                .hasMessageContaining("projections need one DataSource"));
        runner.withBean(Detached.class)
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .rootCause()
                                .hasMessageContaining(
                                        "Detached.on must run in the transaction of its position"));
    }

    /// MariaDB's limit for idle transactions is removed there, and must cover the commit.
    @Test
    void aTransactionCleansUpItsConnectionAfterTheCommit() {
        runner.run(context ->
                assertThat(uncommittedAround(SpringTransactions.of(context)))
                        .containsExactly(true, false));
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
