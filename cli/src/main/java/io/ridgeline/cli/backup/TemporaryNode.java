package io.ridgeline.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.admin.Users;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.RidgelineClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An empty node for a trial restore. It listens on loopback, admits only this process, enforces no
/// retention, and ignores the user's configuration. It and its data disappear with this process.
final class TemporaryNode implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int LOG_LINES = 5;
    private static final Pattern PORT = Pattern.compile("\"port\":([0-9]+)");

    /// The variables of the start script that are not settings of the node.
    private static final Set<String> KEPT_VARIABLES =
            Set.of("RIDGELINE_HEAP", "RIDGELINE_EXECUTABLE");

    /// Runs the node, and removes it once its own input ends. Unlike a shutdown hook, this also
    /// works after `kill -9`. Only the node keeps the output open, so that its end is noticed.
    private static final String SUPERVISOR =
            """
            trap '' HUP INT TERM
            "$2" start --json --config "$1/node.properties" < /dev/null &
            exec > /dev/null
            read -r _
            kill -9 $!
            wait
            rm -rf -- "$1"
            """;

    private final Path folder;
    private final Process supervisor;
    private final String token = Users.newToken();
    private final Thread onSignal = new Thread(this::remove);

    /// @param parent the folder below which the node keeps its data
    TemporaryNode(Path parent, int partitions) throws IOException {
        // Open to its owner alone.
        folder = Files.createTempDirectory(parent.toAbsolutePath(), "ridgeline-verify-");
        try {
            supervisor = launch(partitions);
        } catch (IOException e) {
            for (String name : List.of("users.properties", "node.properties", "log", "")) {
                Files.deleteIfExists(folder.resolve(name));
            }
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    private Process launch(int partitions) throws IOException {
        byte[] secret = token.getBytes(UTF_8);
        Files.writeString(
                folder.resolve("users.properties"),
                "verify.roles=admin\nverify.token=sha256:%s\n"
                        .formatted(
                                HexFormat.of().formatHex(FileCodec.hash(secret, secret.length))));
        // One bucket allows every merge. The limits admit the largest transaction of any cluster.
        Files.writeString(
                folder.resolve("node.properties"),
                """
                ridgeline.data=data
                ridgeline.host=127.0.0.1
                ridgeline.port=0
                ridgeline.management-port=0
                ridgeline.auth.users=users.properties
                ridgeline.console.enabled=false
                ridgeline.http.enabled=false
                ridgeline.kurrentdb.enabled=false
                ridgeline.retention.trims-per-second=0
                ridgeline.buckets=1
                ridgeline.limits.transaction-bytes=16M
                ridgeline.limits.call-bytes=16M
                ridgeline.partitions=\
                """
                        + partitions
                        + "\n");
        ProcessBuilder builder =
                new ProcessBuilder(
                                "/bin/sh",
                                "-c",
                                SUPERVISOR,
                                "ridgeline",
                                folder.toString(),
                                System.getProperty("ridgeline.script", "ridgeline"))
                        .directory(folder.toFile())
                        .redirectError(folder.resolve("log").toFile());
        builder.environment()
                .keySet()
                .removeIf(name ->
                        name.matches("(?i)(RIDGELINE|QUARKUS)[._].*")
                                && !KEPT_VARIABLES.contains(name));
        builder.environment().put("RIDGELINE_CACHES", "off");
        return builder.start();
    }

    /// Waits until the node is ready.
    RidgelineClient connect() {
        String ready =
                CompletableFuture.supplyAsync(
                                this::readyLine, task -> Thread.ofPlatform().daemon().start(task))
                        .completeOnTimeout("", TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join();
        Matcher port = PORT.matcher(ready);
        if (!port.find()) {
            throw failure("has not started");
        }
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + port.group(1))
                .token(token)
                .timeout(TIMEOUT)
                .readTimeout(TIMEOUT)
                .build();
    }

    private String readyLine() {
        BufferedReader out = supervisor.inputReader(UTF_8);
        try {
            String line = out.readLine();
            while (line != null && !line.contains("\"ready\":true")) {
                line = out.readLine();
            }
            return Objects.requireNonNullElse(line, "");
        } catch (IOException _) {
            return "";
        }
    }

    /// {@return an error with the end of the node's log, which is deleted with the node}
    BackupException failure(String problem) {
        List<String> log;
        try {
            log = new String(Files.readAllBytes(folder.resolve("log")), UTF_8).lines().toList();
        } catch (IOException _) {
            log = List.of();
        }
        return new BackupException(
                Code.TRIAL_RESTORE_FAILED,
                "the temporary node in %s %s; its log ends with:\n  %s"
                        .formatted(
                                folder,
                                problem,
                                String.join(
                                        "\n  ",
                                        log.subList(
                                                Math.max(0, log.size() - LOG_LINES), log.size()))));
    }

    private void remove() {
        try {
            supervisor.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        supervisor.onExit().join();
    }

    @Override
    public void close() throws IOException {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException _) {
            // The process is ending.
        }
        if (Files.exists(folder)) {
            throw new IOException(
                    "cannot delete " + folder + ", which has restored events; delete it yourself");
        }
    }
}
