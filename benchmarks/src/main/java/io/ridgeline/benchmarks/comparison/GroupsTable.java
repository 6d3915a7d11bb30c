package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures the targets of consumer groups. The sides of each ratio take turns.
final class GroupsTable {
    private static final int NODES = 3;
    private static final int TURNS = 5;
    private static final int REPLAYED_EVENTS = 400_000;
    private static final int REPLAYED_STREAMS = 1_000;
    private static final int APPENDS_AT_ONCE = 2_000;
    private static final int SLEEPING_MEMBERS = 8;
    private static final String JOBS = "jobs";
    private static final int SLEEPERS_EVENTS = 100_000;
    private static final int IDLE_GROUPS = 1_000;
    private static final int MEMBERS_PER_CLIENT = 50;
    private static final int BACKLOG = 1_000_000;
    private static final int EVENTS_PER_APPEND = 500;
    private static final GroupMember.Listener QUIET = new GroupMember.Listener() {};
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// Longer than the 30 seconds after which a group passes the events of others.
    private static final Duration IDLE = Duration.ofSeconds(35);

    private final Path root;
    private final Path folder;
    private final Duration turn;
    private final StringBuilder rows = new StringBuilder();
    private int groups;

    /// @param seconds twice the length of a turn
    GroupsTable(Path root, Path folder, int seconds) {
        this.root = root;
        this.folder = folder;
        turn = Duration.ofMillis(500L * seconds);
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        rows.append(
                "| | measured | compared with | result | target |\n| --- | --- | --- | --- | --- |\n");
        try (RidgelineCluster cluster = start("members", NODES);
                RidgelineClient client = cluster.connect()) {
            fillForReplays(client);
            compareWithSubscription(client);
            compareSleepers(
                    "eight members whose handler sleeps 5 ms, compared with one",
                    client,
                    Group::shared);
            fill(client, JOBS, SLEEPERS_EVENTS);
            compareSleepers(
                    "the same in a group by event, on one stream",
                    client,
                    group -> group.source(Source.stream(JOBS)).byEvent());
            measurePause(cluster, client, "KILL", "killed", "2 s");
            measurePause(cluster, client, "STOP", "frozen", "10 s");
            measureBacklog(cluster, client);
        }
        compareIdleGroups();
        return rows.toString();
    }

    private RidgelineCluster start(String name, int nodes) throws IOException {
        return RidgelineCluster.trained(
                root, Files.createDirectory(folder.resolve(name)), nodes, 1);
    }

    private static void fill(RidgelineClient client, String stream, int events) {
        for (int appended = 0; appended < events; appended += EVENTS_PER_APPEND) {
            Append append = client.append(stream);
            IntStream.range(0, EVENTS_PER_APPEND).forEach(_ -> append.event("Measured", "{}"));
            append.send();
        }
    }

    private String newName() {
        return "group-" + groups++;
    }

    private static void fillForReplays(RidgelineClient client) {
        byte[] data = new byte[256];
        for (int first = 0; first < REPLAYED_EVENTS; first += APPENDS_AT_ONCE) {
            IntStream.range(first, first + APPENDS_AT_ONCE)
                    .mapToObj(number ->
                            client.append("bench-" + number % REPLAYED_STREAMS)
                                    .event(EventData.of("Measured", "", data))
                                    .sendAsync())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void compareWithSubscription(RidgelineClient client) throws IOException {
        Turns.Side[] sides = {
            _ -> replay(client, client.group(newName()).exclusive()),
            _ -> replay(client, client.group(newName()).shared()),
            _ ->
                    replay(seen ->
                            client.subscribe(Source.all()).unordered().start(_ -> seen.countDown())
                                    ::close)
        };
        Turns.take("warm-up", TURNS, sides);
        List<Measurement> medians =
                Turns.take("exclusive, shared, a subscription", 2 * TURNS, sides);
        double plain = medians.getLast().perSecond();
        for (int side = 0; side < 2; side++) {
            double ours = medians.get(side).perSecond();
            rows.append(
                    "| one member of %s group with an empty handler, compared with a plain subscription | %,.0f/s | %,.0f/s | %.2f | 0.70 |%n"
                            .formatted(
                                    side == 0 ? "an exclusive" : "a shared",
                                    ours,
                                    plain,
                                    ours / plain));
        }
    }

    private static Measurement replay(RidgelineClient client, Group group) throws IOException {
        String name = group.create().status().name();
        Measurement replay = replay(seen -> group.start(_ -> seen.countDown())::close);
        client.groups().delete(name, false);
        return replay;
    }

    /// @param start begins to read, and returns the way to stop
    private static Measurement replay(Function<CountDownLatch, Runnable> start) throws IOException {
        CountDownLatch seen = new CountDownLatch(REPLAYED_EVENTS);
        long began = System.nanoTime();
        Runnable stop = start.apply(seen);
        await(seen);
        Measurement replay =
                new Measurement(REPLAYED_EVENTS * 1e9 / (System.nanoTime() - began), 0);
        stop.run();
        return replay;
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            if (!latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(latch.getCount() + " events have not arrived");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private void compareSleepers(
            String row, RidgelineClient client, UnaryOperator<Group> definition)
            throws IOException {
        List<Measurement> medians =
                Turns.take(
                        "eight members, one",
                        3,
                        _ -> sleep(client, definition, SLEEPING_MEMBERS),
                        _ -> sleep(client, definition, 1));
        double eight = medians.getFirst().perSecond();
        double one = medians.getLast().perSecond();
        rows.append(
                "| %s | %,.0f/s | %,.0f/s | %.2f | 7 |%n".formatted(row, eight, one, eight / one));
    }

    private Measurement sleep(RidgelineClient client, UnaryOperator<Group> definition, int count)
            throws IOException {
        String name = newName();
        LongAdder handled = new LongAdder();
        List<GroupMember> members =
                Stream.generate(() ->
                                definition
                                        .apply(client.group(name))
                                        .start(_ -> {
                                            Thread.sleep(5);
                                            handled.increment();
                                        }))
                        .limit(count)
                        .toList();
        Processes.pause(Duration.ofSeconds(1));
        long before = handled.sum();
        long began = System.nanoTime();
        Processes.pause(turn);
        Measurement rate =
                new Measurement((handled.sum() - before) * 1e9 / (System.nanoTime() - began), 0);
        members.forEach(GroupMember::close);
        client.groups().delete(name, false);
        return rate;
    }

    /// The time from a signal until a standby has handled an event that was appended right after
    /// it.
    private void measurePause(
            RidgelineCluster cluster,
            RidgelineClient client,
            String signal,
            String kind,
            String target)
            throws IOException {
        double longest = 0;
        for (int round = 0; round < 3; round++) {
            String name = newName();
            client.group(name).streamPrefix(name + "-").create();
            Process victim =
                    Processes.start(
                            List.of(
                                    Processes.java(),
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    GroupVictim.class.getName(),
                                    cluster.servers(),
                                    name),
                            folder.resolve(name));
            Processes.awaitReady(
                    "a member", victim, () -> client.groups().status(name).memberCount() == 1);
            CountDownLatch seen = new CountDownLatch(1);
            try (GroupMember _ = client.group(name).start(_ -> seen.countDown())) {
                long began = System.nanoTime();
                Processes.signal(victim, signal);
                client.append(name + "-1").event("Measured", "{}").send();
                await(seen);
                longest = Math.max(longest, (System.nanoTime() - began) / 1e9);
            } finally {
                victim.destroyForcibly();
            }
            client.groups().delete(name, false);
        }
        rows.append(
                "| longest of three pauses of a %s member's streams | %.2f s | – | – | %s |%n"
                        .formatted(kind, longest, target));
    }

    /// The other streams are written during the retry, and each write is awaited.
    private void measureBacklog(RidgelineCluster cluster, RidgelineClient client)
            throws IOException {
        String name = newName();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        CountDownLatch behind = new CountDownLatch(BACKLOG);
        Semaphore others = new Semaphore(0);
        GroupHandler handler =
                event -> {
                    if (!event.stream().equals("backlog-long")) {
                        others.release();
                    } else if (isBroken.get()) {
                        throw new IOException("broken");
                    } else {
                        behind.countDown();
                    }
                };
        double bytes = 0;
        double longest = 0;
        try (GroupMember _ =
                client.group(name)
                        .streamPrefix("backlog-")
                        .shared()
                        .attempts(1)
                        .listener(QUIET)
                        .start(handler)) {
            fill(client, "backlog-long", BACKLOG);
            client.group(name)
                    .await(
                            client.append("backlog-other")
                                    .event("Measured", "{}")
                                    .send()
                                    .position(),
                            PATIENCE);
            isBroken.set(false);
            client.groups().retry(name, ParkedSelection.ALL);
            for (long deadline = System.nanoTime() + PATIENCE.toNanos();
                    behind.getCount() > 0 && System.nanoTime() - deadline < 0; ) {
                others.drainPermits();
                long began = System.nanoTime();
                client.append("backlog-other").event("Measured", "{}").send();
                others.acquireUninterruptibly();
                longest = Math.max(longest, (System.nanoTime() - began) / 1e6);
                bytes =
                        Math.max(
                                bytes,
                                cluster.counter("ridgeline_memory_used_bytes{use=\"groups\""));
            }
            await(behind);
        }
        rows.append(
                "| memory for the million events behind a parked one, while they are retried | %.1f MiB | – | – | bounded |%n| longest delay of another stream meanwhile | %.0f ms | – | – | it goes on |%n"
                        .formatted(bytes / (1 << 20), longest));
    }

    private void compareIdleGroups() throws IOException {
        List<RidgelineClient> clients = new ArrayList<>();
        try (RidgelineCluster with = start("with-groups", 1);
                RidgelineCluster without = start("without-groups", 1);
                AppendLoad load = new AppendLoad(with);
                AppendLoad plainLoad = new AppendLoad(without)) {
            for (int i = 0; i < IDLE_GROUPS; i++) {
                if (i % MEMBERS_PER_CLIENT == 0) {
                    clients.add(with.connect());
                }
                Group group = clients.getLast().group(newName()).shared();
                (i % 2 == 0 ? group.streamPrefix("none" + i + "-") : group.type("None" + i))
                        .listener(QUIET)
                        .start(_ -> {});
            }
            Turns.Side[] sides = {_ -> load.append(64, turn), _ -> plainLoad.append(64, turn)};
            Turns.take("warm-up", TURNS, sides);
            List<Measurement> medians = Turns.take("with idle groups, without", 2 * TURNS, sides);
            // Seconds for 100,000 appends.
            double ours = 10 * medians.getFirst().cpuSeconds();
            double theirs = 10 * medians.getLast().cpuSeconds();
            rows.append(
                    "| CPU time for an append, 64 callers, with 1,000 groups whose filters match nothing, compared with none | %.1f µs | %.1f µs | %.2f | at most 1.2 |%n"
                            .formatted(ours, theirs, ours / theirs));
            Processes.pause(Duration.ofSeconds(3));
            Position before = clients.getFirst().end(Source.all());
            double cpuSeconds = with.cpuSeconds();
            Processes.pause(IDLE);
            double share = (with.cpuSeconds() - cpuSeconds) / IDLE.toSeconds();
            rows.append(
                    "| writes of that node while it is idle for 35 s | %s | – | – | none |%n| its use of one core meanwhile | %.0f%% | – | – | – |%n"
                            .formatted(
                                    before.equals(clients.getFirst().end(Source.all()))
                                            ? "none"
                                            : "some",
                                    100 * share));
        } finally {
            clients.forEach(RidgelineClient::close);
        }
    }
}
