package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.benchmarks.process.Processes;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// PostgreSQL with a minimal table for events: unique ids, and unique versions in each stream. With
/// a standby, a commit waits until the standby has it on disk, too.
public final class PostgreSql implements AutoCloseable {
    private static final Pattern LATENCY = Pattern.compile("(?m)^latency average = ([0-9.]+) ms");
    private static final int LOADERS = 2;
    private static final int ROWS_PER_LOADER = 200_000;
    private static final int ROWS_PER_TRANSACTION = 1_000;
    private static final String DATA = "ab".repeat(256);

    private static final String TABLE =
            """
            create table events (sequence bigserial primary key, id uuid not null unique,
                stream text not null, version bigint not null, type text not null,
                data bytea not null, unique (stream, version))
            """;

    private final Path folder;
    private final Path binaries;
    private final int port = Processes.freePort();
    private final List<Path> servers = new ArrayList<>();

    /// @param folder a directory that the user `postgres` can access
    public PostgreSql(Path folder, boolean hasStandby) throws IOException {
        this.folder = folder;
        this.binaries = binaries();
        Path primary = ownFolder("primary");
        asPostgres(
                "initdb",
                "-D",
                primary.toString(),
                "-A",
                "trust",
                "-U",
                "postgres",
                "-E",
                "UTF8",
                "--locale",
                "C",
                "--no-sync");
        startServer(primary, port);
        sql(TABLE);
        if (hasStandby) {
            Path standby = ownFolder("standby");
            asPostgres(
                    "pg_basebackup",
                    "-R",
                    "--no-sync",
                    "--checkpoint=fast",
                    "-D",
                    standby.toString(),
                    "-h",
                    "127.0.0.1",
                    "-p",
                    Integer.toString(port));
            startServer(standby, Processes.freePort());
            sql("alter system set synchronous_standby_names = '*'");
            sql("select pg_reload_conf()");
        }
    }

    private static Path binaries() throws IOException {
        String given = System.getenv("PG_BIN");
        if (given != null) {
            return Path.of(given);
        }
        Path installed = Path.of("/usr/lib/postgresql");
        if (Files.isDirectory(installed)) {
            try (Stream<Path> versions = Files.list(installed)) {
                Path newest = versions.max(PostgreSql::compareVersions).orElse(installed);
                return newest.resolve("bin");
            }
        }
        throw new IOException("PostgreSQL is not installed below /usr/lib/postgresql; set PG_BIN");
    }

    private static int compareVersions(Path a, Path b) {
        return Integer.compare(
                Integer.parseInt(a.getFileName().toString()),
                Integer.parseInt(b.getFileName().toString()));
    }

    private Path ownFolder(String name) throws IOException {
        Path own = Files.createDirectory(folder.resolve(name));
        if (isRoot()) {
            Files.setOwner(
                    own,
                    own.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("postgres"));
        }
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwx------"));
        return own;
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /// PostgreSQL refuses to run as root.
    private String asPostgres(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("runuser", "-u", "postgres", "--"));
        }
        command.add(binaries.resolve(program).toString());
        command.addAll(List.of(arguments));
        return Processes.run(command);
    }

    private void startServer(Path data, int serverPort) throws IOException {
        String options =
                "-p %d -k %s -c max_connections=300 -c shared_buffers=256MB -c max_wal_size=4GB"
                        .formatted(serverPort, data);
        String log = data.resolve("log").toString();
        // Otherwise the server would keep the output pipe open.
        asPostgres("pg_ctl", "-D", data.toString(), "-w", "-s", "-l", log, "-o", options, "start");
        servers.add(data);
    }

    /// {@return the program `psql`}
    public Path psql() {
        return binaries.resolve("psql");
    }

    private List<String> psqlCommand(String... arguments) {
        List<String> command = new ArrayList<>(List.of(psql().toString(), "-q"));
        command.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres"));
        command.addAll(List.of("-v", "ON_ERROR_STOP=1"));
        command.addAll(List.of(arguments));
        return command;
    }

    String sql(String statement) throws IOException {
        return Processes.run(psqlCommand("-At", "-c", statement)).strip();
    }

    /// {@return the options of a node that stores its events in a schema of this server}
    public List<String> nodeOptions(String schema) {
        return List.of(
                "-Dridgeline.storage.type=postgres",
                "-Dridgeline.storage.postgres.url=" + jdbcUrl(),
                "-Dridgeline.storage.postgres.username=postgres",
                "-Dridgeline.storage.postgres.schema=" + schema);
    }

    /// {@return the size of a schema's tables and indexes, without the space that later rows would
    /// reuse}
    long compactedBytes(String schema) throws IOException {
        String tables =
                "from pg_class where relkind = 'r' and relnamespace = '"
                        + schema
                        + "'::regnamespace";
        sql("vacuum full " + sql("select string_agg(oid::regclass::text, ',') " + tables));
        return Long.parseLong(sql("select sum(pg_total_relation_size(oid)) " + tables));
    }

    /// Fills the table so that the events of a stream lie far apart.
    ///
    /// @return its size with indexes
    long fillAged(int streams, int events, String data) throws IOException {
        sql(
                "insert into events (id, stream, version, type, data) select gen_random_uuid(), 'order-' || s, v, 'ItemAdded', convert_to('%s', 'UTF8') from generate_series(0, %d) v, generate_series(0, %d) s order by v, s"
                        .formatted(data, events - 1, streams - 1));
        sql("vacuum analyze events");
        // Otherwise the server would go on writing during the next measurement.
        sql("checkpoint");
        return Long.parseLong(sql("select pg_total_relation_size('events')"));
    }

    /// Fills the table with the events of a store. Their data is text, since a dump would write
    /// bytes as twice as many digits. The indexes are built last, which makes them smaller.
    void fillWith(AgedStore store) throws IOException {
        sql(
                "alter table events alter data type text, drop constraint events_id_key, drop constraint events_stream_version_key");
        List<String> command =
                psqlCommand("-c", "copy events (id, stream, version, type, data) from stdin");
        Process copy = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        try (PrintWriter rows = new PrintWriter(copy.outputWriter(StandardCharsets.UTF_8))) {
            AgedStore.forEachEvent(
                    0,
                    store.streams(),
                    event ->
                            rows.println(
                                    String.join(
                                            "\t",
                                            event.id().toString(),
                                            AgedStore.stream(event.stream()),
                                            Integer.toString(event.version()),
                                            event.type(),
                                            event.json())));
        }
        Processes.awaitOutput(copy, command);
        sql("alter table events add unique (id), add unique (stream, version)");
        sql("vacuum analyze events");
        sql("checkpoint");
    }

    /// {@return the seconds that `pg_dump` takes}
    double dump() throws IOException {
        return secondsOf(
                "pg_dump", "-Fc", "-f", ownFolder("dump").resolve("all").toString(), "postgres");
    }

    /// {@return the seconds that `pg_restore` takes for the result of [#dump], with two jobs}
    double restore() throws IOException {
        sql("create database restored");
        sql("alter database restored set maintenance_work_mem = '1GB'");
        double seconds =
                secondsOf(
                        "pg_restore",
                        "-j",
                        "2",
                        "-d",
                        "restored",
                        folder.resolve("dump/all").toString());
        sql("drop database restored");
        sql("checkpoint");
        return seconds;
    }

    /// {@return the seconds that `pg_basebackup` takes to copy the server}
    double copyFiles() throws IOException {
        PageCache.load(servers.getFirst());
        return secondsOf("pg_basebackup", "--checkpoint=fast", "-D", ownFolder("copy").toString());
    }

    private double secondsOf(String program, String... arguments) throws IOException {
        List<String> all =
                new ArrayList<>(
                        List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres"));
        all.addAll(List.of(arguments));
        long began = System.nanoTime();
        asPostgres(program, all.toArray(String[]::new));
        return (System.nanoTime() - began) / 1e9;
    }

    /// Restarts the server without anything in its caches.
    void restartCold() throws IOException {
        Path data = servers.removeFirst();
        asPostgres("pg_ctl", "-D", data.toString(), "-w", "-s", "-m", "fast", "stop");
        PageCache.drop(data);
        startServer(data, port);
    }

    /// Loads random streams of [#fillAged].
    StreamLoadCost load(int streams, int loads) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("load.sql"),
                        "\\set s random(0, %d)%nselect id, version, type, data from events where stream = 'order-' || :s order by version;%n"
                                .formatted(streams - 1));
        long bytes = PageCache.bytesRead();
        String output = pgbench(script, "-t", Integer.toString(loads));
        return new StreamLoadCost(
                (double) (PageCache.bytesRead() - bytes) / loads, 1_000 * number(LATENCY, output));
    }

    private String pgbench(Path script, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(binaries.resolve("pgbench").toString()));
        command.addAll(List.of("-n", "-M", "prepared", "-h", "127.0.0.1", "-U", "postgres"));
        command.addAll(List.of("-p", Integer.toString(port), "-f", script.toString()));
        command.addAll(List.of(options));
        command.add("postgres");
        return Processes.run(command);
    }

    /// {@return the URL of the primary}
    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(port);
    }

    /// {@return new connections to the primary, which end with the server}
    List<Connection> connect(int count) throws IOException {
        List<Connection> connections = new ArrayList<>();
        try {
            while (connections.size() < count) {
                connections.add(DriverManager.getConnection(jdbcUrl()));
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        return connections;
    }

    /// {@return the processes that the primary and the standby have now}
    Map<String, List<ProcessHandle>> processes() throws IOException {
        Map<String, List<ProcessHandle>> all = new LinkedHashMap<>();
        for (Path data : servers) {
            long pid =
                    Long.parseLong(Files.readAllLines(data.resolve("postmaster.pid")).getFirst());
            ProcessHandle main = ProcessHandle.of(pid).orElseThrow();
            all.put(
                    String.valueOf(data.getFileName()),
                    Stream.concat(Stream.of(main), main.descendants()).toList());
        }
        return all;
    }

    private static double number(Pattern pattern, String output) throws IOException {
        Matcher matcher = pattern.matcher(output);
        if (!matcher.find()) {
            throw new IOException("pgbench printed no " + pattern + ": " + output);
        }
        return Double.parseDouble(matcher.group(1));
    }

    /// Measures the fastest way to load many events.
    Measurement load(int round) throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (int loader = 1; loader <= LOADERS; loader++) {
            scripts.add(writeRows(round * 10 + loader));
        }
        long began = System.nanoTime();
        scripts.parallelStream()
                .forEach(script -> {
                    try {
                        Processes.run(psqlCommand("-f", script.toString()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        return rate((double) LOADERS * ROWS_PER_LOADER, began);
    }

    /// Writes a script of `COPY` commands, each of them a transaction with a thousand rows.
    private Path writeRows(int loader) throws IOException {
        Path script = folder.resolve("copy-%d.sql".formatted(loader));
        try (BufferedWriter out = Files.newBufferedWriter(script)) {
            for (int row = 0; row < ROWS_PER_LOADER; row++) {
                if (row % ROWS_PER_TRANSACTION == 0) {
                    out.write(row == 0 ? "" : "\\.\n");
                    out.write("copy events (id, stream, version, type, data) from stdin;\n");
                }
                out.write(
                        "%08x-0000-4000-8000-%012x\tbulk-%d-%d\t%d\tMeasured\t\\\\x%s%n"
                                .formatted(
                                        row,
                                        loader,
                                        loader,
                                        row / ROWS_PER_TRANSACTION,
                                        row % ROWS_PER_TRANSACTION,
                                        DATA));
            }
            out.write("\\.\n");
        }
        return script;
    }

    /// Measures reading all events that were written so far.
    Measurement replay() throws IOException {
        double rows = Double.parseDouble(sql("select count(*) from events"));
        long began = System.nanoTime();
        Processes.run(
                psqlCommand(
                        "-o",
                        "/dev/null",
                        "-c",
                        "copy (select * from events order by sequence) to stdout (format binary)"));
        return rate(rows, began);
    }

    private static Measurement rate(double events, long beganNanos) {
        return new Measurement(events / ((System.nanoTime() - beganNanos) / 1e9), 0);
    }

    @Override
    public void close() {
        for (Path server : servers.reversed()) {
            try {
                asPostgres("pg_ctl", "-D", server.toString(), "-m", "immediate", "stop");
            } catch (IOException e) {
                System.err.println(
                        "PostgreSQL in " + server + " was not stopped: " + e.getMessage());
            }
        }
    }
}
