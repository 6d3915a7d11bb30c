package io.ridgeline.runtime.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.quorum.QuorumPolicyProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.tools.ToolProvider;

/// Compiles a plugin with a quorum policy, and packs it into a jar.
final class PluginJar {
    private final Path jar;
    private final String id;
    private final List<String> omitted = new ArrayList<>();
    private String constructor = "";
    private String create = "";
    private String version = "1";
    private int spiMajor = 2;

    PluginJar(Path jar, String id) {
        this.jar = jar;
        this.id = id;
        // Exists only while the plugin is compiled.
        omitted.add("io/ridgeline/spi/Invented");
    }

    PluginJar version(String value) {
        version = value;
        return this;
    }

    PluginJar spiMajor(int value) {
        spiMajor = value;
        return this;
    }

    PluginJar constructor(String statement) {
        constructor = statement;
        return this;
    }

    /// Adds a line to the beginning of `create`.
    PluginJar create(String line) {
        create += line + "\n";
        return this;
    }

    /// Leaves files out of the jar.
    PluginJar without(String prefix) {
        omitted.add(prefix);
        return this;
    }

    /// {@return the new jar}
    Path write() throws IOException {
        Map<String, byte[]> files = compile();
        files.put(
                "META-INF/services/" + QuorumPolicyProvider.class.getName(),
                "acme.Policy\n".getBytes(StandardCharsets.UTF_8));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version);
        Files.createDirectories(jar.getParent());
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                if (omitted.stream().noneMatch(file.getKey()::startsWith)) {
                    out.putNextEntry(new JarEntry(file.getKey()));
                    out.write(file.getValue());
                }
            }
        }
        return jar;
    }

    private Map<String, byte[]> compile() throws IOException {
        Path sources = jar.resolveSibling("sources");
        Map<String, String> classes =
                Map.of(
                        "acme/Policy",
                        policy(),
                        "acme/Library",
                        "package acme; public class Library {}",
                        "io/ridgeline/spi/Invented",
                        "package io.ridgeline.spi; public class Invented {}");
        List<String> arguments =
                new ArrayList<>(
                        List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
        for (Map.Entry<String, String> each : classes.entrySet()) {
            Path source = sources.resolve(each.getKey() + ".java");
            Files.createDirectories(source.getParent());
            arguments.add(Files.writeString(source, each.getValue()).toString());
        }
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, arguments.toArray(String[]::new)))
                .as("exit code of the compiler")
                .isZero();
        Map<String, byte[]> compiled = new TreeMap<>();
        for (String name : classes.keySet()) {
            compiled.put(name + ".class", Files.readAllBytes(sources.resolve(name + ".class")));
        }
        return compiled;
    }

    private String policy() {
        return """
        package acme;
        public class Policy implements io.ridgeline.spi.quorum.QuorumPolicyProvider {
            public Policy() { %s }
            public String id() { return "%s"; }
            public int spiMajor() { return %d; }
            public java.util.List<io.ridgeline.spi.config.ConfigKey> keys() {
                return java.util.List.of();
            }
            public io.ridgeline.spi.quorum.QuorumPolicy create(
                    io.ridgeline.spi.ProviderContext context) {
                %s
                return n -> io.ridgeline.spi.quorum.Quorum.forWrite(n, 2);
            }
        }
        """
                .formatted(constructor, id, spiMajor, create);
    }
}
