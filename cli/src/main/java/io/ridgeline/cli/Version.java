package io.ridgeline.cli;

import io.ridgeline.admin.json.JsonFields;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Provides the output of `--version`.
final class Version implements IVersionProvider {
    @Spec @Nullable CommandSpec spec;

    @Override
    public String[] getVersion() {
        String version = read();
        boolean json = spec != null && ((Ridgeline) spec.root().userObject()).common.json;
        return new String[] {
            json ? new JsonFields().put("version", version).toString() : "ridgeline " + version,
        };
    }

    private static String read() {
        try (InputStream in = Version.class.getResourceAsStream("version.txt")) {
            if (in == null) {
                throw new IllegalStateException("the build has left out version.txt");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
