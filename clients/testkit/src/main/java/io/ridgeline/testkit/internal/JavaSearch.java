package io.ridgeline.testkit.internal;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a Java that can run a node.
///
/// @param variables the environment variables
/// @param usualPlaces folders whose children may be Java runtimes
record JavaSearch(Map<String, String> variables, List<Path> usualPlaces) {
    private static final String VARIABLE = "JAVA" + Hosts.NODE_JAVA + "_HOME";
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

    static JavaSearch ofThisMachine() {
        Path user = Path.of(System.getProperty("user.home"));
        return new JavaSearch(
                System.getenv(),
                Stream.of(
                                "/usr/lib/jvm",
                                "/opt",
                                "/opt/java",
                                "/Library/Java/JavaVirtualMachines",
                                "/opt/homebrew/opt",
                                "/usr/local/opt",
                                "/home/linuxbrew/.linuxbrew/opt",
                                "Library/Java/JavaVirtualMachines",
                                ".sdkman/candidates/java",
                                ".asdf/installs/java",
                                ".local/share/mise/installs/java",
                                ".gradle/jdks",
                                ".jdks")
                        .map(user::resolve)
                        .toList());
    }

    /// {@return its command}
    ///
    /// @throws IllegalStateException if there is none; the message says how to get one
    Path find() {
        String chosen = variables.getOrDefault(VARIABLE, "");
        if (!chosen.isBlank()) {
            return pathOf(chosen)
                    .flatMap(JavaSearch::commandIn)
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalStateException(
                                    "%s is %s, which is not the folder of a Java %d or newer"
                                            .formatted(VARIABLE, chosen, Hosts.NODE_JAVA)));
        }
        return Stream.of(
                        fromVariables(), fromPath(), usualPlaces.stream().flatMap(JavaSearch::list))
                .flatMap(homes -> homes)
                .flatMap(JavaSearch::commandIn)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                ("the tests run on Java %d, and a node needs Java %d or newer beside"
                                                + " it, but none was found in JAVA_HOME, on the PATH"
                                                + " or in the usual places. Install one, such as"
                                                + " Temurin from https://adoptium.net, and set %s to"
                                                + " its folder. The application stays on its own Java")
                                        .formatted(
                                                Runtime.version().feature(),
                                                Hosts.NODE_JAVA,
                                                VARIABLE)));
    }

    /// Services for CI set variables such as `JAVA_HOME_25_X64`.
    private Stream<Path> fromVariables() {
        return new TreeMap<>(variables)
                .entrySet().stream()
                        .filter(each -> each.getKey().startsWith("JAVA_HOME"))
                        .flatMap(each -> pathOf(each.getValue()));
    }

    private Stream<Path> fromPath() {
        return Stream.of(variables.getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .flatMap(JavaSearch::pathOf)
                .flatMap(folder -> {
                    try {
                        return Stream.of(folder.resolve("java").toRealPath().resolveSibling(".."));
                    } catch (IOException e) {
                        return Stream.empty();
                    }
                });
    }

    private static Stream<Path> pathOf(String text) {
        try {
            return Stream.of(Path.of(text.strip()));
        } catch (InvalidPathException e) {
            return Stream.empty();
        }
    }

    private static Stream<Path> list(Path place) {
        try (Stream<Path> children = Files.list(place)) {
            return children.sorted().toList().stream();
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    /// The runtime is further down in the bundles of macOS and of Homebrew.
    private static Stream<Path> commandIn(Path folder) {
        return Stream.of("", "Contents/Home", "libexec", "libexec/openjdk.jdk/Contents/Home")
                .map(folder::resolve)
                .filter(home -> version(home).orElse(0) >= Hosts.NODE_JAVA)
                .flatMap(home -> Stream.of("bin/java", "bin/java.exe").map(home::resolve))
                .filter(Files::isExecutable)
                .map(Path::normalize);
    }

    private static Optional<Integer> version(Path home) {
        try {
            Matcher found =
                    VERSION.matcher(
                            Files.readString(home.resolve("release"), StandardCharsets.ISO_8859_1));
            return found.find() ? Optional.of(Integer.valueOf(found.group(1))) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
