package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The sources of a release or of the working tree, after `./mvnw package`.
record Checkout(Path root) {
    Checkout {
        root = root.toAbsolutePath().normalize();
    }

    Path resolve(String path) {
        return root.resolve(path);
    }

    Path serverJar() {
        return resolve("server/target/ridgeline-server.jar");
    }

    /// {@return the class path of a program that uses the client, the adapters or the SPI}
    List<Path> libraries() throws IOException {
        List<Path> modules = new ArrayList<>(List.of(resolve("spi"), resolve("spi/tck")));
        files(resolve("clients"), "/pom.xml").forEach(pom -> modules.add(pom.resolveSibling("")));
        // The CLI's jar has the libraries that the client needs.
        return Stream.concat(
                        modules.stream().map(module -> module.resolve("target/classes")),
                        Stream.of(resolve("cli/target/ridgeline-cli.jar")))
                .toList();
    }

    /// {@return the text of the dashboards and alert rules}
    String dashboards() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String folder : List.of("dist/deploy/grafana", "dist/deploy/prometheus")) {
            for (Path file : files(resolve(folder), "")) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    /// {@return the main Java sources of all modules in a folder}
    List<Path> sources(String folder) throws IOException {
        return files(resolve(folder), ".java").stream()
                .filter(file -> root.relativize(file).toString().contains("/src/main/java/"))
                .toList();
    }

    /// {@return the files below a folder whose paths end with a suffix; none without the folder}
    /// Does not enter the output of builds, which the tests of other modules may be changing.
    static List<Path> files(Path folder, String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child : children.toList()) {
                if (Files.isRegularFile(child) && child.toString().endsWith(suffix)) {
                    found.add(child);
                } else if (!child.endsWith("target")) {
                    found.addAll(files(child, suffix));
                }
            }
        }
        return found.stream().sorted().toList();
    }
}
