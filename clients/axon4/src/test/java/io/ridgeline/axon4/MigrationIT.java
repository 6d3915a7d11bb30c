package io.ridgeline.axon4;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.spring.RidgelineAutoConfiguration;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/// The example moves from Axon's JPA storage in PostgreSQL to Ridgeline: one dependency, one
/// address, and an import.
@Tag("ci")
@Tag("slow")
class MigrationIT {
    private static final long EVENTS_PER_RUN = 12;

    private final TestCluster cluster = TestCluster.ofSize(1);

    @Test
    void theTestsOfTheExamplePassBeforeAndAfter() throws Exception {
        List<String> withAdapter =
                List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
        List<String> withoutAdapter = new ArrayList<>(withAdapter);
        for (Class<?> type :
                List.of(
                        RidgelineEventStore.class,
                        RidgelineAutoConfiguration.class,
                        RidgelineClient.class)) {
            assertThat(
                            withoutAdapter.remove(
                                    Path.of(
                                                    type.getProtectionDomain()
                                                            .getCodeSource()
                                                            .getLocation()
                                                            .toURI())
                                            .toString()))
                    .isTrue();
        }

        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            String url = postgres.getJdbcUrl("postgres", "postgres");
            JdbcTemplate database = new JdbcTemplate(postgres.getPostgresDatabase());

            runTests(withoutAdapter, "-Dspring.datasource.url=" + url);
            assertThat(rows(database, "domain_event_entry")).isEqualTo(EVENTS_PER_RUN);

            for (int run = 0; run < 2; run++) {
                TestCluster.ridgeline(
                        "import", "--from", "axon-jdbc", url, "--server", cluster.servers());
                assertThat(eventsInRidgeline()).isEqualTo(EVENTS_PER_RUN);
            }

            runTests(
                    withAdapter,
                    "-Dspring.datasource.url=" + url,
                    "-Dridgeline.servers=" + cluster.servers());
            assertThat(eventsInRidgeline()).isEqualTo(2 * EVENTS_PER_RUN);
            assertThat(rows(database, "domain_event_entry")).isEqualTo(EVENTS_PER_RUN);
            assertThat(rows(database, "booking"))
                    .as("the projection has continued from its old token")
                    .isEqualTo(2 * EVENTS_PER_RUN);
        }
    }

    private static void runTests(List<String> classPath, String... properties) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of(properties));
        command.addAll(
                List.of(
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        BankTestRunner.class.getName()));
        TestCluster.run(command);
    }

    private static long rows(JdbcTemplate database, String table) {
        return requireNonNull(database.queryForObject("SELECT count(*) FROM " + table, Long.class));
    }

    private long eventsInRidgeline() {
        return cluster
                .client()
                .read(Source.key(RidgelineEventStorageEngine.DEFAULT_CONTEXT))
                .linearizable()
                .stream()
                .count();
    }
}
