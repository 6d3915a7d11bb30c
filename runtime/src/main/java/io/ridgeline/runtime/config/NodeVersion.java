package io.ridgeline.runtime.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The version of this release.
public final class NodeVersion {
    /// The class path resource into which the build writes the version.
    public static final String RESOURCE = "io/ridgeline/runtime/config/version.txt";

    private static final String TEXT = read();

    private NodeVersion() {}

    /// {@return the version, such as `1.2.3`}
    public static String text() {
        return TEXT;
    }

    private static String read() {
        try (InputStream in = NodeVersion.class.getResourceAsStream("version.txt")) {
            if (in == null) {
                throw new IllegalStateException("the build has left out " + RESOURCE);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
