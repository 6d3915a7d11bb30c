package io.ridgeline.benchmarks.faults;

import io.ridgeline.admin.Admin;
import io.ridgeline.benchmarks.faults.SteadyLoad.Summary;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the latency of applications under each [HostFault], and checks the targets.
@Command(
        name = "benchmarks/run --faults",
        description =
                "Measures applications while one of three hosts is sick. Needs root, gcc, iproute2 and nftables. Exits with 1 if a target is missed.")
public final class FaultTable implements Callable<Integer> {
    /// The last line of a complete table.
    public static final String LEGEND =
            "The figures are the p99 in ms, from second 10 of a fault on.";

    private static final long SECOND = 1_000_000_000;

    /// The latencies of two hours must fit into the heap.
    private static final int RATE_MAX = 5_000;

    @Option(names = "--checkout", required = true, hidden = true)
    private Path checkout = Path.of("");

    @Parameters(description = "of ${COMPLETION-CANDIDATES}; by default all")
    private List<HostFault> faults = List.of();

    @Option(names = "--round-trip", paramLabel = "MILLIS", description = "between two hosts")
    private int roundTripMillis = 0;

    @Option(
            names = "--rate",
            description =
                    "commands a second of the Java client (${DEFAULT-VALUE}); KurrentDB's runs a tenth as many")
    private int rate = 200;

    @Option(names = "--redirects", description = "sets ridgeline.kurrentdb.redirects")
    private boolean redirects = false;

    @Option(names = "--seconds", description = "of each fault (${DEFAULT-VALUE})")
    private int seconds = 30;

    @Option(
            names = "--rest",
            paramLabel = "SECONDS",
            description = "after each fault (${DEFAULT-VALUE})")
    private int restSeconds = 15;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "(${DEFAULT-VALUE})")
    private int warmUpSeconds = 90;

    @Option(
            names = "--details",
            description = "prints the worst latencies of each second, and keeps the logs")
    private boolean hasDetails = false;

    @Option(names = "--help", usageHelp = true, description = "prints this text")
    boolean wantsHelp;

    private long healthyCommandMillis;
    private long healthyDeliveryMillis;

    private FaultTable() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FaultTable()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (seconds <= HostFault.NONE.grace().toSeconds()) {
            System.err.println("--seconds must be above " + HostFault.NONE.grace().toSeconds());
            return 2;
        }
        if (rate < 1 || rate > RATE_MAX) {
            System.err.println("--rate must be from 1 to " + RATE_MAX);
            return 2;
        }
        Path work = Hosts.createWorkFolder(checkout);
        Hosts hosts = new Hosts(checkout, work);
        hosts.closeAtExit(() -> hasDetails);
        hosts.start(Duration.ofMillis(roundTripMillis), redirects);
        RidgelineClient client = hosts.connect();
        SteadyLoad java = Applications.startJava(client, rate);
        SteadyLoad kurrentDb = Applications.startKurrentDb(hosts, Math.ceilDiv(rate, 10));
        Processes.pause(Duration.ofSeconds(warmUpSeconds));

        System.out.println(
                "| fault | command | delivery to the group | coordinator | target | KurrentDB's client |");
        System.out.println("| --- | --- | --- | --- | --- | --- |");
        List<HostFault> all =
                new ArrayList<>(faults.isEmpty() ? List.of(HostFault.values()) : faults);
        all.remove(HostFault.NONE);
        all.addFirst(HostFault.NONE);
        boolean isMet = true;
        for (HostFault fault : all) {
            isMet &= measure(fault, hosts, client, java, kurrentDb);
        }
        System.out.println("\n" + LEGEND);
        return isMet ? 0 : 1;
    }

    private boolean measure(
            HostFault fault,
            Hosts hosts,
            RidgelineClient client,
            SteadyLoad java,
            SteadyLoad kurrentDb)
            throws IOException {
        int before = coordinator(client);
        LocalTime time = LocalTime.now(ZoneId.systemDefault());
        long began = System.nanoTime();
        fault.inflict(hosts, before, Duration.ofSeconds(seconds));
        long ended = System.nanoTime();
        int after = coordinator(client);
        hosts.heal();
        Processes.pause(Duration.ofSeconds(fault == HostFault.NONE ? 1 : restSeconds));

        long from = began + fault.grace().toNanos();
        Summary commands = java.commands(from, ended);
        Summary deliveries = java.deliveries(from, ended);
        Summary foreign = kurrentDb.commands(from, ended);
        if (fault == HostFault.NONE) {
            if (deliveries.p99Millis() == SteadyLoad.NEVER) {
                throw new IOException("the application does not work on the healthy cluster");
            }
            healthyCommandMillis = commands.p99Millis();
            healthyDeliveryMillis = deliveries.p99Millis();
        }
        long commandLimit = fault.limitMillis(healthyCommandMillis);
        long deliveryLimit = fault.limitMillis(healthyDeliveryMillis);
        int failed = java.commands(began, ended).missing();
        int undelivered = java.deliveries(began, ended).missing();
        boolean isMet =
                failed + undelivered == 0
                        && commands.p99Millis() < commandLimit
                        && deliveries.p99Millis() < deliveryLimit;
        System.out.printf(
                "| %s | %s | %s | %s | %s | %s |%n",
                fault.description(),
                cell(commands, failed),
                cell(deliveries, undelivered),
                before == after ? "stays" : "moves",
                "%d and %d: %s".formatted(commandLimit, deliveryLimit, isMet ? "met" : "missed"),
                cell(foreign, kurrentDb.commands(began, ended).missing()));
        if (hasDetails) {
            System.err.printf("  from %s, with n%d as the coordinator:", time, before);
            for (long at = began; at < ended; at += SECOND) {
                System.err.printf(
                        " %d/%d",
                        java.commands(at, at + SECOND).worstMillis(),
                        java.deliveries(at, at + SECOND).worstMillis());
            }
            System.err.println();
        }
        return isMet;
    }

    private static String cell(Summary summary, int failed) {
        return (summary.p99Millis() == SteadyLoad.NEVER
                        ? "–"
                        : "%,d".formatted(summary.p99Millis()))
                + (failed == 0 ? "" : " (%,d failed)".formatted(failed));
    }

    /// {@return the host that coordinates the most partitions}
    private static int coordinator(RidgelineClient client) {
        Map<String, Long> counts =
                Admin.of(client).status().partitions().stream()
                        .filter(partition -> !partition.coordinator().isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        partition -> partition.coordinator(),
                                        Collectors.counting()));
        String name = Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        return Integer.parseInt(name.substring("n".length()));
    }
}
