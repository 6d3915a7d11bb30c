package io.ridgeline.benchmarks.faults;

import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/// The ways in which a host falls sick. Both followers are tried, since the application may read
/// from either.
enum HostFault {
    NONE,
    DISK_200MS,
    DISK_1S,
    FOLLOWER_A_DISK_1S,
    FOLLOWER_B_DISK_1S,
    LOSS,
    FOLLOWER_A_LOSS,
    FOLLOWER_B_LOSS,
    PAUSES,
    ONE_LINK_CUT,
    CUT_FROM_PEERS,
    CUT_FROM_CLIENT,
    ROLLING_RESTART;

    private static final int LOSS_PERCENT = 10;
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration AFTER_RESTART = Duration.ofSeconds(5);

    /// Causes the fault, and blocks while it lasts.
    ///
    /// @param coordinator the host that coordinates the most partitions
    void inflict(Hosts hosts, int coordinator, Duration duration) throws IOException {
        Instant end = Instant.now().plus(duration);
        Network network = hosts.network();
        int first = Network.othersThan(coordinator).getFirst();
        int second = Network.othersThan(coordinator).getLast();
        switch (this) {
            case NONE -> {}
            case DISK_200MS -> hosts.slowDisk(coordinator, Duration.ofMillis(200));
            case DISK_1S -> hosts.slowDisk(coordinator, Duration.ofSeconds(1));
            case FOLLOWER_A_DISK_1S -> hosts.slowDisk(first, Duration.ofSeconds(1));
            case FOLLOWER_B_DISK_1S -> hosts.slowDisk(second, Duration.ofSeconds(1));
            case LOSS -> lose(network, coordinator);
            case FOLLOWER_A_LOSS -> lose(network, first);
            case FOLLOWER_B_LOSS -> lose(network, second);
            case PAUSES -> {
                while (Instant.now().isBefore(end)) {
                    hosts.pause(coordinator, PAUSE);
                    Processes.pause(PAUSE);
                }
            }
            case ONE_LINK_CUT -> network.drop(first, coordinator, 100);
            case CUT_FROM_PEERS -> {
                network.drop(first, coordinator, 100);
                network.drop(second, coordinator, 100);
            }
            case CUT_FROM_CLIENT -> network.drop(Network.APPLICATION, coordinator, 100);
            case ROLLING_RESTART -> {
                for (int host : Network.HOSTS) {
                    hosts.restart(host);
                }
                end = Instant.now().plus(AFTER_RESTART);
            }
        }
        Processes.pause(Duration.between(Instant.now(), end));
    }

    private static void lose(Network network, int host) throws IOException {
        for (int peer : Network.othersThan(host)) {
            network.drop(peer, host, LOSS_PERCENT);
            network.drop(host, peer, LOSS_PERCENT);
        }
        network.drop(Network.APPLICATION, host, LOSS_PERCENT);
        network.drop(host, Network.APPLICATION, LOSS_PERCENT);
    }

    /// {@return the time after which the application should not notice the fault any more}
    Duration grace() {
        return Duration.ofSeconds(this == ROLLING_RESTART ? 0 : 10);
    }

    /// {@return the limit for each p99}
    long limitMillis(long healthyMillis) {
        return Math.max(this == ROLLING_RESTART ? 250 : 100, 5 * healthyMillis);
    }

    String description() {
        return switch (this) {
            case NONE -> "none";
            case DISK_200MS -> "the coordinator syncs in 200 ms";
            case DISK_1S -> "the coordinator syncs in 1 s";
            case FOLLOWER_A_DISK_1S -> "one follower syncs in 1 s";
            case FOLLOWER_B_DISK_1S -> "the other follower syncs in 1 s";
            case LOSS -> "the coordinator loses 10 % of its packets";
            case FOLLOWER_A_LOSS -> "one follower loses 10 %";
            case FOLLOWER_B_LOSS -> "the other follower loses 10 %";
            case PAUSES -> "the coordinator is paused half of each second";
            case ONE_LINK_CUT -> "one link is cut in one direction";
            case CUT_FROM_PEERS -> "the coordinator is cut from its peers";
            case CUT_FROM_CLIENT -> "the coordinator is cut from the client";
            case ROLLING_RESTART -> "rolling restart, as a whole";
        };
    }

    /// {@return the name on the command line}
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
