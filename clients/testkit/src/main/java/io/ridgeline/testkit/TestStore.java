package io.ridgeline.testkit;

import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.testkit.internal.Cluster;
import io.ridgeline.testkit.internal.Hosts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A real node or cluster for tests, on temporary files and on ports of the loopback interface.
/// [RidgelineTest] provides one for JUnit. Without that:
///
/// ```java
/// try (TestStore store = TestStore.start()) {
///     store.client().append("cart-1").event("Opened", "{}").send();
/// }
/// ```
///
/// On Java 25 or later, the nodes run in this JVM, with a class loader of their own. On an older
/// Java, they run in a child process, which needs a Java 25 on the machine and ends with this JVM.
///
/// Nodes are numbered from 1. All methods block. Thread-safe.
public final class TestStore implements AutoCloseable {
    private static final int NODES_MAX = 7;
    private static final int STOPS_MAX = 1_000;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /// The commit times in ordinals end in 2091.
    private static final Instant TIME_MAX = Instant.parse("2090-01-01T00:00:00Z");

    private final Cluster cluster;
    private final RidgelineClient client;
    private final List<RidgelineClient> clients = new CopyOnWriteArrayList<>();
    private final Clock clock = ((InstantSource) this::now).withZone(ZoneOffset.UTC);
    private volatile Duration lead = Duration.ZERO;
    private boolean isClosed;

    /// @param cluster whose nodes run
    TestStore(Cluster cluster) {
        this.cluster = cluster;
        client = attach(RidgelineClient.connect(cluster.servers()));
    }

    /// {@return a started store with one node}
    ///
    /// @throws IllegalStateException if it cannot start
    public static TestStore start() {
        return builder().start();
    }

    /// {@return a builder for one node with four partitions}
    public static Builder builder() {
        return new Builder();
    }

    /// {@return the addresses for a client, separated by commas} They stay the same until the store
    /// is closed.
    public String servers() {
        return cluster.servers();
    }

    /// {@return a client that is [attached][#attach], and closed with the store}
    public RidgelineClient client() {
        return client;
    }

    /// Makes another client of this store use its [#clock], and start afresh at each [#reset]. The
    /// client beans of Spring and Quarkus are attached by themselves. The caller closes it.
    ///
    /// @return the same client
    public RidgelineClient attach(RidgelineClient other) {
        ClientHooks.of(other).useClock(clock);
        clients.removeIf(each -> ClientHooks.of(each).isClosed() || each.equals(other));
        clients.add(other);
        return other;
    }

    /// {@return the root of a node's management port} Below it are the HTTP API in `v1/`, the
    /// console in `console/`, and health and metrics in `q/`.
    public URI http(int node) {
        return URI.create("http://" + cluster.managementAddress(checked(node)) + "/");
    }

    /// {@return the folder with the data and the logs of the nodes}
    public Path folder() {
        return cluster.folder();
    }

    /// {@return the log of a node since the last [#reset]}
    public String log(int node) {
        return cluster.log(checked(node));
    }

    /// Ends a node at once. Its connections are cut, it hands nothing over, and requests in flight
    /// get no answer. Its files are closed in order, so unlike `kill -9`, it tears no write.
    ///
    /// @throws IllegalStateException if it does not run
    public synchronized void crash(int node) {
        requireOpen();
        if (!cluster.running().contains(checked(node))) {
            throw new IllegalStateException("node " + node + " does not run");
        }
        cluster.crash(node);
    }

    /// Starts a node with its data and ports, after a [crash][#crash] if it still runs. Once a
    /// majority of the nodes runs, it waits until all of them are ready.
    ///
    /// @throws IllegalStateException if it cannot start
    public synchronized void restart(int node) {
        requireOpen();
        cluster.crash(checked(node));
        cluster.start(List.of(node), lead);
    }

    /// Waits for up to 30 seconds, like [#awaitIdle(Duration)].
    public void awaitIdle() {
        awaitIdle(IDLE_TIMEOUT);
    }

    /// Waits until every consumer group has handled all its events, including those that handlers
    /// append meanwhile, no timer is due, and the projections of all attached clients are ready. It
    /// knows nothing of plain subscriptions, or of work that a handler leaves to another thread.
    ///
    /// @throws AssertionError at once if a group has parked an event, is paused or has stopped, and
    ///   after the timeout if one is still behind. The message names the group and the cause
    public void awaitIdle(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout " + timeout + " is not positive");
        }
        new IdleGroups(client, clients, timeout).await();
    }

    /// {@return the clock of the nodes, in UTC, for the application} It runs like that of the
    /// system, and is ahead of it by the sum of all [advances][#advance].
    public Clock clock() {
        return clock;
    }

    private Instant now() {
        return Instant.now().plus(lead);
    }

    /// Moves the [#clock] of the application and of all nodes ahead. It stops at each timer on the
    /// way until the groups have reacted, so the timers that they set can fire, too. After 1,000
    /// stops, it goes the rest in one step. Finally it waits until retention has deleted the events
    /// that are due. Events that a consumer group has not handled are not due. Timeouts and the
    /// leases of members do not notice the jump.
    ///
    /// @throws AssertionError if a group that has members is still behind 30 seconds after a stop
    /// @throws IllegalArgumentException if the time is negative, or leads beyond 2089
    /// @throws IllegalStateException if no majority of the nodes runs; the clock has not moved then
    public synchronized void advance(Duration time) {
        requireOpen();
        Duration left = Duration.between(now(), TIME_MAX);
        if (time.isNegative() || time.compareTo(left) > 0) {
            throw new IllegalArgumentException(
                    "cannot advance the clock by %s: expected 0 to %d days"
                            .formatted(time, left.toDays()));
        }
        if (!cluster.hasMajority()) {
            throw new IllegalStateException(
                    "cannot advance the clock while only the nodes %s run; restart a majority first"
                            .formatted(cluster.running()));
        }
        Duration target = lead.plus(time);
        try {
            stopAtTimers(target);
        } catch (AccessDeniedException e) {
            // With logins, the store's client cannot see timers, so the clock moves in one step.
        }
        setLead(target);
    }

    private void stopAtTimers(Duration target) {
        // A process may not have set its first timers yet. Other handlers may block on purpose.
        new IdleGroups(client, clients, IDLE_TIMEOUT).awaitProcesses();
        for (int stops = 0; stops < STOPS_MAX; stops++) {
            Duration next =
                    client.timers().list().stream()
                            .filter(timer -> !timer.isPaused())
                            .map(timer -> Duration.between(Instant.now(), timer.dueAt()))
                            .min(Comparator.naturalOrder())
                            .orElse(null);
            if (next == null || next.compareTo(target) > 0) {
                return;
            }
            setLead(Collections.max(List.of(lead, next)));
            new IdleGroups(client, clients, IDLE_TIMEOUT).awaitActive();
        }
    }

    private void setLead(Duration next) {
        lead = next;
        cluster.setLead(next);
    }

    /// Replaces the store with an empty one at the same addresses, in which all nodes run. It has
    /// no events, groups, schemas or rules, and its clock is that of the system again.
    ///
    /// The [attached][#attach] clients start afresh: their caches and the tables of their
    /// projections are empty, their subscriptions begin at the first event, and their members join
    /// new groups.
    ///
    /// @throws IllegalStateException if a handler does not end, or if the store has a
    ///   [folder][Builder#folder] whose data is to be kept
    /// @throws io.ridgeline.client.RidgelineException if a member cannot join the new store
    public synchronized void reset() {
        requireOpen();
        if (!cluster.isTemporary()) {
            throw new IllegalStateException(
                    "cannot reset a store that keeps its events in " + cluster.folder());
        }
        clients.removeIf(each -> ClientHooks.of(each).isClosed());
        new Reset(
                        () -> {
                            cluster.wipe();
                            lead = Duration.ZERO;
                            cluster.start(cluster.nodes(), lead);
                        })
                .run(List.copyOf(clients));
    }

    private int checked(int node) {
        if (!cluster.nodes().contains(node)) {
            throw new IllegalArgumentException(
                    "there is no node " + node + ", expected one of " + cluster.nodes());
        }
        return node;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the store is closed");
        }
    }

    /// Closes its client, and ends the nodes. Deletes the folder if it is a temporary one.
    /// Idempotent.
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            client.close();
            cluster.close();
        }
    }

    /// Configures and starts a store.
    public static final class Builder {
        private final Map<String, String> settings = new TreeMap<>();
        private @Nullable Path folder;
        private int nodes = 1;

        private Builder() {}

        /// Sets the number of nodes, 1 to 7.
        public Builder nodes(int count) {
            if (count < 1 || count > NODES_MAX) {
                throw new IllegalArgumentException(count + " nodes: expected 1 to " + NODES_MAX);
            }
            nodes = count;
            return this;
        }

        /// Sets a configuration key of all nodes, such as `ridgeline.partitions`. The store chooses
        /// names, ports and the storage itself, and has no TLS or tracing.
        public Builder setting(String key, String value) {
            settings.put(key, value);
            return this;
        }

        /// Sets a folder that keeps the events between runs; null for a temporary one.
        public Builder folder(@Nullable Path path) {
            folder = path;
            return this;
        }

        /// Starts the nodes, and waits until all are ready.
        ///
        /// @throws IllegalArgumentException if a setting is one that the store chooses
        /// @throws IllegalStateException if a setting is wrong, if there is no Java 25, or if a
        ///   node fails; the message has the cause
        public TestStore start() {
            Cluster cluster = Cluster.create(Hosts.shared(), nodes, folder, settings);
            try {
                cluster.start(cluster.nodes(), Duration.ZERO);
                return new TestStore(cluster);
            } catch (RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
    }
}
