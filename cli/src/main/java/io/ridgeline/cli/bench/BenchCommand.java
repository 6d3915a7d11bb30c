package io.ridgeline.cli.bench;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.PostgresUrl;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "bench",
        description = "Measure the throughput and latency of a cluster.",
        footer = {
            "",
            "commands: each caller loads a stream, and appends one event at the version that",
            "         it has read; then the same with the client's cache of states. Unless",
            "         given, there are 1, 16 and 64 callers, and 25,600 streams of 20 events",
            "         after a warm-up of 60 s, which has half as many streams of its own.",
            "append:  each caller appends one event at a time, without a thread of its own",
            "         unless --blocking is given.",
            "bulk:    transactions of --batch events, with very many in flight.",
            "read:    each caller reads all events repeatedly; the latency is per 1,000.",
            "streams: each caller reads whole streams of --events events. Every stream is",
            "         read once and then repeatedly. The first run writes the streams. To",
            "         measure cold reads, restart the nodes and run the same command again.",
            "mixed:   --rate appends and --reads reads of a stream's last 10 events per",
            "         second, while --subscribers receive all new events.",
            "",
            "--report measures appends of 64 B to 64 KiB with 1 to 512 callers, and a mix.",
            "It can write several GB. In a cluster of 'ridgeline dev', it also kills a node",
            "and starts it again.",
            "",
            "With --rate, append and bulk send events at fixed times, whether or not earlier",
            "ones have been answered, and the latency counts from the time at which an append",
            "was due. The next ones wait while 10,000 appends or 32 MiB are in flight.",
            "",
            "Appends real events, to streams whose names begin with 'bench-'.",
        })
public final class BenchCommand extends ClientCommand {
    enum What {
        append,
        bulk,
        read,
        streams,
        mixed,
        commands
    }

    private static final double WARM_UP_SECONDS = 3;

    /// A rate counts as reached if this part of the events is acknowledged in time.
    private static final double RATE_REACHED = 0.99;

    @Parameters(
            paramLabel = "append|bulk|read|streams|mixed|commands",
            arity = "0..1",
            description = "What to measure.")
    What what = What.append;

    @Option(
            names = "--callers",
            paramLabel = "K",
            defaultValue = "1",
            description = "The number of concurrent callers (${DEFAULT-VALUE}).")
    int callers = 1;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Send N events per second, instead of waiting for answers.")
    @Nullable Integer rate;

    @Option(
            names = "--size",
            paramLabel = "B",
            defaultValue = "256",
            description = "The size of an event's data in bytes (${DEFAULT-VALUE}).")
    int size = 256;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "5",
            description = "The length of the measurement in seconds (${DEFAULT-VALUE}).")
    double seconds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description =
                    "The warm-up in seconds, at first with 64 callers (as --seconds, at most 3).")
    @Nullable Double warmUp;

    @Option(
            names = "--streams",
            paramLabel = "N",
            defaultValue = "1000",
            description = "The number of streams to append to or read (${DEFAULT-VALUE}).")
    int streams = 1_000;

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "100",
            description =
                    "For streams and commands: the number of events in each (${DEFAULT-VALUE}).")
    int events = 100;

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "100",
            description = "The number of events per transaction of bulk (${DEFAULT-VALUE}).")
    int batch = 100;

    @Option(names = "--blocking", description = "Use a blocking thread for each caller of append.")
    boolean blocking;

    @Option(
            names = "--reads",
            paramLabel = "N",
            description = "For mixed: the reads per second (as --rate).")
    @Nullable Integer reads;

    @Option(
            names = "--subscribers",
            paramLabel = "K",
            defaultValue = "1",
            description = "For mixed: the number of subscribers (${DEFAULT-VALUE}).")
    int subscribers = 1;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Run a series of measurements, and write an HTML page with charts.")
    @Nullable Path report;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "For --report: the folder of 'ridgeline dev' (./cluster).")
    Path devFolder = Path.of("cluster");

    @Option(
            names = "--postgres",
            paramLabel = "URL",
            description =
                    "For commands: a JDBC URL of PostgreSQL, to measure a plain table in turns. It is created and dropped. The password can be in PGPASSWORD.")
    @Nullable String postgres;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "For commands: the number of turns for each median (${DEFAULT-VALUE}).")
    int rounds = 3;

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws InterruptedException, IOException {
        requireMatchingOptions();
        requireRange("--callers", callers, 1, 100_000);
        requireRange("--size", size, 0, 1 << 20);
        require(seconds > 0 && seconds <= 86_400, "--seconds must be above 0 and at most a day");
        double warmUpSeconds = warmUp == null ? Math.min(WARM_UP_SECONDS, seconds) : warmUp;
        require(
                warmUpSeconds >= 0 && warmUpSeconds <= 3_600,
                "--warm-up must be at least 0 and at most an hour");
        requireRange("--streams", streams, 1, 10_000_000);
        requireRange("--batch", batch, 1, 1_000);
        requireRange("--events", events, 1, 100_000);
        if (rate != null) {
            requireRange("--rate", rate, 1, 1_000_000);
            require(
                    what == What.append || what == What.bulk || what == What.mixed,
                    "--rate works with append, bulk and mixed only");
            require(
                    !spec.commandLine().getParseResult().hasMatchedOption("--callers") && !blocking,
                    "--rate has no callers that wait for answers: omit --callers and --blocking");
        }
        CommandsBench.Settings commands = what == What.commands ? commandSettings() : null;
        Terminal terminal = terminal();
        try (RidgelineClient probe = connect()) {
            // Fails at once if no server is reachable, instead of counting errors.
            Admin.of(probe).status();
        }
        boolean writes = what != What.read;
        String action =
                (writes ? "append events for good to" : "read")
                        + " the cluster at "
                        + server.addresses();
        if ((writes || confirmation.dryRun) && !confirm(confirmation, action)) {
            return 0;
        }
        List<BenchResult> results;
        try (RidgelineClient client = server.connectPatiently(terminal)) {
            if (report != null) {
                writeReport(report, client, warmUpSeconds, terminal);
                return 0;
            }
            if (commands != null) {
                measureCommands(commands, client, terminal);
                return 0;
            }
            results = measure(client, warmUpSeconds);
        }
        if (what == What.mixed) {
            printMixed(results, terminal);
        } else if (common.json) {
            printJson(results, terminal);
        } else {
            print(results, terminal);
        }
        return 0;
    }

    private void requireMatchingOptions() {
        require(
                (report == null) == spec.commandLine().getParseResult().hasMatchedPositional(0),
                "give either one of append, bulk, read, streams, mixed and commands, or --report");
        require(
                report == null
                        || !hasAny(
                                "--callers",
                                "--size",
                                "--rate",
                                "--blocking",
                                "--batch",
                                "--events"),
                "--report chooses the load itself; only --seconds, --warm-up and --streams change it");
        require(report != null || !hasAny("--data"), "--data needs --report");
        require(
                what == What.mixed || !hasAny("--reads", "--subscribers"),
                "--reads and --subscribers work with mixed only");
        require(
                what == What.commands || !hasAny("--postgres", "--rounds"),
                "--postgres and --rounds work with commands only");
        require(what != What.mixed || rate != null, "mixed needs --rate");
        requireRange("--reads", reads == null ? 0 : reads, 0, 1_000_000);
        requireRange("--subscribers", subscribers, 0, 1_000);
    }

    private CommandsBench.Settings commandSettings() {
        List<Integer> counts = hasAny("--callers") ? List.of(callers) : List.of(1, 16, 64);
        int streamCount = hasAny("--streams") ? streams : 25_600;
        require(
                !hasAny("--blocking", "--batch"),
                "--blocking and --batch do not work with commands");
        require(callers <= 1_000, "--callers must be at most 1000 for commands");
        require(
                streamCount >= counts.getLast(),
                "--streams must be at least %d, since each caller has streams of its own"
                        .formatted(counts.getLast()));
        requireRange("--rounds", rounds, 1, 1_000);
        return new CommandsBench.Settings(
                counts,
                streamCount,
                hasAny("--events") ? events : 20,
                size,
                warmUp == null ? 60 : warmUp,
                seconds,
                rounds);
    }

    private void measureCommands(
            CommandsBench.Settings settings, RidgelineClient client, Terminal terminal)
            throws IOException, InterruptedException {
        PostgresUrl database =
                postgres == null
                        ? null
                        : new PostgresUrl(
                                postgres,
                                terminal.environment("PGPASSWORD", ""),
                                "the database of --postgres");
        List<CommandsRow> rows = new CommandsBench(settings).measure(client, database);
        if (common.json) {
            rows.forEach(row -> terminal.json(JsonFields.of(row.fields())));
        } else {
            CommandsBenchTable.print(rows, terminal);
        }
    }

    private boolean hasAny(String... options) {
        return Stream.of(options).anyMatch(spec.commandLine().getParseResult()::hasMatchedOption);
    }

    private void writeReport(
            Path file, RidgelineClient client, double warmUpSeconds, Terminal terminal)
            throws IOException, InterruptedException {
        DevNodeControl victim =
                DevNodeControl.find(devFolder, Admin.of(client).status()).orElse(null);
        require(
                victim != null || !hasAny("--data"),
                "--data: the servers are not a healthy cluster of three or more nodes that 'ridgeline dev' runs in "
                        + devFolder);
        // Fails before the measurements if the file cannot be written.
        Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Map<String, Object> results =
                new BenchReport(
                                client,
                                warmUpSeconds,
                                seconds,
                                streams,
                                common.json ? line -> {} : terminal.err()::println)
                        .measure(victim);
        Files.writeString(file, BenchReport.html(results));
        if (common.json) {
            terminal.json(JsonFields.of(results));
        } else {
            terminal.line("wrote " + file);
        }
    }

    private void printMixed(List<BenchResult> results, Terminal terminal) {
        if (common.json) {
            results.forEach(result -> terminal.json(JsonFields.of(result.operationFields())));
            return;
        }
        Style style = terminal.outStyle();
        terminal.line(
                style.bold(
                        "%,.0f appends/s, %,.0f reads/s, %,.0f deliveries/s"
                                .formatted(
                                        results.get(0).perSecond(),
                                        results.get(1).perSecond(),
                                        results.get(2).perSecond())));
        printLatencies(results, terminal);
        for (BenchResult result : results) {
            if (result.notSentEvents() > 0) {
                terminal.line(
                        style.bad(
                                "The %s rate was not reached: %,d were still due at the end (the latency excludes these)."
                                        .formatted(result.unit(), result.notSentEvents())));
            }
        }
    }

    private List<BenchResult> measure(RidgelineClient client, double warmUpSeconds)
            throws InterruptedException {
        Bench bench = new Bench(client, callers, size, warmUpSeconds, seconds, streams);
        if (rate != null && what != What.mixed) {
            return List.of(bench.appendAtRate(rate, what == What.bulk ? batch : 1));
        }
        return switch (what) {
            case append -> List.of(blocking ? bench.appendBlocking() : bench.append());
            case bulk -> List.of(bench.bulk(batch));
            case read -> List.of(bench.read());
            case streams -> bench.readStreams(events);
            case commands -> throw new IllegalStateException("commands have rows of their own");
            case mixed -> {
                int appends = Objects.requireNonNull(rate);
                yield new MixedBench(client, size, streams)
                        .run(
                                appends,
                                reads == null ? appends : reads,
                                subscribers,
                                warmUpSeconds,
                                seconds);
            }
        };
    }

    private void requireRange(String option, int value, int min, int max) {
        require(
                value >= min && value <= max,
                option + " must be a number from " + min + " to " + max);
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw usage(message);
        }
    }

    private void printJson(List<BenchResult> results, Terminal terminal) {
        BenchResult result = results.getLast();
        Map<String, Object> numbers = result.fields();
        if (rate != null) {
            numbers.put("rate", rate);
            numbers.put("lateEvents", result.lateEvents());
            numbers.put("notSentEvents", result.notSentEvents());
        }
        if (what == What.streams) {
            BenchResult first = results.getFirst();
            numbers.put("firstP50Micros", first.p50Micros());
            numbers.put("firstP99Micros", first.p99Micros());
            numbers.put("firstP999Micros", first.p999Micros());
            numbers.put("firstMaxMicros", first.maxMicros());
            numbers.put("firstErrors", first.errors());
        }
        terminal.json(JsonFields.of(numbers));
    }

    private void print(List<BenchResult> results, Terminal terminal) {
        Style style = terminal.outStyle();
        double perSecond = results.getLast().perSecond();
        String due = rate == null ? "" : " of %,d".formatted(rate);
        terminal.line(style.bold("%,.0f%s events/s".formatted(perSecond, due)));
        printLatencies(results, terminal);
        BenchResult result = results.getLast();
        if (rate != null && result.perSecond() < RATE_REACHED * rate) {
            String behind =
                    "The rate was not reached: at the end, %,d events had no answer yet, and %,d had not been sent (the latency excludes these)."
                            .formatted(result.lateEvents(), result.notSentEvents());
            terminal.line(style.bad(behind));
        }
    }

    private static void printLatencies(List<BenchResult> results, Terminal terminal) {
        Style style = terminal.outStyle();
        Table table = new Table("latency of", "p50 µs", "p99 µs", "p99.9 µs", "max µs", "errors");
        for (BenchResult result : results) {
            table.row(
                    result.unit(),
                    "%,d".formatted(result.p50Micros()),
                    "%,d".formatted(result.p99Micros()),
                    "%,d".formatted(result.p999Micros()),
                    "%,d".formatted(result.maxMicros()),
                    result.errors());
        }
        terminal.print(table);
        for (BenchResult result : results) {
            result.errorsByCode()
                    .forEach((code, count) -> terminal.line(style.bad(count + " × " + code)));
        }
    }
}
