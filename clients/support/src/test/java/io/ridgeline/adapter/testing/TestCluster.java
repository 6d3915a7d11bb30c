package io.ridgeline.adapter.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Real nodes that the tests of a module share. They start on first use and end with the JVM. One
/// node is a [TestNode]. Several are processes, because the tests freeze and kill them.
public final class TestCluster {
    /// The limit for anything that must happen eventually.
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Also keeps a failed start, or each test would start another cluster.
    private static final Map<Integer, CompletableFuture<TestCluster>> BY_SIZE =
            new ConcurrentHashMap<>();

    private static final long FROZEN_MILLIS = 300;

    private final String servers;
    private final @Nullable LocalRidgeline processes;
    private final RidgelineClient client;

    private TestCluster(int size) {
        if (size == 1) {
            TestNode node = TestNode.start(null);
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            processes = null;
            servers = node.servers();
        } else {
            processes = LocalRidgeline.builder().nodes(size).start();
            servers = processes.servers();
        }
        client =
                RidgelineClient.builder()
                        .servers(servers())
                        .timeout(PATIENCE)
                        .readTimeout(PATIENCE)
                        .build();
        warmUp();
    }

    public static TestCluster ofSize(int size) {
        return BY_SIZE.computeIfAbsent(
                        size,
                        key -> CompletableFuture.completedFuture(key).thenApply(TestCluster::new))
                .join();
    }

    /// {@return a partition key without events}
    public static String newContext() {
        return "test-" + UUID.randomUUID();
    }

    public String servers() {
        return servers;
    }

    public RidgelineClient client() {
        return client;
    }

    /// The suites have short timeouts, which a node must not spend on catching up or loading
    /// classes.
    private void warmUp() {
        String key = newContext();
        client.append(key).event("Probe", "{}").send();
        for (String server : servers().split(",", -1)) {
            CompletableFuture<RecordedEvent> delivered = new CompletableFuture<>();
            try (RidgelineClient direct = RidgelineClient.connect(server)) {
                Subscription subscription =
                        direct.subscribe(Source.key(key)).start(delivered::complete);
                assertThat(delivered).succeedsWithin(PATIENCE);
                subscription.close();
            }
        }
    }

    /// Runs a `ridgeline` command that must succeed, and returns its output.
    public static String ridgeline(String... arguments) {
        return run(
                Stream.concat(
                                Stream.of(LocalRidgeline.findCommand().toString()),
                                Stream.of(arguments))
                        .toList());
    }

    /// Runs a program that must succeed, and returns its output.
    public static String run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.onExit().join().exitValue())
                    .as("exit code after:%n%s", output)
                    .isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Splits the partition of a key, and waits until its children have begun.
    public void splitPartitionOf(String key) {
        int parent = client.end(Source.key(key)).partitions().firstKey();
        Admin.of(client).changeLayout(LayoutChange.split(parent));
        await().atMost(PATIENCE)
                .until(() -> client.end(Source.key(key)).partitions().firstKey() != parent);
    }

    /// Freezes the coordinator of a key's partition, and kills it with SIGKILL a moment later. The
    /// caller's next requests are therefore in flight when it dies, and cannot succeed without a
    /// takeover.
    public Outage killCoordinatorOf(String key) {
        int number = client.end(Source.key(key)).partitions().firstKey();
        NodeStatus.Partition before =
                await().atMost(PATIENCE)
                        .until(() -> partition(number), it -> !it.coordinator().isEmpty());
        ProcessHandle victim = process(before.coordinator());
        run(List.of("sh", "-c", "kill -STOP " + victim.pid()));
        CompletableFuture.delayedExecutor(FROZEN_MILLIS, TimeUnit.MILLISECONDS)
                .execute(victim::destroyForcibly);
        return new Outage(before, victim);
    }

    private NodeStatus.Partition partition(int number) {
        return Admin.of(client).status().partitions().stream()
                .filter(it -> it.partition() == number)
                .findFirst()
                .orElseThrow();
    }

    private Path folder() {
        return Objects.requireNonNull(processes, "a single node cannot be killed").folder();
    }

    private ProcessHandle process(String node) {
        try {
            String pid = Files.readString(folder().resolve(node + "/data/storage-file/lock"));
            return ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The time during which a killed coordinator is down.
    public final class Outage {
        private final NodeStatus.Partition before;
        private final ProcessHandle victim;

        private Outage(NodeStatus.Partition before, ProcessHandle victim) {
            this.before = before;
            this.victim = victim;
        }

        /// Checks that another node has taken over, and restarts the killed one.
        public void end() {
            await().atMost(PATIENCE).until(() -> !victim.isAlive());
            await().atMost(PATIENCE)
                    .until(() -> partition(before.partition()).epoch() > before.epoch());
            ridgeline("dev", "restart", before.coordinator(), "--data", folder().toString());
            warmUp();
        }
    }
}
