package io.ridgeline.benchmarks.features;

import io.ridgeline.benchmarks.comparison.PostgreSql;
import io.ridgeline.benchmarks.comparison.RidgelineCluster;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.benchmarks.process.Tephra;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Starts the servers, and measures one row for each feature and interface. Three nodes are
/// compared with PostgreSQL and a synchronous standby.
@Command(
        name = "benchmarks/run --features",
        description = "Time each feature as a ratio to a baseline. Below 1, Ridgeline is slower.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class FeatureTable implements Callable<Integer> {
    enum Part {
        WARM_UP,
        TOOLS,
        COMMANDS,
        MODELS,
        PROCESSES,
        DELIVERIES,
        DECISIONS,
        TRANSACTIONS,
        READS,
        HTTP,
        LARGE_EVENTS,
        POSTGRES_STORAGE,
        TEPHRA
    }

    @Option(names = "--checkout", hidden = true, description = "The root of the checkout.")
    Path root = Path.of(".");

    @Option(names = "--tephra", hidden = true, description = "Tephra's server.")
    Path tephra = Path.of("tephra-server");

    @Option(
            names = "--inputs",
            split = ",",
            paramLabel = "SET",
            description = "Some of ${COMPLETION-CANDIDATES}. The first gets the rates.")
    List<Inputs> sets = List.of(Inputs.values());

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description = "Some of ${COMPLETION-CANDIDATES}.")
    Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--rows", paramLabel = "REGEX", description = "Only the rows that match.")
    Pattern wanted = Pattern.compile("");

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Length of a turn (${DEFAULT-VALUE}).")
    double seconds = 0.4;

    FeatureTable() {}

    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new FeatureTable())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        List<List<Rows.Row>> results = new ArrayList<>();
        for (Inputs inputs : sets) {
            results.add(measure(inputs));
        }
        print(results);
        return 0;
    }

    private void print(List<List<Rows.Row>> results) {
        System.out.print("| work | baseline | Ridgeline | the baseline | ratio |");
        sets.stream()
                .skip(1)
                .forEach(set ->
                        System.out.printf(" on %s inputs |", set.name().toLowerCase(Locale.ROOT)));
        System.out.println("\n|" + " --- |".repeat(4 + sets.size()));
        for (int i = 0; i < results.getFirst().size(); i++) {
            System.out.print(results.getFirst().get(i).toMarkdown());
            for (List<Rows.Row> further : results.subList(1, results.size())) {
                System.out.printf(" **%.2f** |", further.get(i).ratio());
            }
            System.out.println();
        }
        System.out.print("| geometric mean | | | |");
        for (List<Rows.Row> rows : results) {
            double logarithm =
                    rows.stream().mapToDouble(row -> Math.log(row.ratio())).average().orElse(0);
            System.out.printf(" **%.2f** |", Math.exp(logarithm));
        }
        System.out.println();
    }

    private List<Rows.Row> measure(Inputs inputs) throws Exception {
        Path folder = readable(Files.createTempDirectory("ridgeline-bench"));
        Rows rows = new Rows(inputs, seconds, wanted);
        try (PostgreSql server = new PostgreSql(subfolder(folder, "plain"), false);
                EventTable plain = new EventTable(server.jdbcUrl())) {
            if (!EnumSet.of(Part.POSTGRES_STORAGE, Part.TEPHRA).containsAll(parts)) {
                measureCluster(rows, inputs, subfolder(folder, "cluster"), plain);
            }
            if (parts.contains(Part.POSTGRES_STORAGE)) {
                String[] options = server.nodeOptions("ridgeline").toArray(String[]::new);
                try (RidgelineCluster node = start(subfolder(folder, "storage"), 1, options);
                        RidgelineClient client = node.connect()) {
                    new SingleNodeRows(rows, Stores.of(inputs, client, plain)).postgresStorage();
                }
            }
            if (parts.contains(Part.TEPHRA)) {
                Path home = subfolder(folder, "single");
                try (RidgelineCluster node = start(home, 1);
                        RidgelineClient client = node.connect();
                        Tephra peer = new Tephra(tephra, home)) {
                    new SingleNodeRows(rows, Stores.of(inputs, client, plain))
                            .decisionsBeside(peer);
                }
            }
        } finally {
            Processes.delete(folder);
        }
        return rows.results();
    }

    private void measureCluster(Rows rows, Inputs inputs, Path folder, EventTable plain)
            throws Exception {
        try (PostgreSql server = new PostgreSql(folder, true);
                EventTable table = new EventTable(server.jdbcUrl());
                RidgelineCluster cluster = start(folder, 3);
                RidgelineClient client = cluster.connect()) {
            Stores stores = Stores.of(inputs, client, table);
            CommandRows commands = new CommandRows(rows, stores);
            ReactionRows reactions = new ReactionRows(rows, stores, plain);
            Path script = root.resolve("ridgeline");
            ToolRows tools =
                    new ToolRows(rows, stores, script, cluster.servers(), server.psql(), folder);
            for (Part part : EnumSet.copyOf(parts)) {
                switch (part) {
                    case WARM_UP -> commands.warmUp();
                    case TOOLS -> tools.measure();
                    case COMMANDS -> commands.commands();
                    case MODELS -> reactions.readModels();
                    case PROCESSES -> reactions.processes();
                    case DELIVERIES -> reactions.deliveries();
                    case DECISIONS -> commands.decisions();
                    case TRANSACTIONS -> commands.transactions();
                    case READS -> new ReadRows(rows, stores).reads();
                    case HTTP -> new HttpRows(rows, stores, cluster.managementPort()).measure();
                    case LARGE_EVENTS -> commands.largeEvents();
                    case POSTGRES_STORAGE, TEPHRA -> {}
                }
            }
        }
    }

    private RidgelineCluster start(Path folder, int nodes, String... options) throws IOException {
        RidgelineCluster cluster = new RidgelineCluster(root, folder, nodes, 0, 0, options);
        try {
            cluster.putCoordinatorLast();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static Path subfolder(Path folder, String name) throws IOException {
        return readable(Files.createDirectory(folder.resolve(name)));
    }

    /// The user `postgres` has directories inside the folder.
    private static Path readable(Path folder) throws IOException {
        return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
