package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.Position;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Example;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;

/// Runs four instances of the example `postgres-projection` beside writers, and kills, freezes and
/// stops them. Meanwhile, a partition is split and a stream is trimmed. In the end, its tables must
/// have every amount once; an event out of order would be missing. A [JobQueue] gets the same
/// events.
final class Projections implements AutoCloseable {
    private static final int INSTANCES = 4;
    private static final int WRITERS = 3;
    private static final int ACCOUNTS = 40;
    private static final int MEANINGFUL_COUNT = 100;
    private static final String TRIMMED = "account-trimmed";
    private static final List<String> GROUPS = List.of("type-totals.v1", "account-totals.v1");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TestDatabase server;
    private final Map<String, String> database;
    private final Command example;
    private final RidgelineClient client;
    private final List<Command.Running> instances = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final Map<String, Long> amounts = new ConcurrentSkipListMap<>();
    private final JobQueue jobs;
    private final Set<UUID> ids = ConcurrentHashMap.newKeySet();
    private final AtomicInteger appends = new AtomicInteger();
    private volatile boolean finishing;

    Projections(Path folder, String addresses, int partitions, Random seeds) throws Exception {
        server = TestDatabase.start(folder.resolve("totals"), Map.of());
        database = TestDatabase.with(server.newSettings(), "schema", "public");
        String url = database.get("url") + "?user=" + database.get("username");
        example =
                new Example("postgres-projection", folder, HikariDataSource.class, NullMarked.class)
                        .command("com.example.totals.Main", addresses, url);
        client = RidgelineClient.connect(addresses);
        Stream.generate(example::start).limit(INSTANCES).forEach(instances::add);
        eventually(() ->
                GROUPS.stream()
                        .allMatch(
                                group -> client.groups().status(group).memberCount() == INSTANCES));
        jobs = new JobQueue(addresses);
        for (int i = 0; i < WRITERS; i++) {
            Random random = new Random(seeds.nextLong());
            repeat(() -> {
                append("account-" + random.nextInt(ACCOUNTS), 1 + random.nextInt(1_000_000));
                TimeUnit.MILLISECONDS.sleep(5);
            });
        }
        Random faults = new Random(seeds.nextLong());
        repeat(() -> disturb(faults));
        tasks.add(threads.submit(() -> splitAndTrim(partitions)));
    }

    private interface Step {
        void run() throws Exception;
    }

    private void repeat(Step step) {
        tasks.add(
                threads.submit(() -> {
                    while (!finishing) {
                        step.run();
                    }
                    return null;
                }));
    }

    private static void eventually(Callable<Boolean> step) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(e ->
                        e instanceof RefusedException
                                || e instanceof IndeterminateException
                                || e instanceof NotFoundException)
                .until(step);
    }

    private void append(String stream, long amount) {
        EventData event = EventData.json("Deposited", Long.toString(amount));
        Append append = client.append(stream).event(event);
        eventually(() -> append.send() != null);
        if (!stream.equals(TRIMMED)) {
            ids.add(event.id());
        }
        amounts.merge(stream, amount, Long::sum);
        appends.incrementAndGet();
    }

    /// Whether the jobs get the trimmed events is a race. A projection that is catching up would
    /// refuse to go on without them.
    private void splitAndTrim(int partitions) {
        for (int i = 0; i < 20; i++) {
            append(TRIMMED, 0);
        }
        append(TRIMMED, 7);
        awaitProjections();
        eventually(() -> client.trim(TRIMMED).keepLast(1).send() != null);
        int ofGroups = Slots.slotOf("$groups") * partitions / Slots.COUNT;
        eventually(() -> {
            if (!client.lineage().childrenOf(ofGroups).isEmpty()) {
                return true;
            }
            Admin.of(client).changeLayout(LayoutChange.split(ofGroups));
            return false;
        });
    }

    private void disturb(Random random) throws Exception {
        TimeUnit.MILLISECONDS.sleep(1_000 + random.nextInt(3_000));
        jobs.replaceMember(random);
        int victim = random.nextInt(INSTANCES);
        Command.Running instance = instances.get(victim);
        assertThat(instance.process().isAlive()).as(instance.err()).isTrue();
        String signal = List.of("KILL", "TERM", "STOP").get(random.nextInt(3));
        System.out.println("chaos: SIG" + signal + " for instance " + victim);
        instance.signal(signal);
        if (signal.equals("STOP")) {
            // Long enough to be replaced, or not.
            TimeUnit.MILLISECONDS.sleep(4_000 + random.nextInt(5_000));
            instance.signal("CONT");
        } else {
            instance.await(PATIENCE);
            instances.set(victim, example.start());
        }
    }

    private void awaitProjections() {
        for (String group : GROUPS) {
            eventually(() -> {
                client.group(group).await(Position.START, PATIENCE);
                return true;
            });
        }
    }

    /// Ends the load, and checks the tables.
    void finish() throws Exception {
        eventually(() -> appends.get() >= MEANINGFUL_COUNT);
        finishing = true;
        for (Future<?> task : tasks) {
            task.get(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        awaitProjections();
        assertThat(
                        TestDatabase.query(
                                database,
                                "SELECT string_agg(name || '=' || amount, ', ' ORDER BY name COLLATE \"C\") FROM account_totals_v1.total"))
                .isEqualTo(
                        amounts.entrySet().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(", ")));
        assertThat(TestDatabase.query(database, "SELECT amount FROM type_totals_v1.total"))
                .isEqualTo(
                        Long.toString(amounts.values().stream().mapToLong(Long::longValue).sum()));
        eventually(() -> jobs.drain(client, PATIENCE));
        jobs.requireHandled(ids);
        System.out.println("chaos: both groups have counted " + appends + " events once");
    }

    @Override
    public void close() {
        finishing = true;
        threads.shutdownNow();
        threads.close();
        instances.forEach(Command.Running::close);
        jobs.close();
        client.close();
        server.close();
    }
}
