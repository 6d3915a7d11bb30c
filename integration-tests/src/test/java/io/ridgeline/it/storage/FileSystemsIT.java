package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The file storage on each file system that the manual names. A test is skipped without the right
/// to mount, or without the tools of `.ci/prepare-file-systems`.
class FileSystemsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SECRET = "QxZsecretJvKwPmYtRbNgHdLc";

    private final Random random = new Random(1);

    /// {@return ext4, and the others if the kernel has them}
    static Stream<String> fileSystems() throws IOException {
        Path list = Path.of("/proc/filesystems");
        String known = Files.exists(list) ? Files.readString(list) : "";
        return Stream.of("ext4", "xfs", "btrfs")
                .filter(type -> type.equals("ext4") || known.contains("\t" + type + "\n"));
    }

    private static LoopDisk mount(String type, String name) throws IOException {
        Optional<LoopDisk> disk =
                LoopDisk.mount(
                        TestEnvironment.folder(FileSystemsIT.class, name + "-" + type), type);
        assumeTrue(disk.isPresent(), type + " cannot be mounted here");
        return disk.get();
    }

    private static Node.Launcher launcher(LoopDisk disk, String segmentSize) {
        return Node.on(disk.folder().resolve("data"))
                .in(disk.folder().resolve("..").normalize())
                .with("ridgeline.partitions", "1")
                .with("ridgeline.storage.file.segment-size", segmentSize);
    }

    private static RidgelineClient connect(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(PATIENCE)
                .build();
    }

    private static void until(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(assertion);
    }

    /// {@return false if a write is refused for lack of space}
    private static boolean fits(Runnable write) {
        try {
            write.run();
            return true;
        } catch (RidgelineException e) {
            assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.STORAGE_FULL);
            return false;
        }
    }

    private static boolean append(RidgelineClient client, String stream) {
        return fits(() -> client.append(stream).event("Noted", "{}").send());
    }

    private void appendFillers(RidgelineClient client, int count) {
        byte[] bytes = new byte[30_000];
        for (int i = 0; i < count; i++) {
            random.nextBytes(bytes);
            client.append("other")
                    .event("Noted", '"' + HexFormat.of().formatHex(bytes) + '"')
                    .send();
        }
    }

    @ParameterizedTest
    @MethodSource("fileSystems")
    void deletingOnADiskThatAnotherProgramHasFilledStopsNothing(String type) throws IOException {
        try (LoopDisk disk = mount(type, "full");
                Node node = launcher(disk, "4M").start();
                RidgelineClient client = connect(node)) {
            assertThat(append(client, "kept")).isTrue();
            assertThat(append(client, "deleted")).isTrue();
            client.trim("deleted").keepLast(0).send();
            assertThat(append(client, "deleted")).isTrue();

            disk.fill();
            until(() -> assertThat(append(client, "other")).isFalse());
            until(() -> assertThat(fits(() -> client.trim("deleted").keepLast(0).send())).isTrue());
            assertThat(client.read(Source.stream("kept")).linearizable().stream()).hasSize(1);
            assertThat(client.read(Source.stream("deleted")).linearizable().stream()).isEmpty();

            disk.free();
            until(() -> assertThat(append(client, "kept")).isTrue());
            assertThat(node.log()).doesNotContain(" ERROR ");
        }
    }

    @ParameterizedTest
    @MethodSource("fileSystems")
    void erasedContentOfAPackedSegmentIsAtMostInFreeBlocks(String type) throws IOException {
        try (LoopDisk disk = mount(type, "erased")) {
            Node.Launcher launcher =
                    launcher(disk, "1M").with("ridgeline.storage.file.pack-after", "1s");
            try (Node node = launcher.start();
                    RidgelineClient client = connect(node)) {
                appendFillers(client, 3);
                for (int i = 0; i < 3; i++) {
                    client.append("person").event("Said", '"' + SECRET + '"').send();
                }
                appendFillers(client, 18);
                Path data = disk.folder().resolve("data");
                until(() -> assertThat(SegmentFiles.countPacked(data)).isPositive());
                assertThat(disk.contains(SECRET)).isTrue();

                client.erasures().erase(Erase.stream("person"));
                until(() -> assertThat(client.erasures().receipt().isFinished()).isTrue());
                assertThat(client.read(Source.stream("other")).stream()).hasSize(21);
            }

            disk.wipeFreeSpace();

            assertThat(disk.contains(SECRET)).isFalse();
        }
    }
}
