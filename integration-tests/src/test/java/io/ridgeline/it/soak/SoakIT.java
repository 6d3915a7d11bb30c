package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Received.Guarantee.ONCE_IN_ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.it.chaos.Nemesis;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.S3Server;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the previous release, and then alternates faults with calm periods, while
/// all features are in use. Nothing may be lost, and nothing may grow.
///
/// `.ci/release soak` runs it for two hours. The default of `-Dit.soak.minutes` only shows that the
/// test works.
@Tag("long")
@Processes
class SoakIT {
    private static final Duration BEFORE_THE_UPGRADE = Duration.ofSeconds(20);
    private static final Duration FAULTS = Duration.ofSeconds(60);
    private static final Duration SETTLING = Duration.ofSeconds(10);
    private static final Duration CALM = Duration.ofSeconds(20);
    private static final String BACKUP_FOLDER = "backups";
    private static final String BACKUP_URL = "s3://" + S3Server.BUCKET + "/soak";

    private final Path folder = TestEnvironment.folder(SoakIT.class, "cluster");
    private final Random random = TestEnvironment.random(SoakIT.class);
    private final Ledger ledger = new Ledger();
    private final Levels levels = new Levels();
    private final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();
    private final Instant start = Instant.now();

    @Test
    void nothingIsLostAndNothingGrows() throws Exception {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        S3Server s3 = S3Server.startOrSkip(TestEnvironment.folder(SoakIT.class, "s3"));
        try (s3;
                SoakCluster cluster = new SoakCluster(folder, previous)) {
            Endpoints endpoints = cluster.start();
            try (RidgelineClient client = endpoints.connect()) {
                Activities.persistently(() ->
                        client.schemas()
                                .register(
                                        Ledger.TYPE,
                                        Ledger.SCHEMA_ID,
                                        SchemaDefinition.jsonSchema(Ledger.SCHEMA)));
            }
            use(cluster, endpoints, s3);
            cluster.stopAndVerify();
            cluster.requireNoInternalError();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("the logs of the nodes are in " + folder, e);
        }
        levels.check().forEach(this::log);
    }

    private void use(SoakCluster cluster, Endpoints endpoints, S3Server s3) throws Exception {
        try (Activities writing = new Activities(random);
                Activities reading = new Activities(random);
                Writers writers = new Writers(endpoints, ledger, writing, latencyNanos::add);
                Readers readers = new Readers(endpoints, reading)) {
            TimeUnit.SECONDS.sleep(BEFORE_THE_UPGRADE.toSeconds());
            cluster.upgrade();
            writers.onUpgraded();
            log("the upgrade is finished");
            readers.startNewKinds();
            try (Deletions deletions = new Deletions(endpoints, writing);
                    Chores _ = new Chores(endpoints, writing);
                    Observers _ = new Observers(endpoints, writing)) {
                List<Backups> backups =
                        List.of(
                                new Backups(endpoints, writing, BACKUP_FOLDER, Map.of()),
                                new Backups(
                                        endpoints,
                                        writing,
                                        BACKUP_URL,
                                        S3Server.environment(s3.port())));
                injectFaults(cluster, List.of(writing, reading));
                log("steps: " + writing.finish());
                readers.requireAll(ledger);
                log("steps: " + reading.finish());
                deletions.finish();
                for (Backups each : backups) {
                    each.finish(ledger, new Received("a restore", ONCE_IN_ORDER, reading));
                }
                assertThat(ByteSearch.inBackups(folder.resolve(BACKUP_FOLDER), Deletions.SECRET))
                        .isEmpty();
            }
            cluster.requireLedger(ledger, new Received("the replay", ONCE_IN_ORDER, reading));
            log("every reader and replica has all %,d events".formatted(ledger.size()));
        }
    }

    private void injectFaults(SoakCluster cluster, List<Activities> activities) throws Exception {
        Instant end = start.plus(Duration.ofMinutes(TestEnvironment.setting("it.soak.minutes", 4)));
        Nemesis nemesis = cluster.nemesis(random);
        do {
            nemesis.injectFaults(FAULTS);
            cluster.awaitReplicas();
            TimeUnit.SECONDS.sleep(SETTLING.toSeconds());
            latencyNanos.clear();
            TimeUnit.SECONDS.sleep(CALM.toSeconds());
            activities.forEach(Activities::requireNoFailure);
            sample(cluster.survivor());
        } while (Instant.now().isBefore(end));
        log("faults: " + nemesis.injectedFaults());
    }

    /// Keeps each histogram, so that a growing heap can be explained.
    private void sample(Node node) throws IOException {
        double[] millis =
                latencyNanos.stream().mapToDouble(nanos -> nanos / 1e6).sorted().toArray();
        if (millis.length == 0) {
            throw new AssertionError("no command has succeeded in " + CALM + " without faults");
        }
        String histogram = node.heapHistogram().strip();
        Files.writeString(
                folder.resolve("heap-%03d.txt".formatted(elapsed().toMinutes())), histogram);
        long heapBytes = Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        Levels.Sample sample =
                new Levels.Sample(
                        heapBytes / (double) (1 << 20),
                        node.anonymousBytes() / (double) (1 << 20),
                        node.threads(),
                        // A cache keeps up to 256 segments open, which takes a day to fill.
                        node.openFilesExcept("/segment-"),
                        millis[millis.length / 2],
                        millis[millis.length * 99 / 100]);
        levels.add(sample);
        log("%,d events; %s".formatted(ledger.size(), sample));
    }

    private Duration elapsed() {
        return Duration.between(start, Instant.now());
    }

    private void log(String message) {
        System.out.printf("soak: minute %d: %s%n", elapsed().toMinutes(), message);
    }
}
