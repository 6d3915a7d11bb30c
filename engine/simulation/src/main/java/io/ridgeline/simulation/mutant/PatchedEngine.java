package io.ridgeline.simulation.mutant;

import com.github.difflib.patch.PatchFailedException;
import com.github.difflib.unifieddiff.UnifiedDiffFile;
import com.github.difflib.unifieddiff.UnifiedDiffParserException;
import com.github.difflib.unifieddiff.UnifiedDiffReader;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.spi.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// Applies a patch to the sources of the engine, compiles them in memory, and loads the result
/// together with the simulator in a separate class loader.
public final class PatchedEngine {
    private static final String ENGINE = "io.ridgeline.engine.";
    private static final String SIMULATION = "io.ridgeline.simulation.";
    private static final String SHARED = PatchedEngine.class.getPackageName() + ".";

    private PatchedEngine() {}

    /// {@return the root directory of the project, which contains the sources}
    public static Path root() {
        // From engine/target/classes, or from a jar in engine/target.
        return location(Shard.class).resolve("../../..").normalize();
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /// {@return the class loader of a patched engine}
    ///
    /// @param patch a unified diff with paths relative to the root directory
    /// @throws IllegalStateException if the patch does not apply or the result does not compile
    public static ClassLoader load(Path patch) {
        return new PatchedClassLoader(patch.getFileName().toString(), compile(apply(patch)));
    }

    private static List<Source> apply(Path patch) {
        List<Source> sources = new ArrayList<>();
        try (InputStream in = Files.newInputStream(patch)) {
            for (UnifiedDiffFile file : UnifiedDiffReader.parseUnifiedDiff(in).getFiles()) {
                String name = file.getToFile().replaceFirst("^b/", "");
                List<String> lines = Files.readAllLines(root().resolve(name));
                List<String> patched = file.getPatch().applyFuzzy(lines, 0);
                sources.add(new Source(name, String.join("\n", patched)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (UnifiedDiffParserException | PatchFailedException e) {
            throw new IllegalStateException(
                    patch
                            + " no longer applies. Make the same change in the new code, and save"
                            + " it with 'git diff'.",
                    e);
        }
        return sources;
    }

    private static Map<String, byte[]> compile(List<Source> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        String classPath =
                Stream.of(Shard.class, NodeId.class, Nullable.class)
                        .map(type -> location(type).toString())
                        .collect(Collectors.joining(System.getProperty("path.separator")));
        StringWriter errors = new StringWriter();
        try (ClassesInMemory classes =
                new ClassesInMemory(compiler.getStandardFileManager(null, null, null))) {
            List<String> options = List.of("-cp", classPath, "-proc:none", "-nowarn");
            if (!compiler.getTask(errors, classes, null, options, null, sources).call()) {
                throw new IllegalStateException("the patched engine does not compile: " + errors);
            }
            return classes.bytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String name, String text) {
            super(URI.create("patched:///" + name), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public String getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    private static final class ClassesInMemory extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

        ClassesInMemory(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location,
                String className,
                JavaFileObject.Kind kind,
                @Nullable FileObject sibling) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            classes.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("memory:///" + className), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return bytes;
                }
            };
        }

        Map<String, byte[]> bytes() {
            Map<String, byte[]> all = new HashMap<>();
            classes.forEach((name, bytes) -> all.put(name, bytes.toByteArray()));
            return all;
        }
    }

    /// Loads separate copies of the engine, with the patched classes, and of the simulator. All
    /// other classes are shared.
    private static final class PatchedClassLoader extends ClassLoader {
        private final Map<String, byte[]> patched;

        PatchedClassLoader(String name, Map<String, byte[]> patched) {
            super(name, PatchedEngine.class.getClassLoader());
            this.patched = patched;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isOwn =
                    name.startsWith(ENGINE)
                            || (name.startsWith(SIMULATION) && !name.startsWith(SHARED));
            if (!isOwn) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? define(name) : loaded;
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            byte[] bytes = patched.get(name);
            if (bytes == null) {
                String resource = name.replace('.', '/') + ".class";
                try (InputStream in = getParent().getResourceAsStream(resource)) {
                    if (in == null) {
                        throw new ClassNotFoundException(name);
                    }
                    bytes = in.readAllBytes();
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
            return defineClass(name, bytes, 0, bytes.length);
        }
    }
}
