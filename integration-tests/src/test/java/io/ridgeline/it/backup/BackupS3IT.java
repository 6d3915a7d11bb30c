package io.ridgeline.it.backup;

import static io.ridgeline.it.process.S3Server.BUCKET;
import static io.ridgeline.it.process.S3Server.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.cli.backup.store.S3Store;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.chaos.FlakyHttpProxy;
import io.ridgeline.it.chaos.FlakyHttpProxy.Fault;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.S3Server;
import io.ridgeline.it.process.TestEnvironment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/// Backups in a real S3 server on loopback.
@Tag("ci")
@Tag("slow")
class BackupS3IT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Path FOLDER = TestEnvironment.folder(BackupS3IT.class, "s3");

    @AutoClose private static S3Server minio;
    private static int port;

    @BeforeAll
    static void start() {
        minio = S3Server.startOrSkip(FOLDER);
        port = minio.port();
    }

    private static S3Store store(int port, String prefix, Duration lease) {
        return new S3Store(S3Server.client(port), BUCKET, prefix + "/", lease);
    }

    private static Command command(int port, String... arguments) {
        return Command.ridgeline(FOLDER, arguments).with(S3Server.environment(port));
    }

    private static JsonNode good(Command command) {
        Outcome outcome = command.run(PATIENCE);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        assertThat(outcome.err()).isEmpty();
        return outcome.json();
    }

    private static void assertFails(Command command, String... texts) {
        Outcome outcome = command.run(PATIENCE);
        assertThat(outcome.exit()).as("%s", outcome).isNotZero();
        assertThat(outcome.err()).contains(texts).doesNotContain("INTERNAL", PASSWORD);
    }

    @Test
    void backupsAreCreatedAndRestoredOverAConnectionThatBreaks() throws IOException {
        String url = "s3://backups/für später/a+b/";
        Set<String> seen = ConcurrentHashMap.newKeySet();
        try (Node node = Node.on(FOLDER.resolve("data")).with("ridgeline.partitions", "2").start();
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + node.port())
                                .timeout(PATIENCE)
                                .build();
                FlakyHttpProxy proxy =
                        new FlakyHttpProxy(
                                port,
                                line ->
                                        !seen.add(line)
                                                ? Fault.NONE
                                                : line.startsWith("GET")
                                                        ? Fault.ANSWER_CUT
                                                        : Fault.ANSWER_LOST)) {
            for (int round = 1; round <= 2; round++) {
                for (int i = 0; i < 10; i++) {
                    client.append("orders-" + i).event("Placed", "{}").send();
                }
                JsonNode backup =
                        good(
                                command(
                                        proxy.port(),
                                        "backup",
                                        "create",
                                        url,
                                        "--full=" + (round == 2),
                                        "--json",
                                        "--server",
                                        "127.0.0.1:" + node.port(),
                                        "--timeout",
                                        "60s"));
                assertThat(backup.get("backup").asInt()).isEqualTo(round);
                assertThat(backup.get("copiedEvents").asInt()).isEqualTo(10 * round);
            }
            good(command(proxy.port(), "backup", "prune", url, "--keep", "1ms", "--yes", "--json"));
            seen.clear();
            assertThat(
                            good(command(
                                            proxy.port(),
                                            "backup",
                                            "verify",
                                            url,
                                            "--restore",
                                            "--json"))
                                    .at("/restore/done")
                                    .asInt())
                    .isEqualTo(20);

            client.erasures().erase(Erase.stream("orders-1"));
            JsonNode scrub =
                    good(
                            command(
                                    proxy.port(),
                                    "backup",
                                    "scrub",
                                    url,
                                    "--json",
                                    "--server",
                                    "127.0.0.1:" + node.port(),
                                    "--timeout",
                                    "60s"));
            assertThat(scrub.get("scrubbedEvents").asInt()).isEqualTo(2);
            good(command(proxy.port(), "backup", "verify", url, "--json"));
            assertEarlierVersionsAreScrubbed(client, "--server=127.0.0.1:" + node.port());
        }
        try (S3Store store = store(port, "für später/a+b", PATIENCE)) {
            assertThat(store.list(""))
                    .containsExactlyInAnyOrder(
                            "backup-000002",
                            "backup-000002.complete",
                            "backup-000002.first",
                            "backup-000003",
                            "backup-000003.complete",
                            "checked-3-0");
            store.delete("backup-000002/p0-h0-0.events");
        }
        assertFails(
                command(port, "backup", "verify", url),
                "BACKUP_DAMAGED",
                "backup-000002/p0-h0-0.events is missing");
    }

    private static void assertEarlierVersionsAreScrubbed(RidgelineClient client, String server) {
        String url = "s3://versioned";
        try (S3Client s3 = S3Server.client(port)) {
            s3.createBucket(create -> create.bucket("versioned"));
            s3.putBucketVersioning(put ->
                    put.bucket("versioned").versioningConfiguration(it -> it.status("Enabled")));
            List.of("old", "new")
                    .forEach(text ->
                            s3.putObject(
                                    put -> put.bucket("versioned").key("foreign"),
                                    RequestBody.fromString(text)));
            good(command(port, "backup", "create", url, server, "--json"));
            s3.putBucketVersioning(put ->
                    put.bucket("versioned").versioningConfiguration(it -> it.status("Suspended")));
            client.erasures().erase(Erase.stream("orders-2"));

            assertFails(
                    command(port, "backup", "scrub", url, server),
                    "earlier versions",
                    "--delete-versions");
            good(command(port, "backup", "scrub", url, "--offline", "--delete-versions", "--json"));

            assertThat(s3.listObjectVersions(list -> list.bucket("versioned")).versions())
                    .filteredOn(each ->
                            !each.isLatest() && !each.key().equals("lock") && each.size() > 0)
                    .map(ObjectVersion::key)
                    .containsExactly("foreign");
            good(command(port, "backup", "verify", url, "--json"));
        }
    }

    @Test
    void aBackupNeedsAKeyOrTheWordUnencrypted() throws IOException {
        Map<String, String> keyless = new HashMap<>(S3Server.environment(port));
        keyless.remove("RIDGELINE_BACKUP_KEY");
        try (Node node =
                        Node.on(FOLDER.resolve("plain")).with("ridgeline.partitions", "1").start();
                S3Store store = store(port, "plain", PATIENCE)) {
            String create =
                    "backup create s3://backups/plain --json --server=127.0.0.1:" + node.port();
            Command silent = Command.ridgeline(FOLDER, create.split(" ", -1)).with(keyless);
            Command explicit =
                    Command.ridgeline(FOLDER, (create + " --unencrypted").split(" ", -1));

            assertFails(silent, "RIDGELINE_BACKUP_KEY", "--unencrypted");
            assertThat(store.list("")).isEmpty();
            assertThat(good(explicit.with(keyless)).get("encrypted").asBoolean()).isFalse();
            assertFails(silent, "--unencrypted");
            assertFails(explicit.with(S3Server.environment(port)), "--unencrypted excludes");
        }
    }

    @Test
    void mistakesAreNamedAndNotTakenForDamage() {
        assertFails(
                command(port, "backup", "list", "s3://missing/a"),
                "s3://missing/a",
                "bucket does not exist",
                "(IO)");
        assertFails(
                command(port, "backup", "verify", "s3://backups/a")
                        .with("AWS_SECRET_ACCESS_KEY", "wrong"),
                "signature",
                "(IO)");
        assertFails(
                command(port, "backup", "list", "s3://backups/nothing"),
                "s3://backups/nothing has no complete backup");
        for (String address : List.of("s3://", "s3:/backups", "gs://backups/a")) {
            assertThat(CommandTree.run("backup", "list", address).err())
                    .contains("s3://BUCKET/PREFIX");
        }
    }

    @Test
    void throttledAndBrokenRequestsAreRepeated() throws IOException {
        Queue<Fault> faults = new ConcurrentLinkedQueue<>();
        byte[] content = new byte[4 << 20];
        TestEnvironment.random(BackupS3IT.class).nextBytes(content);
        try (FlakyHttpProxy proxy =
                        new FlakyHttpProxy(
                                port, _ -> Objects.requireNonNullElse(faults.poll(), Fault.NONE));
                S3Store store = store(proxy.port(), "flaky", PATIENCE)) {
            faults.addAll(List.of(Fault.THROTTLED, Fault.REQUEST_CUT, Fault.ANSWER_LOST));
            store.write("a/file", content);
            faults.addAll(List.of(Fault.THROTTLED, Fault.ANSWER_CUT, Fault.ANSWER_LOST));
            assertThat(store.read("a/file")).isEqualTo(content);
            faults.addAll(List.of(Fault.THROTTLED, Fault.ANSWER_CUT));
            assertThat(store.list("a")).containsExactly("file");
            assertThat(faults).isEmpty();
            assertThatThrownBy(() -> store.read("a/other")).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void aListingHasAllPages() throws IOException {
        List<String> names = IntStream.range(0, 1_010).mapToObj(i -> "file-" + i).toList();
        try (S3Client s3 = S3Server.client(port)) {
            names.parallelStream()
                    .forEach(name ->
                            s3.putObject(
                                    put -> put.bucket(BUCKET).key("many/" + name),
                                    RequestBody.fromString("x")));
        }
        try (FlakyHttpProxy proxy = new FlakyHttpProxy(port, _ -> Fault.NONE);
                S3Store store = store(proxy.port(), "many", PATIENCE)) {
            assertThat(store.list("")).containsExactlyInAnyOrderElementsOf(names);
            assertThat(names).allMatch(name -> store.size(name) == 1);
            assertThat(proxy.requests())
                    .filteredOn(line -> line.contains("continuation-token"))
                    .isNotEmpty();
        }
    }

    @Test
    void aWriterThatRenewsItsLeaseExcludesOthers() throws IOException {
        try (S3Store first = store(port, "locked", Duration.ofMillis(600));
                S3Store second = store(port, "locked", Duration.ofSeconds(30))) {
            try (Closeable _ = first.lock().orElseThrow()) {
                assertThat(second.lock()).isEmpty();
                first.write("file", new byte[1]);
            }
            second.lock().orElseThrow().close();
            assertThat(second.list("")).containsExactly("file");
        }
    }

    @Test
    void aSilentWriterLosesItsLeaseAndStopsWriting() throws IOException {
        AtomicBoolean isCut = new AtomicBoolean();
        try (FlakyHttpProxy proxy =
                        new FlakyHttpProxy(
                                port, _ -> isCut.get() ? Fault.REQUEST_CUT : Fault.NONE);
                S3Store silent = store(proxy.port(), "expired", Duration.ofSeconds(1));
                S3Store next = store(port, "expired", Duration.ofSeconds(1))) {
            Closeable lost = silent.lock().orElseThrow();
            isCut.set(true);
            // A renewal may be on its way.
            try (Closeable _ =
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .until(next::lock, Optional::isPresent)
                            .orElseThrow()) {
                isCut.set(false);
                assertThatThrownBy(() -> silent.write("file", new byte[1]))
                        .hasMessageContaining("taken over");
                lost.close();
                assertThat(next.list("")).containsExactly("lock");
            }
        }
    }
}
