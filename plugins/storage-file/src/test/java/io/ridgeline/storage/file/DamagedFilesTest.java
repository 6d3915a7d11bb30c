package io.ridgeline.storage.file;

import static io.ridgeline.storage.file.TestStore.P;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.index.SortedRun;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Zeroes ranges of each file, and cuts it short. Verifying, starting and repairing must end, and
/// lose only the events at that place.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DamagedFilesTest {
    private static final int PAGE = 4096;

    /// The entries that share a block of a packed segment, or a batch, with either end of a range.
    private static final int NEIGHBOURS = 10;

    private static final TestStore INTACT = TestStore.withAllKindsOfFiles();
    private static final List<ByteBuffer> ENTRIES = intactEntries();

    /// @param isCut whether the file ends at `from`; otherwise, the range has zeros
    private record Damage(int from, int to, boolean isCut) {
        byte[] applyTo(byte[] bytes) {
            byte[] damaged = Arrays.copyOf(bytes, isCut ? from : bytes.length);
            if (!isCut) {
                Arrays.fill(damaged, from, to, (byte) 0);
            }
            return damaged;
        }
    }

    private static List<ByteBuffer> intactEntries() {
        try {
            return entries(INTACT.copy().open(false).bucket(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<ByteBuffer> entries(LogBucket bucket) {
        return TestEntries.bytes(bucket.open(P).reader().entries(1, Long.MAX_VALUE, 1 << 30));
    }

    /// {@return all segments, and one file of each other kind}
    static List<String> files() {
        Set<String> kinds = new HashSet<>();
        return INTACT.disk.paths().stream()
                .filter(path -> kinds.add(path.replaceFirst("run-[0-9]+", "run")))
                .toList();
    }

    private static Set<Damage> damages(int size) {
        Set<Damage> all = new LinkedHashSet<>();
        for (int from : new int[] {0, 20, size / 2, size - 2 * PAGE, size - 30}) {
            if (from >= 0 && from < size) {
                all.add(new Damage(from, Math.min(size, from + PAGE), false));
                all.add(new Damage(from, Math.min(size, from + 2 * PAGE), false));
                all.add(new Damage(from, size, false));
                all.add(new Damage(from, size, true));
            }
        }
        return all;
    }

    @Test
    void theStoreHasEachKindOfFile() {
        assertThat(INTACT.paths("segment-")).map(INTACT::magic).contains("RLS1", "RLC1", "RLP1");
        assertThat(files())
                .map(path -> path.substring(path.indexOf('/') + 1))
                .contains(Watermarks.NAMES)
                .contains(
                        FileStorage.FORMAT,
                        TestStore.VALUE,
                        Manifest.NAME,
                        DeletionCopies.NAME,
                        ErasureProgress.NAME,
                        TrimmedSpace.NAME)
                .anyMatch(SortedRun::isFileName);
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyScanEndsAndOnlyTheDamagedEventsAreLost(String path) throws IOException {
        for (Damage damage : damages(INTACT.disk.bytes(path).length)) {
            TestStore store = INTACT.copy();
            store.write(path, damage.applyTo(INTACT.disk.bytes(path)));
            try {
                check(store, path, damage);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(path + ", " + damage + ": " + e, e);
            }
        }
    }

    /// The index still lists its place as that of a configuration.
    @Test
    void theLastConfigurationIsNeverAPlaceholder() throws IOException {
        TestStore store = new TestStore().start();
        for (String members : List.of("first members", "second members")) {
            TestEntries.append(store.log(), P, 1, EntryKind.CONFIGURATION, members);
            store.append("s", 160, 1);
        }
        TestStore damaged = store.copy();
        for (String path : damaged.paths("segment-")) {
            String text = new String(damaged.disk.bytes(path), StandardCharsets.ISO_8859_1);
            damaged.write(
                    path,
                    text.replace("second members", "second ???????")
                            .getBytes(StandardCharsets.ISO_8859_1));
        }

        damaged.open(true).bucket(0, Set.of(P));

        assertThat(damaged.start().log().configuration(Long.MAX_VALUE))
                .map(Entry::index)
                .contains(1L);
    }

    /// A start reads only the end of these files.
    @Test
    void aRepairRebuildsAnIndexWithDamagedBlocks() throws IOException {
        for (String path : files().stream().filter(each -> each.contains("run-")).toList()) {
            byte[] bytes = INTACT.disk.bytes(path);
            for (int at : new int[] {0, bytes.length / 2}) {
                TestStore store = INTACT.copy();
                byte[] damaged = bytes.clone();
                damaged[at] ^= 1;
                store.write(path, damaged);

                try (FileStorage repair = store.open(true)) {
                    assertThat(entries(repair.bucket(0, Set.of(P)))).isEqualTo(ENTRIES);
                }

                assertThat(FileStorage.verify(store.disk).problems())
                        .as("%s at %d", path, at)
                        .isEmpty();
            }
        }
    }

    private static void check(TestStore store, String path, Damage damage) throws IOException {
        boolean isReported = true;
        if (path.equals(FileStorage.FORMAT)
                && ChecksummedFile.read(store.disk, FileStorage.FORMAT) == null) {
            assertThatThrownBy(() -> FileStorage.verify(store.disk))
                    .hasMessageContaining("storage repair");
            assertThatThrownBy(() -> store.open(false)).hasMessageContaining("storage repair");
        } else {
            isReported = !FileStorage.verify(store.disk).problems().isEmpty();
            store.copy().start().pass(Duration.ofMinutes(1));
            store.copy().open(false).bucket(0, Set.of(P));
        }

        store.open(true).bucket(0, Set.of(P));

        FileStorage repaired = store.open(false);
        assertThat(repaired.read(TestStore.VALUE)).contains(ByteBuffer.allocate(8));
        Set<ByteBuffer> found = new HashSet<>(entries(repaired.bucket(0, Set.of(P))));
        long lost = ENTRIES.stream().filter(entry -> !found.contains(entry)).count();
        assertThat(lost).as("lost entries").isLessThanOrEqualTo(lossMax(path, damage));
        assertThat(isReported || lost == 0).as("verify reports a loss").isTrue();
    }

    private static int lossMax(String path, Damage damage) {
        if (!path.contains("segment-")) {
            return 0;
        }
        int bytes =
                hitsBothDirectories(path, damage)
                        ? TestStore.SEGMENT_BYTES
                        : damage.to - damage.from;
        return bytes / TestStore.DATA_BYTES + NEIGHBOURS;
    }

    /// The blocks of a packed segment cannot be found without a directory. In segments as small as
    /// these, both copies lie within two pages of the end.
    private static boolean hitsBothDirectories(String path, Damage damage) {
        ByteBuffer bytes = ByteBuffer.wrap(INTACT.disk.bytes(path));
        if (!INTACT.magic(path).equals("RLP1")) {
            return false;
        }
        long tablesAt = bytes.getLong(Integer.BYTES);
        long tableBytes = (bytes.limit() - tablesAt - PAGE) / 2;
        return damage.from < tablesAt + tableBytes && damage.to > bytes.limit() - tableBytes;
    }
}
