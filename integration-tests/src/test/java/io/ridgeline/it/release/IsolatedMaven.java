package io.ridgeline.it.release;

import io.ridgeline.it.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs Maven with the settings of this build, a local repository of its own, and a further remote
/// repository in a folder.
///
/// @param home receives the local repository and the settings
/// @param remote the folder of the further repository
record IsolatedMaven(Path home, Path remote) {
    private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1";

    Path localRepository() {
        return home.resolve("repository");
    }

    private Path globalSettings() {
        return home.resolve("settings.xml");
    }

    void prepare() throws IOException {
        Files.createDirectories(localRepository());
        linkDownloads();
        writeGlobalSettings();
    }

    /// {@return a command that passes further arguments to Maven}
    Command command(Path folder, String... start) {
        List<String> line = new ArrayList<>(List.of(start));
        line.addAll(options());
        return Command.of(folder, line.toArray(String[]::new)).with("MAVEN_OPTS", jvmOptions());
    }

    /// {@return a shell for commands of the manual, in which `mvn` is this Maven}
    Command shell(Path folder, String commands) {
        String function = "options=(\"$@\"); mvn() { command mvn \"${options[@]}\" \"$@\"; }\n";
        return Command.bash(folder, function + commands, options().toArray(String[]::new))
                .with("MAVEN_OPTS", jvmOptions());
    }

    private List<String> options() {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "--batch-mode",
                                "--no-transfer-progress",
                                "--global-settings",
                                globalSettings().toString(),
                                "-Dmaven.repo.local=" + localRepository(),
                                "-Dmaven.artifact.threads=12",
                                "-DargLine=" + JVM_OPTIONS));
        Path userSettings = Path.of(System.getProperty("maven.settings.user", ""));
        if (Files.isRegularFile(userSettings)) {
            line.addAll(List.of("--settings", userSettings.toString()));
        }
        return line;
    }

    private static String jvmOptions() {
        // Maven has added the options of this build, of which Java 17 refuses one.
        String inherited =
                System.getenv()
                        .getOrDefault("MAVEN_OPTS", "")
                        .replaceAll("--sun-misc-unsafe-memory-access=\\S+", "");
        return JVM_OPTIONS + " " + inherited;
    }

    /// Links the artifacts of others that this build has downloaded. Maven downloads the rest.
    private void linkDownloads() throws IOException {
        Path downloads = Path.of(System.getProperty("ridgeline.repository")).toRealPath();
        link(downloads, localRepository(), downloads.resolve("io/ridgeline"));
    }

    private static void link(Path from, Path to, Path excluded) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.filter(each -> !each.equals(excluded)).toList()) {
                String name = String.valueOf(child.getFileName());
                if (Files.isDirectory(child)) {
                    link(child, to.resolve(name), excluded);
                } else if (Stream.of(".jar", ".pom", ".exe").anyMatch(name::endsWith)) {
                    Files.createSymbolicLink(to.resolve(name), child);
                }
            }
        }
    }

    private void writeGlobalSettings() throws IOException {
        Path original = Path.of(System.getProperty("maven.settings.global", ""));
        XmlFile settings =
                Files.isRegularFile(original) ? XmlFile.read(original) : XmlFile.of("<settings/>");
        // A mirror for exactly this repository wins over one for all repositories.
        settings.add(
                "mirrors",
                "<mirror><id>folder</id><mirrorOf>folder</mirrorOf><url>%s</url></mirror>"
                        .formatted(remote.toUri()));
        settings.add(
                "profiles",
                """
                <profile>
                  <id>folder</id>
                  <repositories><repository><id>folder</id><url>%s</url></repository></repositories>
                </profile>
                """
                        .formatted(remote.toUri()));
        settings.add("activeProfiles", "<activeProfile>folder</activeProfile>");
        settings.write(globalSettings());
    }
}
