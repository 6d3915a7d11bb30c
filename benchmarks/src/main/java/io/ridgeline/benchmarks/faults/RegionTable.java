package io.ridgeline.benchmarks.faults;

import io.ridgeline.admin.Admin;
import io.ridgeline.benchmarks.faults.SteadyLoad.Summary;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints what an application in the preferred region sees of a cluster across regions, and checks
/// the targets. Its region is the last one, so that its client has to find the nodes near it.
@Command(
        name = "benchmarks/run --regions",
        description =
                "Measures an application of a cluster across regions. Needs root, gcc, iproute2 and nftables. Exits with 1 if a target is missed.")
public final class RegionTable implements Callable<Integer> {
    private static final String HOME = "east";
    private static final Duration NEAR = Duration.ofMillis(30);
    private static final Duration FAR = Duration.ofMillis(80);
    private static final int SAMPLES = 101;
    private static final int STREAMS = 1_000;
    private static final int RATE = 50;
    private static final int COMMAND_EXCESS_MILLIS_MAX = 10;
    private static final int PAUSE_MILLIS_MAX = 3_000;
    private static final Duration LOSS = Duration.ofSeconds(10);

    @Option(names = "--checkout", required = true, hidden = true)
    private Path checkout = Path.of("");

    @Option(
            names = "--two",
            description = "two regions with two nodes each, instead of three with one")
    private boolean hasTwoRegions = false;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "(${DEFAULT-VALUE})")
    private int warmUpSeconds = 60;

    @Option(names = "--details", description = "keeps the logs")
    private boolean hasDetails = false;

    @Option(names = "--help", usageHelp = true, description = "prints this text")
    boolean wantsHelp;

    private boolean isMet = true;

    sealed interface Event {}

    record Counted(int number) implements Event {}

    private RegionTable() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new RegionTable()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<String> zones =
                hasTwoRegions
                        ? List.of("west", "west", HOME, HOME)
                        : List.of("north", "west", HOME);
        Path work = Hosts.createWorkFolder(checkout);
        Hosts hosts = new Hosts(checkout, work, zones);
        hosts.closeAtExit(() -> hasDetails);
        hosts.startInRegions(HOME, this::roundTrip);
        hosts.ridgeline("balance", "--prefer-zone", HOME, "--wait");
        RidgelineClient client = hosts.connect();
        TypedAggregates<Integer, Event> cached = counters(client, STREAMS);
        TypedAggregates<Integer, Event> uncached = counters(client, 0);
        SteadyLoad load = new SteadyLoad(RATE);
        load.start(number -> count(uncached, "load-" + number % STREAMS));
        Processes.pause(Duration.ofSeconds(warmUpSeconds));

        System.out.println("| from the preferred region | ms | target |\n| --- | --- | --- |");
        long limit = roundTrip(Set.of(HOME, "west")).toMillis() + COMMAND_EXCESS_MILLIS_MAX;
        row("a command with a cached state", median(_ -> count(cached, "cached")), limit);
        row(
                "a command that loads its state",
                median(each -> count(uncached, "loaded-" + each % 5)),
                limit);
        row(
                "a linearizable read",
                median(_ -> client.read(Source.stream("loaded-0")).stream().forEach(_ -> {})),
                limit);
        row(
                "a session read of everything",
                median(_ ->
                        client
                                .read(Source.all())
                                .unordered()
                                .atLeast(Position.START)
                                .limit(1)
                                .stream()
                                .forEach(_ -> {})),
                COMMAND_EXCESS_MILLIS_MAX);
        requireNoSickHost(client);
        if (hasTwoRegions) {
            lose(
                    hosts,
                    load,
                    "west",
                    () -> hosts.ridgeline("partition", "recover", "--all", "--yes"));
            // Users are stored in the cluster, too.
            hosts.ridgeline("user", "add", "shop", "--role", "writer");
        } else {
            for (String zone : zones) {
                lose(hosts, load, zone, null);
            }
        }
        return isMet ? 0 : 1;
    }

    private Duration roundTrip(Set<String> regions) {
        return !hasTwoRegions && regions.equals(Set.of(HOME, "west")) ? NEAR : FAR;
    }

    private static TypedAggregates<Integer, Event> counters(RidgelineClient client, int cacheSize) {
        return TypedClient.of(client)
                .events(Event.class)
                .aggregates(0, (Integer count, Event _) -> count + 1)
                .cacheSize(cacheSize)
                .build();
    }

    private static boolean count(TypedAggregates<Integer, Event> counters, String stream) {
        try {
            var _ = counters.execute(stream, count -> List.of(new Counted(count)));
            return true;
        } catch (RidgelineException e) {
            System.err.println("a command on " + stream + " has failed: " + e.getMessage());
            return false;
        }
    }

    private static double median(IntConsumer call) {
        long[] nanos = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long began = System.nanoTime();
            call.accept(i);
            nanos[i] = System.nanoTime() - began;
        }
        Arrays.sort(nanos);
        return nanos[SAMPLES / 2] / 1e6;
    }

    private void row(String name, double millis, long limit) {
        isMet &= millis <= limit;
        System.out.printf(
                "| %s | %,.0f | %,d: %s |%n",
                name, millis, limit, millis <= limit ? "met" : "missed");
    }

    private static void requireNoSickHost(RidgelineClient client) throws IOException {
        List<String> findings =
                Admin.of(client).monitoring().nodes().byNode().values().stream()
                        .flatMap(node -> node.getFindingsList().stream())
                        .filter(finding -> finding.getCode().equals("HOST_SICK"))
                        .map(finding -> finding.getNode() + ": " + finding.getMessage())
                        .toList();
        if (!findings.isEmpty()) {
            throw new IOException("distance has made a host sick: " + findings);
        }
    }

    private interface Remedy {
        void run() throws IOException;
    }

    /// Drops all packets from and to the hosts of a region. The application stays.
    ///
    /// @param remedy null if the cluster needs none
    private void lose(Hosts hosts, SteadyLoad load, String zone, @Nullable Remedy remedy)
            throws IOException {
        long began = System.nanoTime();
        hosts.cutOff(zone);
        if (remedy != null) {
            Processes.pause(Duration.ofSeconds(3));
            long commandBegan = System.nanoTime();
            remedy.run();
            System.out.printf(
                    "| `partition recover`, after the loss of %s | %,d | |%n",
                    zone, (System.nanoTime() - commandBegan) / 1_000_000);
            began = System.nanoTime();
        }
        Processes.pause(LOSS);
        long ended = System.nanoTime();
        if (remedy == null) {
            hosts.heal();
        }
        Processes.pause(LOSS);
        Summary commands = load.commands(began, ended);
        isMet &= commands.missing() == 0;
        row(
                "the slowest command after %s%s"
                        .formatted(
                                remedy == null ? "the loss of " + zone : "that",
                                commands.missing() == 0
                                        ? ""
                                        : " (%d failed)".formatted(commands.missing())),
                commands.worstMillis(),
                PAUSE_MILLIS_MAX);
    }
}
