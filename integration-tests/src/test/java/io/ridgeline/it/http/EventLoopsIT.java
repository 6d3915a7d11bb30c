package io.ridgeline.it.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The threads that serve the connections of the two ports.
@Processes
class EventLoopsIT {
    private static final int REQUESTS = 100;

    private interface Connection {
        void sendRequests() throws Exception;
    }

    @Test
    void eachPortSpreadsItsConnectionsOverEventLoopsOfItsOwn() throws Exception {
        assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "needs two processors");
        assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "needs Linux");
        Path data = TestEnvironment.folder(EventLoopsIT.class, "node").resolve("data");
        try (Node node = Node.on(data).start()) {
            assertThat(
                            List.of(
                                    loopOf(node, () -> overHttp(node)),
                                    loopOf(node, () -> overHttp(node)),
                                    loopOf(node, () -> overGrpc(node)),
                                    loopOf(node, () -> overGrpc(node))))
                    .doesNotHaveDuplicates();
        }
    }

    /// With Vert.x's default settings, an event loop would refuse the long URL.
    private static void overHttp(Node node) throws IOException, InterruptedException {
        String url = "http://127.0.0.1:" + node.managementPort() + "/v1/" + "x".repeat(5_000);
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(client.send(request, BodyHandlers.ofString()).body())
                        .contains("there is no such path");
            }
        }
    }

    private static void overGrpc(Node node) {
        ManagedChannel channel = node.newChannel();
        try {
            for (int i = 0; i < REQUESTS; i++) {
                var _ =
                        EventStoreGrpc.newBlockingStub(channel)
                                .getRouting(GetRoutingRequest.getDefaultInstance());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /// {@return the event loop that has run most often while a new connection was in use}
    private static Path loopOf(Node node, Connection connection) throws Exception {
        Map<Path, Long> before = runsOfLoops(node);
        connection.sendRequests();
        Map<Path, Long> runs = runsOfLoops(node);
        runs.replaceAll((thread, count) -> count - before.getOrDefault(thread, 0L));
        return runs.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
    }

    private static Map<Path, Long> runsOfLoops(Node node) throws IOException {
        Map<Path, Long> runs = new HashMap<>();
        try (Stream<Path> threads =
                Files.list(Path.of("/proc", Long.toString(node.process().pid()), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    // A JVM keeps the beginning of a long name, and a native executable its end.
                    if (Files.readString(thread.resolve("comm")).contains("tloo")) {
                        String counters = Files.readString(thread.resolve("schedstat")).strip();
                        runs.put(thread, Long.parseLong(counters.replaceAll(".* ", "")));
                    }
                } catch (NoSuchFileException _) {
                    // A thread of a pool has ended.
                }
            }
        }
        return runs;
    }
}
