package io.ridgeline.benchmarks.faults;

import io.ridgeline.admin.Admin;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Checks that load alone moves no coordinator (U3).
@Command(
        name = "benchmarks/run --full-load",
        description =
                "Saturates three healthy hosts with commands and a group. Needs root, gcc, iproute2, nftables, and disk space for three copies of the events. Exits with 1, and keeps the nodes' files, if a coordinator moves, a command fails, or the group or a node stops.")
public final class FullLoadCheck implements Callable<Integer> {
    private static final int CALLERS = 64;
    private static final int EVENTS_PER_STREAM = 10;
    private static final String DATA = "x".repeat(256);

    /// The oldest node of a new cluster gets the partitions back that another one took over first.
    private static final Duration HAND_BACK = Duration.ofSeconds(40);

    @Option(names = "--checkout", required = true, hidden = true)
    private Path checkout = Path.of("");

    @Option(names = "--minutes", description = "(${DEFAULT-VALUE})")
    private int minutes = 60;

    @Option(names = "--help", usageHelp = true, description = "prints this text")
    boolean wantsHelp;

    private final LongAdder commands = new LongAdder();
    private final LongAdder deliveries = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private volatile boolean isOver;
    private volatile boolean hasPassed;

    private FullLoadCheck() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FullLoadCheck()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (minutes < 1) {
            System.err.println("--minutes must be at least 1");
            return 2;
        }
        Path work = Hosts.createWorkFolder(checkout);
        Hosts hosts = new Hosts(checkout, work);
        hosts.closeAtExit(() -> !hasPassed);
        hosts.start(Duration.ZERO, false);
        Processes.pause(HAND_BACK);
        RidgelineClient client = hosts.connect();
        Map<Integer, Long> epochs = epochs(client);
        var _ = client.group("projection").start(_ -> deliveries.increment());
        List<Thread> callers = new ArrayList<>();
        for (int caller = 0; caller < CALLERS; caller++) {
            String prefix = "caller-" + caller + "-";
            callers.add(Thread.startVirtualThread(() -> runCommands(client, prefix)));
        }

        System.out.println(
                "| minute | commands a second | deliveries a second | failed | partitions with a new epoch |");
        System.out.println("| --- | --- | --- | --- | --- |");
        boolean isMet = true;
        for (int minute = 1; minute <= minutes; minute++) {
            Processes.pause(Duration.ofMinutes(1));
            hosts.requireAllRunning();
            Map<Integer, Long> before = epochs;
            epochs = epochs(client);
            long moved =
                    epochs.entrySet().stream()
                            .filter(each -> !each.getValue().equals(before.get(each.getKey())))
                            .count();
            long failed = failures.sumThenReset();
            long succeeded = commands.sumThenReset();
            long delivered = deliveries.sumThenReset();
            isMet &= moved + failed == 0 && succeeded > 0 && delivered > 0;
            System.out.printf(
                    "| %d | %,d | %,d | %,d | %d |%n",
                    minute, succeeded / 60, delivered / 60, failed, moved);
        }
        isOver = true;
        for (Thread caller : callers) {
            caller.join();
        }
        hasPassed = isMet && failures.sum() == 0;
        return hasPassed ? 0 : 1;
    }

    private void runCommands(RidgelineClient client, String prefix) {
        for (long number = 0; !isOver; number++) {
            try {
                Applications.command(client, prefix + number / EVENTS_PER_STREAM, DATA);
                commands.increment();
            } catch (RuntimeException e) {
                System.err.println("a command has failed: " + e);
                failures.increment();
            }
        }
    }

    /// Unlike its coordinator, the epoch of a partition also shows a move there and back.
    private static Map<Integer, Long> epochs(RidgelineClient client) {
        return Admin.of(client).status().partitions().stream()
                .collect(Collectors.toMap(each -> each.partition(), each -> each.epoch()));
    }
}
