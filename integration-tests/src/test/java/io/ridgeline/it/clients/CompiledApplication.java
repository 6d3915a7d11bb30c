package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// One release of an application, compiled from its source, with its own copy of the client and of
/// Jackson. Releases have the same class names, as they do in production.
///
/// The source declares `public class App implements Function<List<String>, String>`, with a
/// constructor that takes a `RidgelineClient` and a `TypedClient`.
final class CompiledApplication implements AutoCloseable {
    /// Never collected: when a copy of Netty's native library is unloaded, it unregisters the
    /// native methods of the tests' own Netty.
    private static final List<ClassLoader> LOADERS = new CopyOnWriteArrayList<>();

    private static final String IMPORTS =
            Stream.of(
                            "com.fasterxml.jackson.annotation",
                            "io.ridgeline.client",
                            "io.ridgeline.client.typed",
                            "java.math",
                            "java.time",
                            "java.util",
                            "java.util.function")
                    .map(name -> "import " + name + ".*;")
                    .collect(Collectors.joining());

    private static final String LAUNCHER =
            """
            public class Launcher implements Function<List<String>, String>, AutoCloseable {
                final RidgelineClient client;
                final App app;
                public Launcher(String server, int jackson) {
                    client = RidgelineClient.builder().servers(server).timeout(java.time.Duration.ofMinutes(1)).build();
                    app = new App(client, TypedClient.of(client, jackson == 2 ? new Jackson2Mapping() : new Jackson3Mapping(), List.of()));
                }
                public String apply(List<String> request) {
                    try {
                        return app.apply(request);
                    } catch (EventMappingException e) {
                        return "refused: " + e.getMessage();
                    } finally {
                        // Snapshots are stored in the background.
                        while (HOOKS.appendsInFlight() > 0) Thread.yield();
                    }
                }
                public void close() { client.close(); }
            }
            """;

    private final Path classes;
    private final URLClassLoader loader;
    private final List<AutoCloseable> instances = new ArrayList<>();

    /// @param release the checkout whose client it uses; null for this one
    CompiledApplication(Path folder, String source, @Nullable Path release) throws IOException {
        classes = Files.createDirectories(folder);
        List<Path> path = new ArrayList<>(List.of(classes));
        if (release != null) {
            path.addAll(jarsIn(release.resolve("client/target")));
            path.addAll(jarsIn(release.resolve("api/target")));
        }
        path.addAll(jarsIn(TestEnvironment.root().resolve("integration-tests/target/jackson")));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry));
        }
        compile(source, path, release == null ? "ClientHooks.of(client)" : "client");
        List<URL> urls = new ArrayList<>();
        for (Path entry : path) {
            urls.add(entry.toUri().toURL());
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        LOADERS.add(loader);
    }

    private static List<Path> jarsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> jars =
                    files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
            assertThat(jars).as("the jars in " + folder).isNotEmpty();
            return jars;
        }
    }

    private void compile(String source, List<Path> path, String hooks) throws IOException {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                errors,
                                "-proc:none",
                                "-nowarn",
                                "-cp",
                                path.stream()
                                        .map(Path::toString)
                                        .collect(Collectors.joining(File.pathSeparator)),
                                Files.writeString(classes.resolve("App.java"), IMPORTS + source)
                                        .toString(),
                                Files.writeString(
                                                classes.resolve("Launcher.java"),
                                                IMPORTS + LAUNCHER.replace("HOOKS", hooks))
                                        .toString());
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    /// A running instance. It answers `refused: …` for an `EventMappingException`.
    interface Instance {
        String call(String... request);
    }

    /// @param jackson the major version
    @SuppressWarnings("unchecked") // The launcher implements it.
    Instance start(Node node, int jackson) throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Jackson finds its modules through this loader.
        thread.setContextClassLoader(loader);
        try {
            Object launcher =
                    loader.loadClass("Launcher")
                            .getConstructor(String.class, int.class)
                            .newInstance("127.0.0.1:" + node.port(), jackson);
            instances.add((AutoCloseable) launcher);
            return request -> ((Function<List<String>, String>) launcher).apply(List.of(request));
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() throws IOException {
        for (AutoCloseable instance : instances) {
            try {
                instance.close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
        loader.close();
    }
}
