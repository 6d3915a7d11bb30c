package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;

/// The files of a small store, as valid input for fuzzers.
public final class SampleFiles {
    static final TestStore STORE = TestStore.withAllKindsOfFiles();

    private SampleFiles() {}

    /// {@return the bytes of all files whose paths end with a suffix}
    public static List<byte[]> endingWith(String suffix) {
        return STORE.paths(suffix).stream()
                .filter(path -> path.endsWith(suffix))
                .map(STORE.disk::bytes)
                .toList();
    }

    /// {@return a new disk with one file}
    public static SimulatedDisk diskWith(String path, byte[] bytes) throws IOException {
        TestStore store = new TestStore();
        store.write(path, bytes);
        return store.disk;
    }
}
