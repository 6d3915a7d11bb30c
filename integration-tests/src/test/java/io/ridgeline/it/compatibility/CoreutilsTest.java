package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Commands in containers must work with uutils coreutils, which Ubuntu has. The tests of the
/// images would not notice, since they run on Debian.
class CoreutilsTest {
    private static final String NUMERIC_OWNER =
            "\\binstall\\b[^&;|\\n]*\\s(-[a-zA-Z]*[og]\\s*|--(owner|group)[= ])[0-9]";

    // The install of uutils 0.8 refuses a number that has no account. Its chown does not.
    @Test
    void noContainerGivesInstallANumericOwner() throws IOException {
        Path root = TestEnvironment.root();
        List<Path> files = new ArrayList<>(List.of(root.resolve("Dockerfile")));
        for (String folder : List.of("server/src/main/docker", "dist/deploy")) {
            try (Stream<Path> paths = Files.walk(root.resolve(folder))) {
                paths.filter(Files::isRegularFile).forEach(files::add);
            }
        }
        for (Path file : files) {
            assertThat(Files.readString(file).replace("\\\n", " "))
                    .as("%s must use chown", file)
                    .doesNotContainPattern(NUMERIC_OWNER);
        }
    }
}
