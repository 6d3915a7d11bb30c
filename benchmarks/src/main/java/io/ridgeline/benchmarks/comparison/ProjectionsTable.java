package io.ridgeline.benchmarks.comparison;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Append;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/// Compares the rebuild of a million events by the library with that by [HandWrittenTotals]. Both
/// sides use the same pool, and take turns.
final class ProjectionsTable {
    private static final int EVENTS = 1_000_000;
    private static final int ACCOUNTS = 10_000;
    private static final int EVENTS_PER_APPEND = 500;
    private static final int TYPES = 20;
    private static final int TURNS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final RidgelineClient client;
    private final DataSource pool;

    private ProjectionsTable(RidgelineClient client, DataSource pool) {
        this.client = client;
        this.pool = pool;
    }

    /// {@return the table in Markdown}
    static String measure(Path root, Path folder) throws IOException {
        try (PostgreSql database = new PostgreSql(folder, false);
                RidgelineCluster cluster =
                        RidgelineCluster.trained(
                                root, Files.createDirectory(folder.resolve("node")), 1, 1);
                RidgelineClient client = cluster.connect();
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.jdbcUrl());
            pool.setUsername("postgres");
            ProjectionsTable table = new ProjectionsTable(client, pool);
            table.fill();
            return "| | measured | compared with | result | target |\n| --- | --- | --- | --- | --- |\n"
                    + table.compare("in the cluster order, compared with hand-written code", false)
                    + table.compare("by stream, compared with hand-written code", true)
                    + table.measureHeap();
        }
    }

    /// Consecutive events belong to different accounts.
    private void fill() {
        for (int first = 0; first < EVENTS; first += EVENTS_PER_APPEND) {
            Append append = client.append("account-").partitionKey("branch-" + first % ACCOUNTS);
            for (int event = first; event < first + EVENTS_PER_APPEND; event++) {
                append.stream("account-" + event % ACCOUNTS).event("Booked" + event % TYPES, "1");
            }
            append.send();
        }
    }

    private String compare(String title, boolean byStream) throws IOException {
        String name = byStream ? "accounts" : "types";
        List<Measurement> medians =
                Turns.take(
                        title,
                        TURNS,
                        round -> withLibrary(name, round, byStream, () -> {}),
                        round -> byHand(name + round, byStream));
        double library = medians.getFirst().perSecond();
        double byHand = medians.getLast().perSecond();
        return "| %s | %,.0f/s | %,.0f/s | %.2f | at least 1 |\n"
                .formatted(title, library, byHand, library / byHand);
    }

    private Measurement withLibrary(String name, int version, boolean byStream, Runnable onEvent)
            throws IOException {
        ProjectionBuilder builder =
                ReadModel.builder(client, pool, name, version)
                        .streamPrefix("account-")
                        .tablesSql(
                                "CREATE TABLE total (name text PRIMARY KEY, amount bigint NOT NULL)")
                        .onEvent((event, sql) -> {
                            onEvent.run();
                            sql.batch(
                                    "INSERT INTO total VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET amount = total.amount + excluded.amount",
                                    byStream ? event.stream() : event.type(),
                                    Long.parseLong(event.dataText()));
                        })
                        .ignoreErasures();
        long began = System.nanoTime();
        try (ReadModel model = (byStream ? builder.byStream() : builder).build().start()) {
            model.awaitReady(PATIENCE);
            return finish(began, model.group(), name + "_v" + version + ".total");
        }
    }

    private Measurement byHand(String name, boolean byStream) throws IOException {
        HandWrittenTotals totals = new HandWrittenTotals(pool, name);
        long began = System.nanoTime();
        try (GroupMember member =
                byStream ? totals.startByStream(client) : totals.startOrdered(client)) {
            client.group(name).await(Position.START, PATIENCE);
            return finish(began, member.group(), name);
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    /// Checks the result, and drops the table, so that no vacuum runs during the next turn.
    private Measurement finish(long beganNanos, String group, String table) throws IOException {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            try (ResultSet sum = statement.executeQuery("SELECT sum(amount) FROM " + table)) {
                if (!sum.next() || sum.getLong(1) != EVENTS) {
                    throw new IOException("group " + group + " has not counted each event once");
                }
            }
            statement.execute("DROP TABLE " + table);
        } catch (SQLException e) {
            throw new IOException(e);
        }
        return new Measurement(EVENTS / seconds, 0);
    }

    private String measureHeap() throws IOException {
        List<Double> mebibytes = new ArrayList<>();
        AtomicInteger handled = new AtomicInteger();
        withLibrary(
                "heap",
                1,
                true,
                () -> {
                    if (handled.incrementAndGet() % (EVENTS / 10) == 0) {
                        mebibytes.add(liveMebibytes());
                    }
                });
        return "| live heap of the application at the last event, compared with that after a tenth | %.1f MiB | %.1f MiB | %.2f | constant |\n"
                .formatted(
                        mebibytes.getLast(),
                        mebibytes.getFirst(),
                        mebibytes.getLast() / mebibytes.getFirst());
    }

    /// The serial collector leaves some garbage in place, except in every fourth full collection.
    private static double liveMebibytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long least = Long.MAX_VALUE;
        for (int collection = 0; collection < 4; collection++) {
            memory.gc();
            least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
        }
        return least / (double) (1 << 20);
    }
}
