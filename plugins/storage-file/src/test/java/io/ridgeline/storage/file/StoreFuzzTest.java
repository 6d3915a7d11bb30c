package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.Fuzzer;
import io.ridgeline.spi.tck.TestEntries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutates one file of a store, without repairing its checksums. Verifying, starting and reading
/// must end, and return no entry that was not written.
class StoreFuzzTest {
    private static final TestStore INTACT = SampleFiles.STORE;

    /// {@return one file of each kind}
    static List<String> files() {
        Set<String> kinds = new HashSet<>();
        return INTACT.disk.paths().stream()
                .filter(path ->
                        kinds.add(INTACT.magic(path) + path.replaceAll("-[-0-9a-f]+|[.]copy", "")))
                .toList();
    }

    private static List<Entry> entries(TestStore store) {
        return store.start().log().reader().entries(1, Long.MAX_VALUE, 1 << 20);
    }

    @ParameterizedTest
    @MethodSource("files")
    void aDamagedFileIsReportedOrHarmless(String path) throws IOException {
        Set<ByteBuffer> written = new HashSet<>(TestEntries.bytes(entries(INTACT.copy())));

        Fuzzer.of(INTACT.disk.bytes(path))
                .refusing(StorageException.class)
                .dividingRoundsBy(250)
                .allocatingAtMost(128 << 20)
                .run(input -> {
                    TestStore store = INTACT.copy();
                    store.write(path, input);
                    var _ = FileStorage.verify(store.disk);
                    assertThat(written.containsAll(TestEntries.bytes(entries(store)))).isTrue();
                });
    }
}
