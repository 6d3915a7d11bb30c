package io.ridgeline.adapter.testing;

import io.ridgeline.adapter.local.LocalRidgeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The data that the adapters of each release have written; see
/// `integration-tests/compatibility/data/record`.
public final class StoredData {
    /// The `@MethodSource` of [#archives].
    public static final String ARCHIVES = "io.ridgeline.adapter.testing.StoredData#archives";

    private StoredData() {}

    /// {@return an archive for each release that has adapters}
    public static List<Path> archives() throws IOException {
        Path releases =
                LocalRidgeline.findCommand().resolveSibling("integration-tests/compatibility/data");
        try (Stream<Path> files = Files.walk(releases)) {
            return files.filter(file -> file.endsWith("adapters.tar.gz")).sorted().toList();
        }
    }

    /// Unpacks an archive into an empty folder, and starts a node of this build on it.
    public static TestNode open(Path archive, Path folder) {
        TestCluster.run(List.of("tar", "-xzf", archive.toString(), "-C", folder.toString()));
        return TestNode.start(folder);
    }
}
