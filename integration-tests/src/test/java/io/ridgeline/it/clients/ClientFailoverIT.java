package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.ListParkedStreamsRequest;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.KurrentDbNodeJs;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Takes the files for Python, TypeScript and Go, and the manual's wrappers for KurrentDB's
/// clients, through a kill, a freeze and a restart of each node.
///
/// Each program sells the seats of its own stream at two competing desks, `a` and `b`, and exits if
/// a command fails. It prints lines such as `sold a7 12`: the source, the order and the version.
@Tag("slow")
@Processes
class ClientFailoverIT {
    private static final Duration BUILD_PATIENCE = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Path ROOT = TestEnvironment.root();

    /// More than the number of nodes, so that each desk has met the failed one.
    private static final int PROGRESS_LINES = 5;

    private final Path folder = TestEnvironment.folder(ClientFailoverIT.class, "programs");
    private final List<Program> programs = new ArrayList<>();

    @AfterEach
    void stopPrograms() {
        programs.forEach(program -> program.running.close());
    }

    @Test
    void noCommandFailsAndNoEventIsDoubledOrMissed() throws IOException {
        TestEnvironment.assumeInstalled("go");
        Path protoc = TestEnvironment.toolOrSkip("python", "protoc");
        Path nodeJs = KurrentDbNodeJs.install(ClientFailoverIT.class);
        String prepare = ROOT.resolve(".ci/prepare-kurrentdb-clients").toString();
        Outcome prepared = Command.of(folder, prepare, "python", "go").run(BUILD_PATIENCE);
        assertThat(prepared.exit()).as(prepared.err()).isZero();

        try (LocalCluster cluster =
                LocalCluster.of(TestEnvironment.folder(ClientFailoverIT.class, "cluster"), 3)) {
            cluster.start();
            for (String language : List.of("python", "typescript", "go")) {
                startExample(language, protoc, cluster);
            }
            startKurrentDbClients(nodeJs, cluster);
            cluster.logOnFailure(() -> {
                awaitProgress("the start", BUILD_PATIENCE);
                injectFaults(cluster);
                programs.forEach(program -> program.assertMatchesItsStream(cluster.node(1)));
                assertFailingHandlersParkTheirStreams(cluster.node(1));
            });
        }
    }

    /// Runs the commands of an example's README, with the Python that is beside `protoc`.
    private void startExample(String language, Path protoc, LocalCluster cluster) {
        Path sources = ROOT.resolve("examples").resolve(language);
        String commands =
                CodeBlock.of(sources.resolve("README.md"), "sh run")
                        .replace("localhost:8080", "ipv4:" + cluster.addresses());
        // The files with the output must not end up among the sources.
        Command command =
                Command.bash(folder, "cd \"$1\"\n" + commands, sources.toString())
                        .with("PATH", protoc.getParent() + ":" + System.getenv("PATH"));
        programs.add(new Program("seats-" + language, true, command.start()));
    }

    private void startKurrentDbClients(Path nodeJs, LocalCluster cluster) {
        String url =
                CodeBlock.of(ROOT.resolve("docs/migrating/kurrentdb-failover.md"), "text url")
                        .replace("db1:8080,db2:8080,db3:8080", cluster.addresses());
        Path prepared = ROOT.resolve("target/kurrentdb-clients");
        Command python =
                Command.of(
                        folder,
                        prepared.resolve("python/bin/python").toString(),
                        "-B",
                        ROOT.resolve("integration-tests/src/test/python/kurrentdb/seats.py")
                                .toString(),
                        url);
        Command node = Command.of(nodeJs, "node", "seats.mjs", url);
        Command go = Command.of(folder, prepared.resolve("go/seats").toString(), url);
        programs.add(new Program("kurrentdb-python", false, python.start()));
        programs.add(new Program("kurrentdb-node", false, node.start()));
        programs.add(new Program("kurrentdb-go", false, go.start()));
    }

    /// A long call stays with its node until that fails, so a fault of each node in turn hits it.
    private void injectFaults(LocalCluster cluster) {
        for (int number : cluster.numbers()) {
            cluster.kill(number);
            awaitProgress("the kill of n" + number, PATIENCE);
            cluster.restart(number);
        }
        for (int number : cluster.numbers()) {
            cluster.pause(number);
            awaitProgress("the freeze of n" + number, PATIENCE);
            cluster.resume(number);
            awaitProgress("the return of n" + number, PATIENCE);
        }
        for (int number : cluster.numbers()) {
            assertThat(cluster.terminate(number).exit()).isZero();
            cluster.restart(number);
        }
        awaitProgress("the rolling restart", PATIENCE);
    }

    /// Waits until each desk, subscription and member has gone on. Prints the times, each of which
    /// includes the wait for the programs before it.
    private void awaitProgress(String cause, Duration patience) {
        long start = System.nanoTime();
        Map<Program, Runnable> checks = new LinkedHashMap<>();
        programs.forEach(program -> checks.put(program, program.progressCheck()));
        checks.forEach((program, check) -> {
            Awaitility.await("progress after " + cause)
                    .atMost(patience)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(250))
                    .failFast(() -> programs.forEach(Program::assertAlive))
                    .untilAsserted(check::run);
            System.out.printf(
                    "%s has gone on within %d ms of %s%n",
                    program.stream, Duration.ofNanos(System.nanoTime() - start).toMillis(), cause);
        });
    }

    private void assertFailingHandlersParkTheirStreams(Node node) {
        Map<String, Long> versionByStream = new HashMap<>();
        for (Program program : programs) {
            if (program.hasGroup) {
                var unknown = Requests.append(Requests.event(program.stream, "Refunded", "\"x\""));
                versionByStream.put(
                        program.stream,
                        node.events().append(unknown).getStreams(0).getLastVersion());
            }
        }
        var groups = ConsumerGroupsGrpc.newBlockingStub(node.channel());
        versionByStream.forEach((stream, version) -> {
            var request = ListParkedStreamsRequest.newBuilder().setGroup(stream).build();
            ParkedStream parked =
                    Awaitility.await("a parked stream in " + stream)
                            .atMost(PATIENCE)
                            .until(
                                    () -> groups.listParkedStreams(request).getStreamsList(),
                                    Predicate.not(List::isEmpty))
                            .getFirst();
            assertThat(parked.getVersion()).isEqualTo(version);
            assertThat(parked.getError()).contains("unknown type Refunded");
        });
    }

    private record Program(String stream, boolean hasGroup, Command.Running running) {
        List<String> followers() {
            return hasGroup ? List.of("subscription ", "group ") : List.of("subscription ");
        }

        /// {@return an assertion that each source has printed some more lines than it has now}
        Runnable progressCheck() {
            Map<String, Integer> goals = new HashMap<>();
            Stream.concat(Stream.of("sold a", "sold b"), followers().stream())
                    .forEach(source -> goals.put(source, lines(source).size() + PROGRESS_LINES));
            return () ->
                    goals.forEach((source, goal) ->
                            assertThat(lines(source).size())
                                    .as("lines of %s that begin with '%s'", stream, source)
                                    .isGreaterThanOrEqualTo(goal));
        }

        /// {@return the order and the version of each complete line with this beginning}
        List<String> lines(String source) {
            String out = running.out();
            return out.substring(0, out.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> line.startsWith(source))
                    .map(line -> line.substring(line.indexOf(' ') + 1))
                    .toList();
        }

        void assertAlive() {
            assertThat(running.process().isAlive())
                    .as(() -> stream + " has ended:\n" + running.err())
                    .isTrue();
        }

        void assertMatchesItsStream(Node node) {
            List<String> sold = lines("sold ");
            List<RecordedEvent> events = new ArrayList<>();
            node.events()
                    .readStream(ReadStreamRequest.newBuilder().setStream(stream).build())
                    .forEachRemaining(response -> events.addAll(response.getEventsList()));
            List<String> stored =
                    events.stream().map(event -> order(event) + " " + event.getVersion()).toList();

            assertThat(events).as(stream).map(Program::order).doesNotHaveDuplicates();
            assertThat(stored).as(stream).containsAll(sold);
            for (String follower : followers()) {
                List<String> seen =
                        Awaitility.await(stream + ": " + follower)
                                .atMost(PATIENCE)
                                .until(() -> lines(follower), all -> all.size() >= stored.size());
                assertThat(seen.subList(0, stored.size()))
                        .as("%s: %s", stream, follower)
                        .isEqualTo(stored);
            }
            assertAlive();
            System.out.printf(
                    "%s: %d commands, %d repeated deliveries to the group%n",
                    stream, sold.size(), lines("repeat ").size());
        }

        private static String order(RecordedEvent event) {
            return event.getData().toStringUtf8().replace("\"", "");
        }
    }
}
