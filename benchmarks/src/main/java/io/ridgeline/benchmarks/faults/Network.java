package io.ridgeline.benchmarks.faults;

import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Hosts as network namespaces, on a bridge in the namespace of this process. None of them has a
/// route to anywhere else.
final class Network implements AutoCloseable {
    /// The hosts of a cluster of three.
    static final List<Integer> HOSTS = List.of(1, 2, 3);

    /// The number of the host of the application, which is this process.
    static final int APPLICATION = 100;

    private final List<Integer> created = new ArrayList<>();
    private final List<Process> relays = new ArrayList<>();

    static String address(int host) {
        return "10.53.0." + host;
    }

    void create(List<Integer> hosts) throws IOException {
        if (Processes.run(List.of("ip", "-oneline", "address")).contains("scope global")) {
            throw new IOException("needs a network namespace of its own; use benchmarks/run");
        }
        ip(APPLICATION, "link set lo up");
        ip(APPLICATION, "link add switch up type bridge");
        ip(APPLICATION, "address add %s/24 dev switch".formatted(address(APPLICATION)));
        for (int host : hosts) {
            ip(APPLICATION, "netns add " + namespace(host));
            created.add(host);
            ip(
                    APPLICATION,
                    "link add port%d up master switch type veth peer eth0 netns %s"
                            .formatted(host, namespace(host)));
            ip(host, "link set lo up");
            ip(host, "link set eth0 up");
            ip(host, "address add %s/24 dev eth0".formatted(address(host)));
        }
    }

    /// Routes the packets between two groups of hosts through `delay-relay`. The groups may be the
    /// same.
    void delay(Path program, Duration roundTrip, List<Integer> these, List<Integer> those)
            throws IOException {
        List<Integer> all = Stream.concat(these.stream(), those.stream()).distinct().toList();
        String device = "far" + relays.size() + "-";
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "" + roundTrip.toNanos() / 2_000));
        all.forEach(host -> command.add(device + host));
        relays.add(Processes.startPiped(command));
        if (relays.getLast().inputReader().readLine() == null) {
            throw new IOException("the relay cannot create its TUN devices");
        }
        for (int host : all) {
            if (host != APPLICATION) {
                ip(APPLICATION, "link set %s%d netns %s".formatted(device, host, namespace(host)));
            }
            ip(host, "link set %s%d up".formatted(device, host));
            for (int peer : these.contains(host) ? those : these) {
                if (peer != host) {
                    ip(
                            host,
                            "route add %s dev %s%d src %s"
                                    .formatted(address(peer), device, host, address(host)));
                }
            }
        }
    }

    static List<Integer> othersThan(int host) {
        return HOSTS.stream().filter(each -> each != host).toList();
    }

    /// Drops packets at their receiver, so that the sender does not notice.
    void drop(int from, int to, int percent) throws IOException {
        String chance = percent == 100 ? "" : "numgen random mod 100 < " + percent;
        nft(
                to,
                "add table ip faults; add chain ip faults lossy { type filter hook input priority 0; }; add rule ip faults lossy ip saddr %s %s drop"
                        .formatted(address(from), chance));
    }

    void heal() throws IOException {
        nft(APPLICATION, "flush ruleset");
        for (int host : created) {
            nft(host, "flush ruleset");
        }
    }

    /// {@return a command line that runs a program on a host}
    static List<String> on(int host, List<String> command) {
        List<String> line = new ArrayList<>();
        if (host != APPLICATION) {
            line.addAll(List.of("ip", "netns", "exec", namespace(host)));
        }
        line.addAll(command);
        return line;
    }

    private static String namespace(int host) {
        return "ridgeline-faults-" + ProcessHandle.current().pid() + "-" + host;
    }

    private static void ip(int host, String arguments) throws IOException {
        Processes.run(on(host, List.of(("ip " + arguments).split(" "))));
    }

    private static void nft(int host, String rules) throws IOException {
        Processes.run(on(host, List.of("nft", rules)));
    }

    @Override
    public void close() throws IOException {
        relays.forEach(Processes::stop);
        while (!created.isEmpty()) {
            ip(APPLICATION, "netns delete " + namespace(created.removeLast()));
        }
    }
}
