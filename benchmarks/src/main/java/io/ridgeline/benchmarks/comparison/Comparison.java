package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Runs one benchmark, and prints its table for the manual.
@Command(
        name = "benchmarks/run",
        description = "Run one benchmark on this machine, and print its table.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class Comparison implements Callable<Integer> {
    /// The options that choose a benchmark, each with the other options that it accepts.
    private static final Map<String, List<String>> BENCHMARKS =
            Map.ofEntries(
                    Map.entry(
                            "--commands",
                            List.of("--nodes", "--warm-up", "--cloud-disk", "--slow-disk")),
                    Map.entry(
                            "--command-costs",
                            List.of("--nodes", "--seconds", "--warm-up", "--streams", "--tephra")),
                    Map.entry("--calls", List.of("--seconds", "--warm-up", "--umadb")),
                    Map.entry("--bulk", List.of("--seconds")),
                    Map.entry("--snapshots", List.of("--seconds")),
                    Map.entry("--kurrentdb", List.of()),
                    Map.entry("--groups", List.of("--seconds")),
                    Map.entry("--projections", List.of()),
                    Map.entry("--timers", List.of()),
                    Map.entry("--reads", List.of()),
                    Map.entry("--aged", List.of("--tags")),
                    Map.entry("--aged-growth", List.of()),
                    Map.entry("--background", List.of()),
                    Map.entry("--rebuild", List.of()),
                    Map.entry("--retention", List.of("--in-postgres")));

    @Spec CommandSpec spec;

    @Parameters(hidden = true, description = "The root of the checkout.")
    Path root = Path.of(".");

    @Option(
            names = "--commands",
            description = "Load a stream and append to it, beside PostgreSQL.")
    boolean commands;

    @Option(
            names = "--command-costs",
            description = "The same beside Tephra too, with processor time and wake-ups.")
    boolean commandCosts;

    @Option(
            names = "--calls",
            description = "Single calls, with a connection for each caller, beside UmaDB.")
    boolean calls;

    @Option(names = "--bulk", description = "Bulk appends and a replay, beside PostgreSQL.")
    boolean bulk;

    @Option(names = "--snapshots", description = "Loads of aggregates from snapshots.")
    boolean snapshots;

    @Option(
            names = "--kurrentdb",
            description = "The replay of a category, and imports from KurrentDB.")
    boolean kurrentDb;

    @Option(names = "--groups", description = "Consumer groups.")
    boolean groups;

    @Option(names = "--projections", description = "The rebuild of a projection.")
    boolean projections;

    @Option(names = "--timers", description = "Timers.")
    boolean timers;

    @Option(names = "--reads", description = "The default guarantees of reads.")
    boolean reads;

    @Option(
            names = "--aged",
            arity = "0..1",
            fallbackValue = "10",
            paramLabel = "MILLIONS",
            description =
                    "Cold reads in an old store of this many events (${FALLBACK-VALUE}), beside PostgreSQL.")
    int agedMillions = 1;

    @Option(
            names = "--aged-growth",
            paramLabel = "MILLIONS",
            split = "[ ,]+",
            description =
                    "An old store, each time that it has reached one of these numbers of events.")
    List<Integer> agedGrowth = List.of();

    @Option(
            names = "--background",
            description = "Commands during a merge of the index, a backup and a rebuild.")
    boolean background;

    @Option(
            names = "--rebuild",
            arity = "0..1",
            fallbackValue = "10",
            paramLabel = "MILLIONS",
            description =
                    "A replay, a backup, a restore and the rebuild of a node with this many events (${FALLBACK-VALUE}), beside PostgreSQL.")
    int rebuildMillions = 1;

    @Option(names = "--retention", description = "What deleted events leave behind.")
    boolean retention;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Length of each measurement (${DEFAULT-VALUE}).")
    int seconds = 8;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "Seconds before each measurement (${DEFAULT-VALUE}).")
    int warmUpSeconds = 10;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "For --commands and --command-costs: the number of nodes (${DEFAULT-VALUE}). With several, PostgreSQL has a synchronous standby.")
    int nodes = 1;

    @Option(names = "--cloud-disk", description = "For --commands: only the rows with slow syncs.")
    boolean isCloudDiskOnly;

    @Option(
            names = "--streams",
            paramLabel = "N",
            description = "For --command-costs: the number of streams (${DEFAULT-VALUE}).")
    int streams = 25_600;

    @Option(names = "--tags", description = "For --aged: give each event a tag.")
    boolean hasTags;

    @Option(
            names = "--in-postgres",
            description =
                    "For --retention: the node stores in PostgreSQL, with a tenth of the events.")
    boolean inPostgres;

    @Option(
            names = "--slow-disk",
            hidden = true,
            description = "The file that sets the delay of syncs, which the script provides.")
    @Nullable Path slowDisk;

    @Option(
            names = "--umadb",
            hidden = true,
            description = "UmaDB's server, which the script installs.")
    Path umaDb = Path.of("umadb");

    @Option(
            names = "--tephra",
            hidden = true,
            description = "Tephra's server, which the script installs.")
    Path tephra = Path.of("tephra-server");

    @SuppressWarnings("NullAway.Init") // set by picocli
    Comparison() {}

    /// Takes the root of the checkout, and then the options.
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Comparison()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<String> given =
                spec.commandLine().getParseResult().matchedOptions().stream()
                        .map(OptionSpec::longestName)
                        .toList();
        String benchmark = chosenBy(given);
        if (agedMillions < 1 || rebuildMillions < 1 || agedGrowth.stream().anyMatch(n -> n < 1)) {
            throw new ParameterException(
                    spec.commandLine(), benchmark + " needs at least 1 million events");
        }
        if (commandCosts && (seconds < 1 || streams < 2 * Callers.MAX)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--seconds must be at least 1, and --streams at least " + 2 * Callers.MAX);
        }
        Path folder = Files.createTempDirectory("ridgeline-bench");
        try {
            // The user `postgres` has a directory inside this one.
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            System.out.println(measure(benchmark, given, folder).stripTrailing());
        } finally {
            Processes.delete(folder);
        }
        return 0;
    }

    private String chosenBy(List<String> given) {
        String benchmark =
                given.stream()
                        .filter(BENCHMARKS::containsKey)
                        .findFirst()
                        .orElseThrow(() ->
                                new ParameterException(
                                        spec.commandLine(),
                                        "choose a benchmark, such as --commands"));
        List<String> accepted = BENCHMARKS.getOrDefault(benchmark, List.of());
        for (String option : given) {
            if (!option.equals(benchmark) && !accepted.contains(option)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "%s does not work with %s, which takes only %s"
                                .formatted(
                                        option,
                                        benchmark,
                                        accepted.isEmpty()
                                                ? "itself"
                                                : String.join(", ", accepted)));
            }
        }
        return benchmark;
    }

    private String measure(String benchmark, List<String> given, Path folder) throws IOException {
        return switch (benchmark) {
            case "--commands" -> {
                List<String> options =
                        given.contains("--warm-up")
                                ? List.of("--warm-up", Integer.toString(warmUpSeconds))
                                : List.of();
                yield new CommandsTable(root, folder, nodes, options)
                        .measure(slowDisk, isCloudDiskOnly);
            }
            case "--command-costs" -> {
                try (Callers callers = new Callers()) {
                    yield new CommandCostsTable(callers, streams, seconds)
                            .measure(root, folder, nodes, tephra, warmUpSeconds);
                }
            }
            case "--calls" -> new CallsTable(root, folder, umaDb, seconds, warmUpSeconds).measure();
            case "--bulk" -> BulkTable.measure(root, folder, seconds);
            case "--snapshots" -> SnapshotsTable.measure(root, folder, seconds);
            case "--kurrentdb" -> new KurrentDbMigrationTable(root, folder).measure();
            case "--groups" -> new GroupsTable(root, folder, seconds).measure();
            case "--projections" -> ProjectionsTable.measure(root, folder);
            case "--reads" -> ReadsTable.measure(root, folder);
            case "--timers" -> new TimersTable(root, folder).measure();
            case "--aged" -> new AgedTable(root, folder, agedMillions, hasTags).measure();
            case "--aged-growth" ->
                    new AgedGrowthTable(root, folder).measure(new TreeSet<>(agedGrowth));
            case "--background" -> new BackgroundWorkTable(root, folder).measure();
            case "--rebuild" -> new RebuildTable(root, folder, rebuildMillions).measure();
            case "--retention" -> {
                try (PostgreSql storage = inPostgres ? new PostgreSql(folder, false) : null) {
                    yield new RetentionTable(root, folder, storage).measure();
                }
            }
            default -> throw new IllegalStateException(benchmark);
        };
    }
}
