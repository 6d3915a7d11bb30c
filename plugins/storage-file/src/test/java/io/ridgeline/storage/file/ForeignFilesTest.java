package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.VerificationReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Files that people and other programs leave in the folders of a storage are no damage, and are
/// never deleted.
class ForeignFilesTest {
    private static final TestStore INTACT = TestStore.withAllKindsOfFiles();

    /// Adds files with names that resemble those of each file of the store.
    ///
    /// @return their paths
    private static Set<String> addForeignFiles(TestStore store) throws IOException {
        Set<String> added = new TreeSet<>();
        for (String path : INTACT.disk.paths()) {
            String folder = path.substring(0, path.indexOf('/') + 1);
            added.add(folder + ".DS_Store");
            added.add(folder + "Thumbs.db");
            added.add(folder + "._" + path.substring(folder.length()));
            for (String suffix : List.of(".bak", "~", " (1)", ".bak.new", ".bak.copy")) {
                added.add(path + suffix);
            }
        }
        for (String path : added) {
            store.write(path, new byte[] {1});
        }
        return added;
    }

    static List<String> files() {
        return DamagedFilesTest.files();
    }

    @Test
    void theyAreNoDamage() throws IOException {
        TestStore store = INTACT.copy();
        VerificationReport expected = FileStorage.verify(store.disk);

        addForeignFiles(store);

        assertThat(FileStorage.verify(store.disk)).isEqualTo(expected);
    }

    @Test
    void theyDoNotKeepAnEmptyStorageFromStarting() throws IOException {
        TestStore store = new TestStore();
        store.write("values/.DS_Store", new byte[] {1});

        assertThat(store.start().bucket().partitions()).isEmpty();
    }

    @Test
    void theySurviveTheBackgroundWork() throws IOException {
        TestStore store = INTACT.copy();
        Set<String> foreign = addForeignFiles(store);

        store.start().append("young", 400, 1);
        store.erase(3, 200);
        store.pass(Duration.ofMinutes(1));

        assertThat(store.isErased()).isTrue();
        assertThat(store.disk.paths()).containsAll(foreign);
    }

    @ParameterizedTest
    @MethodSource("files")
    void aStartWithoutAFileDeletesNeitherThemNorEventsNorValues(String missing) throws IOException {
        for (Set<PartitionId> unreplicated : List.of(Set.of(TestStore.P), Set.<PartitionId>of())) {
            TestStore store = INTACT.copy();
            Set<String> kept = addForeignFiles(store);
            store.disk.delete(missing);
            kept.addAll(store.paths("values/"));
            store.paths("segment-").stream()
                    .filter(path -> store.magic(path).startsWith("RL"))
                    .forEach(kept::add);
            List<String> before = store.disk.paths();

            try {
                store.open(false).bucket(0, unreplicated);
                assertThat(store.disk.paths()).containsAll(kept);
            } catch (StorageException refusal) {
                assertThat(refusal).hasMessageContaining("storage repair");
                assertThat(store.disk.paths()).isEqualTo(before);
            }
        }
    }
}
