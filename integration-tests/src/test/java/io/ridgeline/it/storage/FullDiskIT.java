package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.client.Erase;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.process.TmpfsDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Fills a disk and frees space again. The disk is a small file system in memory. Only root can
/// mount it, so other users skip this test.
@Processes
class FullDiskIT {
    private static final int EVENT_BYTES = 32 << 10;
    private static final int BALLAST_BYTES = 6 << 20;
    private static final int KILLED_STARTS = 4;

    private final Path folder = Path.of("target/it/FullDiskIT").toAbsolutePath();
    private final Path disk = folder.resolve("disk");
    private final List<NewEvent> acknowledged = new ArrayList<>();
    private TmpfsDisk small;

    @BeforeEach
    void mount() {
        Optional<TmpfsDisk> mounted = TmpfsDisk.mount(disk, 48);
        assumeTrue(mounted.isPresent(), "no file system can be mounted here");
        small = mounted.get();
    }

    @AfterEach
    void unmount() {
        if (small != null) {
            small.close();
        }
    }

    @Test
    void aFullDiskRefusesWritesButNotReadsUntilThereIsSpace() throws IOException {
        Files.write(disk.resolve("ballast"), new byte[BALLAST_BYTES]);
        Node.Launcher launcher = launcher();
        try (Node node = launcher.start()) {
            fill(node);
            Files.delete(disk.resolve("ballast"));
            resume(node);
            fill(node);
            assertThat(node.terminate().exit()).isZero();
        }
        assertThat(launcher.verifyStorage().exit()).as("storage verify on the full disk").isZero();
    }

    @Test
    void aRestoreLeavesTheReserveAndSaysThatItHasBegun() throws IOException {
        Path own = TestEnvironment.folder(FullDiskIT.class, "restore");
        String backups = own.resolve("backups").toString();
        try (Node source = launcher().start()) {
            fill(source);
            Cli.inThisJvm(own, source.port()).json("backup", "create", backups);
        }
        TestEnvironment.delete(disk.resolve("data"));
        Files.write(disk.resolve("ballast"), new byte[3 * BALLAST_BYTES]);

        try (Node target = launcher().start()) {
            assertThat(Cli.inThisJvm(own, target.port()).run("restore", backups).err())
                    .contains("the events so far are kept", "the disk is full")
                    .doesNotContain("nothing was changed");
            assertThat(Files.getFileStore(disk).getUsableSpace()).isGreaterThan(1 << 20);
        }
    }

    /// The reserved space is sufficient for recovery.
    @Test
    void aNodeKilledWithAFullDiskRecovers() throws IOException {
        Files.write(disk.resolve("ballast"), new byte[BALLAST_BYTES]);
        Node.Launcher launcher = launcher();
        try (Node node = launcher.start()) {
            fill(node);
            node.kill();
        }
        assertThat(launcher.verifyStorage().exit()).as("storage verify on the full disk").isZero();
        for (int round = 0; round < KILLED_STARTS; round++) {
            fillTheRest();
            try (Node node = launcher.start()) {
                requireAcknowledgedEvents(node);
                appendUntilRefused(node);
                requireAcknowledgedEvents(node);
                node.kill();
            }
        }
        fillTheRest();
        try (Node node = launcher.start()) {
            requireAcknowledgedEvents(node);
            appendUntilRefused(node);
            Files.delete(disk.resolve("ballast"));
            small.free();
            resume(node);
            requireAcknowledgedEvents(node);
            assertThat(node.terminate().exit()).isZero();
        }
        assertThat(launcher.verifyStorage().exit()).as("storage verify").isZero();
    }

    @Test
    void retentionAndErasureFreeAFullDiskEvenAfterACrash() throws IOException {
        Node.Launcher launcher =
                launcher()
                        .with("ridgeline.partitions", "1")
                        .with("ridgeline.retention.interval", "1s");
        try (Node node = launcher.start()) {
            appendUntilRefused(node);
            fillTheRest();
            node.kill();
        }
        try (Node node = launcher.start();
                RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            assertThat(GrpcError.by(() -> append(node)).code()).isEqualTo("STORAGE_FULL");
            client.retention().setMetadata("stream-1", "", "{\"$tb\":1}", Expect.noStream());
            assertThat(client.range("stream-1", "stream-1").firstVersion()).isOne();
            assertThat(client.erasures().erase(Erase.stream("stream-0")).events()).isPositive();
            client.retention().set(RetentionRule.ofPrefix("stream-").withMaxCount(1));
            resume(node);
            Cli.inThisJvm(folder, node.port())
                    .lines("erase", "--stream", "stream-0", "--yes", "--wait");
        }
    }

    private void fillTheRest() throws IOException {
        small.fill();
        assertThat(Files.getFileStore(disk).getUsableSpace()).isZero();
    }

    private Node.Launcher launcher() {
        return Node.on(disk.resolve("data"))
                .in(folder)
                // With this language installed, the error messages of the system are in German.
                .environment("LC_ALL", "de_DE.UTF-8")
                .with("ridgeline.storage.file.segment-size", "2M");
    }

    /// Writes until the node refuses, and checks that it refuses correctly and still serves reads.
    private void fill(Node node) {
        int before = acknowledged.size();
        appendUntilRefused(node);
        assertThat(acknowledged.size()).as("events that fitted").isGreaterThan(before);
        requireAcknowledgedEvents(node);
        assertThat(GrpcError.by(() -> append(node)).code()).isEqualTo("STORAGE_FULL");
        requireAcknowledgedEvents(node);
    }

    private void appendUntilRefused(Node node) {
        GrpcError failure = null;
        while (failure == null) {
            try {
                append(node);
            } catch (StatusRuntimeException e) {
                failure = GrpcError.of(e);
            }
        }
        assertThat(failure.code()).as("%s", failure).isEqualTo("STORAGE_FULL");
    }

    /// All attempts have the same event, because one that times out may take effect.
    private void resume(Node node) {
        NewEvent event = nextEvent();
        Set<String> failures = ConcurrentHashMap.newKeySet();
        AppendResponse response =
                Awaitility.await("writes that resume")
                        .atMost(Duration.ofSeconds(90))
                        .ignoreExceptionsMatching(failure -> {
                            if (failure instanceof StatusRuntimeException status) {
                                failures.add(GrpcError.of(status).code());
                                return true;
                            }
                            return false;
                        })
                        .until(() -> append(node, event), _ -> true);
        if (failures.stream().allMatch("STORAGE_FULL"::equals)) {
            assertThat(response.getDuplicate()).as("stored although refused").isFalse();
        }
    }

    /// Refused appends must not have left any events.
    private void requireAcknowledgedEvents(Node node) {
        StoredEvents stored = StoredEvents.of(node.events());
        assertThat(acknowledged)
                .allSatisfy(event -> assertThat(stored.find(event.getId())).isNotNull());
        assertThat(stored.size()).as("events").isEqualTo(acknowledged.size());
    }

    private NewEvent nextEvent() {
        return Requests.event(UUID.randomUUID(), "stream-" + acknowledged.size() % 10, "Kept", "")
                .toBuilder()
                .setData(ByteString.copyFrom(new byte[EVENT_BYTES]))
                .build();
    }

    private void append(Node node) {
        append(node, nextEvent());
    }

    private AppendResponse append(Node node, NewEvent event) {
        AppendResponse response = node.events().append(Requests.append(event));
        acknowledged.add(event);
        return response;
    }
}
