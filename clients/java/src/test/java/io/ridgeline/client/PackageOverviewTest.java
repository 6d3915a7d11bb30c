package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The package's Javadoc divides its classes by their tasks.
class PackageOverviewTest {
    private static final Path SOURCES = Path.of("src/main/java/io/ridgeline/client");

    @Test
    void itNamesEveryPublicClass() throws IOException {
        List<String> links = new ArrayList<>();
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (source.contains("\npublic ") && !source.contains("\n/// @hidden")) {
                    links.add("[" + file.getFileName().toString().replace(".java", "]"));
                }
            }
        }
        String overview = Files.readString(SOURCES.resolve("package-info.java"));

        assertThat(links)
                .contains("[RidgelineClient]")
                .filteredOn(link -> !overview.contains(link))
                .as("the classes that need a place in the tables of package-info.java")
                .isEmpty();
    }
}
