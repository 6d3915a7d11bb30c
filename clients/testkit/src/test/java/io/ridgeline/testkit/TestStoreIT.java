package io.ridgeline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TestStoreIT {
    /// Threads of the JDK and of the tests.
    private static final String SHARED_THREADS =
            "ForkJoinPool.*|VirtualThread.*|.*-Poller|CompletableFuture.*"
                    + "|awaitility.*|junit-.*|Keep-Alive.*|process reaper.*";

    @Test
    void aNodeHasAllFrontsHealthAndMetrics() throws IOException {
        try (TestStore store = TestStore.start()) {
            store.client().append("cart-1").event("Opened", "{}").send();

            assertThat(get(store, "v1/streams/cart-1")).contains("Opened");
            assertThat(get(store, "console/")).contains("<html");
            assertThat(get(store, "q/health")).contains("\"UP\"", "coordinated", "findings");
            assertThat(get(store, "q/metrics")).contains("ridgeline_append_seconds_count");
            assertThat(store.log(1)).contains("INFO  Node: node", "recovered in");
        }
    }

    @Test
    void theApplicationSeesNoLibraryOfTheNode() {
        for (String name :
                List.of(
                        "io.ridgeline.runtime.node.Node",
                        "io.ridgeline.embedded.NodeHost",
                        "io.vertx.core.Vertx",
                        "io.smallrye.config.SmallRyeConfig",
                        "org.jboss.logmanager.LogManager")) {
            assertThatThrownBy(() -> Class.forName(name))
                    .isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void aRestartedNodeHasItsEventsAndItsPort() {
        try (TestStore store = TestStore.start()) {
            store.client().append("a").event("Before", "{}").send();

            store.crash(1);
            assertClosed(store.http(1).getPort());
            assertThatThrownBy(() -> store.crash(1)).hasMessage("node 1 does not run");
            store.restart(1);

            assertThat(store.client().append("a").event("After", "{}").send().lastVersion())
                    .isOne();
        }
    }

    @Test
    void aClusterLosesNoEventWhenItsNodesCrash() {
        try (TestStore store = TestStore.builder().nodes(3).start()) {
            RidgelineClient client = store.client();
            for (int node = 1; node <= 3; node++) {
                store.crash(node);
                client.append("a").event("Without" + node, "{}").send();
                store.restart(node);
            }
            List.of(1, 2, 3).forEach(store::crash);
            List.of(3, 2).forEach(store::restart);

            assertThat(client.read(Source.stream("a")).linearizable().stream())
                    .extracting(RecordedEvent::type)
                    .containsExactly("Without1", "Without2", "Without3");
            assertThat(store.log(2))
                    .contains("node n2 of cluster")
                    .doesNotContain("node n1 of", "handed over", "ERROR");
        }
    }

    @Test
    void aFolderKeepsTheEventsBetweenRuns(@TempDir Path folder) {
        for (int run = 0; run < 2; run++) {
            try (TestStore store = TestStore.builder().nodes(3).folder(folder).start()) {
                assertThat(store.client().append("a").event("A", "{}").send().lastVersion())
                        .isEqualTo(run);
                assertThatThrownBy(store::reset).hasMessageContaining("keeps its events");
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aClosedStoreLeavesNoThreadPortOrFile() throws IOException {
        // The first run also loads the jars and starts the threads of the JDK.
        useEveryFeature();
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        Set<String> files = openFiles();

        Path folder = useEveryFeature();

        assertThat(folder).doesNotExist();
        assertThat(threads)
                .filteredOn(thread -> thread.getName().startsWith("SmallRye Fault Tolerance"))
                .singleElement()
                .matches(Thread::isDaemon, "does not keep the JVM alive");
        // Netty and gRPC end their global threads after a second.
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> {
                    assertThat(Thread.getAllStackTraces().keySet())
                            .filteredOn(thread -> !threads.contains(thread))
                            .extracting(Thread::getName)
                            .allMatch(name -> name.matches(SHARED_THREADS));
                    assertThat(openFiles()).isSubsetOf(files);
                });
    }

    private static Path useEveryFeature() throws IOException {
        try (TestStore store = TestStore.builder().nodes(3).start()) {
            RidgelineClient client = store.client();
            try (GroupMember member = client.group("all").start(event -> {})) {
                client.appendAcross(
                                client.append("a").event("A", "{}"),
                                client.append("b").event("B", "{}"))
                        .send();
                client.retention().set(RetentionRule.ofPrefix("a").withMaxAge(Duration.ofDays(1)));
                store.awaitIdle();
                store.advance(Duration.ofDays(2));
                assertThat(get(store, "v1/streams")).contains("\"b\"");
                store.restart(2);
                assertThat(member.done()).isNotDone();
            }
            return store.folder();
        }
    }

    /// Sockets are listed by their inodes, which are not reused.
    private static Set<String> openFiles() throws IOException {
        Set<String> targets = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path each : descriptors.toList()) {
                try {
                    String target = Files.readSymbolicLink(each).toString();
                    // Selectors have no names, so their descriptors stand for them.
                    targets.add(target.startsWith("anon_inode") ? target + each : target);
                } catch (IOException e) {
                    // It was closed since the folder was listed.
                }
            }
        }
        targets.removeIf(target -> target.endsWith(".jar"));
        return targets;
    }

    @Test
    void aWrongSettingIsNamed() {
        Map.of(
                        "ridgeline.partitoins", "did you mean ridgeline.partitions?",
                        "ridgeline.partitions", "ridgeline.partitions",
                        "ridgeline.port", "the test kit chooses it",
                        "ridgeline.tls.certificate", "has no TLS",
                        "quarkus.log.level", "only keys that start with ridgeline.",
                        "ridgeline.storage.file.segment-size", "segment-size")
                .forEach((key, message) ->
                        assertThatThrownBy(() -> TestStore.builder().setting(key, "x").start())
                                .hasMessageContaining(message));
        assertThatThrownBy(() -> TestStore.builder().nodes(0)).hasMessageContaining("1 to 7");
        assertThatThrownBy(() -> new StoreSettings(1, List.of("partitions")).start())
                .hasMessageContaining("KEY=VALUE");
    }

    private static void assertClosed(int port) {
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                .isInstanceOf(ConnectException.class);
    }

    private static String get(TestStore store, String path) throws IOException {
        HttpURLConnection request =
                (HttpURLConnection) store.http(1).resolve(path).toURL().openConnection();
        request.setRequestProperty("Accept", "*/*");
        try {
            return new String(request.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            request.disconnect();
        }
    }
}
