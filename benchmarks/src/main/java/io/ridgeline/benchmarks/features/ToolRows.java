package io.ridgeline.benchmarks.features;

import static io.ridgeline.benchmarks.features.EventTable.SELECT_JSON;

import com.sun.net.httpserver.HttpServer;
import io.ridgeline.benchmarks.features.Rows.Turn;
import io.ridgeline.benchmarks.features.Rows.Unit;
import io.ridgeline.benchmarks.features.Rows.Work;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/// The rows for the command line, beside `psql`. The times include the start of each program,
/// except that of `group forward`.
///
/// @param folder a directory for the files of the programs
record ToolRows(Rows rows, Stores stores, Path ridgeline, String servers, Path psql, Path folder) {
    private static final int IMPORTED_PER_STREAM = 10;
    private static final int FORWARDED_PER_STREAM = 20;

    void measure() throws Exception {
        stores.fill("dumped", "", stores.inputs().scaled(200), 500);
        Turn copy =
                Rows.counted(() -> psql("\\copy (" + SELECT_JSON + "order by position) to stdout"));
        String baseline = "`\\copy` as JSON";
        Turn read = Rows.counted(() -> run("read", "--all", "--json"));
        rows.job("`read --all --json`", baseline, Unit.EVENTS, read, copy);
        rows.job("`export`", baseline, Unit.EVENTS, Rows.counted(() -> run("export")), copy);
        imports();
        appends();
        forwarding();
        erasures();
    }

    private void imports() throws Exception {
        String file = folder.resolve("events").toString();
        String copy = "\\copy event(id, stream, version, type, customer, data) from " + file;
        rows.job(
                "`import`, 10 events a stream, interleaved",
                "`\\copy`",
                Unit.EVENTS,
                loading(
                        (stream, _) -> Shop.text(Shop.input(stream, stores.inputs().order())),
                        _ -> run("import", file)),
                loading(this::copyLine, _ -> psql(copy)));
    }

    private String copyLine(String stream, int version) {
        Shop.Ordered order = stores.inputs().order();
        // Once for the format of COPY, and once for that of bytea.
        String data = Shop.text(order).replace("\\", "\\\\\\\\");
        return "%s\t%s\t%d\t%s\t%s\t%s"
                .formatted(UUID.randomUUID(), stream, version, Shop.TYPE, order.customer(), data);
    }

    /// @param line takes a stream and a version
    private Turn loading(BiFunction<String, Integer, String> line, Work load) {
        int streams = stores.inputs().scaled(8_750);
        int events = streams * IMPORTED_PER_STREAM;
        return () -> {
            String prefix = Inputs.unique(stores.inputs().prefix("import"));
            try (PrintWriter file =
                    new PrintWriter(Files.newBufferedWriter(folder.resolve("events")))) {
                for (int i = 0; i < events; i++) {
                    file.println(line.apply(prefix + i % streams, i / streams));
                }
            }
            return Rows.once(events, load).rate();
        };
    }

    private void appends() throws Exception {
        String data = Shop.text(stores.inputs().order());
        Work append =
                _ -> run("append", Inputs.unique("cli-"), "--type", Shop.TYPE, "--data", data);
        Work insert =
                _ ->
                        psql(
                                "insert into event(id, stream, version, data) values (gen_random_uuid(), '%s', 0, convert_to('%s', 'UTF8'))"
                                        .formatted(Inputs.unique("cli-"), data));
        rows.cold(
                "`append`",
                "`psql` with INSERT",
                Unit.MILLISECONDS,
                Rows.once(1, append),
                Rows.once(1, insert));
    }

    private void forwarding() throws Exception {
        int streams = stores.inputs().scaled(175);
        stores.fill("hook", "", streams, FORWARDED_PER_STREAM);
        String prefix = stores.inputs().prefix("hook");
        String secret = "whsec_" + Base64.getEncoder().encodeToString(SecureRandom.getSeed(32));
        Path secretFile = Files.writeString(folder.resolve("secret"), secret);
        List<Long> arrivals = Collections.synchronizedList(new ArrayList<>());
        HttpServer receiver =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext(
                "/",
                call -> {
                    byte[] _ = call.getRequestBody().readAllBytes();
                    arrivals.add(System.nanoTime());
                    call.sendResponseHeaders(204, -1);
                    call.close();
                });
        receiver.start();
        int port = receiver.getAddress().getPort();
        Work forward =
                _ -> {
                    stores.client().group("hooks").streamPrefix(prefix).shared().create();
                    run(
                            "group",
                            "forward",
                            "hooks",
                            "--url=http://127.0.0.1:" + port,
                            "--secret-file=" + secretFile,
                            "--count=" + streams * FORWARDED_PER_STREAM);
                    stores.deleteGroups();
                };
        String select = SELECT_JSON + "where stream like '" + prefix + "%' order by position";
        Work post =
                _ -> stores.table().query(select, row -> HttpRows.post(port, "/", row.getBytes(1)));
        try {
            rows.job(
                    "`group forward`, from its first request",
                    "SELECT, and a POST for each row",
                    Unit.EVENTS,
                    arriving(arrivals, forward),
                    arriving(arrivals, post));
        } finally {
            receiver.stop(0);
        }
    }

    private static Turn arriving(List<Long> arrivals, Work sender) {
        return () -> {
            arrivals.clear();
            sender.run(0);
            return (arrivals.size() - 1) * 1e9 / (arrivals.getLast() - arrivals.getFirst());
        };
    }

    private void erasures() throws Exception {
        String prefix = stores.inputs().prefix("hook");
        AtomicInteger number = new AtomicInteger();
        rows.job(
                "`erase --wait` of a stream",
                "DELETE, VACUUM FULL",
                Unit.MILLISECONDS,
                Rows.once(
                        1,
                        _ ->
                                run(
                                        "erase",
                                        "--stream",
                                        prefix + number.incrementAndGet(),
                                        "--yes",
                                        "--wait")),
                Rows.once(
                        1,
                        _ ->
                                psql(
                                        "delete from event where stream = '"
                                                + prefix
                                                + number
                                                + "'",
                                        "vacuum full event")));
    }

    private int run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ridgeline.toString()));
        command.addAll(List.of(arguments));
        command.add("--server=" + servers);
        return countLines(command);
    }

    private int psql(String... statements) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(psql.toString(), "-X", "-vON_ERROR_STOP=1", stores.table().url()));
        for (String statement : statements) {
            command.add("--command=" + statement);
        }
        return countLines(command);
    }

    private int countLines(List<String> command) throws IOException, InterruptedException {
        Path errors = folder.resolve("errors");
        Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        int lines = HttpRows.countLines(process.getInputStream());
        if (process.waitFor() != 0) {
            throw new IOException(command + " has failed: " + Files.readString(errors));
        }
        return lines;
    }
}
