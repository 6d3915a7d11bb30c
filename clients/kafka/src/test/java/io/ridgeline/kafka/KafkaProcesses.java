package io.ridgeline.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A broker and a distributed worker of Kafka, as processes. The worker has the connector only in
/// its `plugin.path`.
final class KafkaProcesses implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final Gson GSON = new Gson();

    private final Path folder;
    private final List<String> options;
    private final int brokerPort = freePort();
    private final int restPort = freePort();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Thread killer = new Thread(this::killBoth);
    private volatile @Nullable Process broker;
    private volatile @Nullable Process worker;

    /// @param options for both JVMs
    KafkaProcesses(String name, boolean isExactlyOnce, String... options) throws IOException {
        folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), name + "-");
        this.options = List.of(options);
        Runtime.getRuntime().addShutdownHook(killer);
        Files.writeString(folder.resolve("broker.properties"), brokerSettings());
        Files.writeString(folder.resolve("worker.properties"), workerSettings(isExactlyOnce));
        // Any UUID, in Base64.
        Process format =
                java(
                        "format",
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        "cmlkZ2VsaW5lLWNvbm5lYw",
                        "-c",
                        "broker.properties");
        assertThat(format.onExit().join().exitValue()).as(log("format")).isZero();
        startBroker();
        startWorker();
    }

    private String brokerSettings() {
        return """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:%2$s
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
        log.dirs=data
        log.cleaner.dedupe.buffer.size=4000000
        num.partitions=3
        group.initial.rebalance.delay.ms=0
        group.min.session.timeout.ms=1000
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        """
                .formatted(brokerPort, freePort());
    }

    private String workerSettings(boolean isExactlyOnce) {
        return """
        bootstrap.servers=%s
        listeners=http://127.0.0.1:%s
        group.id=connect
        exactly.once.source.support=%s
        plugin.path=%s
        plugin.discovery=service_load
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        offset.flush.interval.ms=1000
        scheduled.rebalance.max.delay.ms=0
        config.storage.topic=connect-configs
        config.storage.replication.factor=1
        offset.storage.topic=connect-offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=connect-status
        status.storage.replication.factor=1
        status.storage.partitions=1
        """
                .formatted(
                        servers(),
                        restPort,
                        isExactlyOnce ? "enabled" : "disabled",
                        Path.of("target/plugins").toAbsolutePath());
    }

    /// Chooses one below those that the system gives to connections, so that it stays free while
    /// its process is down.
    private static int freePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(5_000, 8_000);
            try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (IOException _) {
                // It is taken.
            }
        }
    }

    private Process java(String name, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        name.equals("worker") ? "-Xmx256m" : "-Xmx512m"));
        command.addAll(options);
        command.addAll(List.of("-cp", Path.of("target/kafka").toAbsolutePath() + "/*"));
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            ProcessBuilder.Redirect.appendTo(
                                    folder.resolve(name + ".log").toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String servers() {
        return "127.0.0.1:" + brokerPort;
    }

    String log(String name) throws IOException {
        return Files.readString(folder.resolve(name + ".log"));
    }

    void startBroker() {
        Process started = java("broker", "kafka.Kafka", "broker.properties");
        broker = started;
        await().atMost(PATIENCE)
                .ignoreException(java.net.ConnectException.class)
                .failFast("the broker has ended; see " + folder, () -> !started.isAlive())
                .until(() -> {
                    new Socket(InetAddress.getLoopbackAddress(), brokerPort).close();
                    return true;
                });
    }

    void startWorker() {
        Process started =
                java(
                        "worker",
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        "worker.properties");
        worker = started;
        await().atMost(PATIENCE)
                .ignoreException(UncheckedIOException.class)
                .failFast("the worker has ended; see " + folder, () -> !started.isAlive())
                .until(() -> call("GET", "/health", "").statusCode() == 200);
    }

    /// {@return the size of the worker's objects after a garbage collection}
    long workerLiveBytes() throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = Long.toString(Objects.requireNonNull(worker).pid());
        try (InputStream out =
                new ProcessBuilder(jcmd, pid, "GC.class_histogram").start().getInputStream()) {
            String histogram = new String(out.readAllBytes(), StandardCharsets.UTF_8).strip();
            return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        }
    }

    void killBroker() {
        kill(broker);
    }

    void killWorker() {
        kill(worker);
    }

    private static void kill(@Nullable Process process) {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /// Calls Connect's REST API.
    HttpResponse<String> call(String method, String path, String body) {
        try {
            return http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + restPort + path))
                            .header("Content-Type", "application/json")
                            .timeout(PATIENCE)
                            .method(method, HttpRequest.BodyPublishers.ofString(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /// Makes a call that must succeed, again while the worker rebalances.
    String change(String method, String path, String body) {
        HttpResponse<String> response =
                await().atMost(PATIENCE)
                        .until(
                                () -> call(method, path, body),
                                answer -> answer.statusCode() != 409);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }

    void create(Map<String, String> settings) {
        change("PUT", "/connectors/" + settings.get("name") + "/config", GSON.toJson(settings));
    }

    HttpResponse<String> tryCreate(Map<String, String> settings) {
        return call(
                "PUT", "/connectors/" + settings.get("name") + "/config", GSON.toJson(settings));
    }

    /// {@return the stack trace of a connector's task; empty unless it has failed}
    String failureOf(String connector) {
        HttpResponse<String> answer =
                call("GET", "/connectors/" + connector + "/tasks/0/status", "");
        JsonObject status = GSON.fromJson(answer.body(), JsonObject.class);
        return answer.statusCode() == 200 && status.get("state").getAsString().equals("FAILED")
                ? status.get("trace").getAsString()
                : "";
    }

    private void killBoth() {
        killWorker();
        killBroker();
    }

    /// Keeps the logs, but not the topics, which can take gigabytes.
    @Override
    public void close() throws IOException {
        killBoth();
        Utils.delete(folder.resolve("data").toFile());
        http.close();
        Runtime.getRuntime().removeShutdownHook(killer);
    }
}
