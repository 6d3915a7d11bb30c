package io.ridgeline.api.forms;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Identifies a build of Ridgeline.
///
/// @param version the release number, such as `0.4.0`
/// @param commit the full hash of the commit that it was built from; empty if not known
public record Release(String version, String commit) {

    private static final int SHORT_COMMIT_LENGTH = 8;

    /// {@return the release in the resource `version.txt`, which the build writes}
    ///
    /// @param neighbour a class in the package of the resource
    public static Release read(Class<?> neighbour) {
        try (InputStream in = neighbour.getResourceAsStream("version.txt")) {
            if (in == null) {
                throw new IllegalStateException(
                        "the build has left out version.txt in " + neighbour.getPackageName());
            }
            return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Parses a line with the version and a line with the commit. A build without Git leaves a
    /// placeholder in the second.
    static Release parse(String text) {
        List<String> lines = text.lines().map(String::strip).toList();
        String commit = lines.size() > 1 ? lines.get(1) : "";
        return new Release(lines.get(0), commit.matches("[0-9a-f]{7,64}") ? commit : "");
    }

    /// {@return the text for people, such as `0.4.0 (1a2b3c4d)`}
    public String describe() {
        String shortCommit = commit.substring(0, Math.min(commit.length(), SHORT_COMMIT_LENGTH));
        return commit.isEmpty() ? version : version + " (" + shortCommit + ")";
    }
}
