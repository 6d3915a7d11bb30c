package io.ridgeline.testkit.internal;

import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Calls a host in a child process, through its standard input and output. The child ends with this
/// JVM, even if that is killed. Thread-safe; calls run one at a time.
final class ChildHost implements BiFunction<String, Object[], @Nullable Object> {
    /// The options in these are meant for the application's Java, and may start a debugger.
    private static final List<String> OPTION_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private final Path java;
    private final Path errors;
    private final Process process;
    private final ObjectOutputStream out;
    private final ObjectInputStream in;

    /// @param java the command of a Java that runs nodes
    /// @param jars the class path of a node, in one folder
    ChildHost(Path java, List<Path> jars) throws IOException {
        this.java = java;
        errors = jars.get(0).resolveSibling("errors.log");
        errors.toFile().deleteOnExit();
        ProcessBuilder builder =
                new ProcessBuilder(
                                java.toString(),
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-XX:+DisplayVMOutputToStderr",
                                "-Xlog:disable",
                                "-Xlog:all=error:stderr",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-cp",
                                errors.getParent() + File.separator + "*",
                                "io.ridgeline.embedded.HostProcess")
                        .redirectError(errors.toFile());
        builder.environment().keySet().removeAll(OPTION_VARIABLES);
        process = builder.start();
        try {
            out = new ObjectOutputStream(process.getOutputStream());
            out.flush();
            in = new ObjectInputStream(process.getInputStream());
        } catch (IOException e) {
            throw ended(e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    @Override
    @SuppressWarnings("BanSerializableRead") // only the child writes to this pipe
    public synchronized @Nullable Object apply(String method, Object[] arguments) {
        try {
            out.writeObject(method);
            out.writeObject(arguments);
            out.reset();
            out.flush();
            String failure = (String) in.readObject();
            Object result = in.readObject();
            if (failure != null) {
                throw new IllegalStateException(failure);
            }
            return result;
        } catch (IOException | ClassNotFoundException e) {
            throw ended(e);
        }
    }

    private IllegalStateException ended(Exception cause) {
        // It may still be writing the reason.
        process.onExit().completeOnTimeout(process, 1, TimeUnit.SECONDS).join().destroyForcibly();
        return new IllegalStateException(
                "the process of the nodes (%s) has ended: %s"
                        .formatted(java, LogFiles.tail(errors)),
                cause);
    }
}
