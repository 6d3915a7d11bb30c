package io.ridgeline.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/// Creates the one [NodeHost] of this JVM, from the jars that the test kit contains. It stays until
/// the JVM ends, so that later nodes start warm.
public final class Hosts {
    /// The oldest Java that runs a node.
    static final int NODE_JAVA = 25;

    private static final String JARS = "ridgeline-embedded-node.zip";

    /// Guarded by the class.
    private static @Nullable BiFunction<String, Object[], @Nullable Object> calls;

    private Hosts() {}

    /// {@return the calls of the host: in this JVM if it is new enough, or else in a child process}
    ///
    /// @throws IllegalStateException if there is no Java for it
    public static synchronized BiFunction<String, Object[], @Nullable Object> shared() {
        try {
            if (calls == null || (calls instanceof ChildHost child && !child.isAlive())) {
                calls =
                        Runtime.version().feature() >= NODE_JAVA
                                ? load(unpack())
                                : new ChildHost(JavaSearch.ofThisMachine().find(), unpack());
            }
            return calls;
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot load the node of the test kit: "
                            + (e.getCause() == null ? e : e.getCause()),
                    e);
        }
    }

    /// {@return the jars of a node, in a private folder that is deleted at the end of this JVM}
    static List<Path> unpack() throws IOException {
        InputStream archive = Hosts.class.getResourceAsStream(JARS);
        if (archive == null) {
            throw new IOException(JARS + " is missing; in a checkout, run './mvnw package' first");
        }
        try (ZipInputStream in = new ZipInputStream(archive)) {
            Path folder = Files.createTempDirectory("ridgeline-testkit-");
            folder.toFile().deleteOnExit();
            List<Path> jars = new ArrayList<>();
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path jar = folder.resolve(Path.of(entry.getName()).getFileName());
                jar.toFile().deleteOnExit();
                Files.copy(in, jar);
                jars.add(jar);
            }
            return jars;
        }
    }

    /// The nodes see the JDK, but no class of the application.
    @SuppressWarnings("unchecked")
    private static BiFunction<String, Object[], @Nullable Object> load(List<Path> jars)
            throws IOException, ReflectiveOperationException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        ClassLoader loader =
                new URLClassLoader(
                        "ridgeline-node",
                        urls.toArray(URL[]::new),
                        ClassLoader.getPlatformClassLoader());
        return (BiFunction<String, Object[], @Nullable Object>)
                loader.loadClass("io.ridgeline.embedded.NodeHost").getConstructor().newInstance();
    }
}
