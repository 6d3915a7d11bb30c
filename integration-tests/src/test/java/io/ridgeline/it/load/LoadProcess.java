package io.ridgeline.it.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/// Controls a [LoadMain] in a separate process.
public final class LoadProcess implements AutoCloseable {
    private final Process process;
    private final Writer commands;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicInteger connectionsLost = new AtomicInteger();
    private final AtomicInteger withheld = new AtomicInteger();

    private LoadProcess(Process process) {
        this.process = process;
        this.commands = process.outputWriter(StandardCharsets.UTF_8);
        Thread.ofPlatform().daemon().name("load-output").start(this::listen);
    }

    /// Starts a client process.
    public static LoadProcess start(long seed, Path journal, int writers) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        LoadMain.class.getName(),
                        Long.toString(seed),
                        journal.toString(),
                        Integer.toString(writers));
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.redirectError(journal.resolveSibling("load.err").toFile());
        return new LoadProcess(builder.start());
    }

    /// Connects the writers to the node at a port.
    public void connect(int port) {
        command("connect " + port);
    }

    /// {@return the number of acknowledged transactions, which may be slightly outdated}
    public long acknowledged() {
        return acknowledged.get();
    }

    /// Waits until a number of transactions is acknowledged.
    public void awaitAcknowledged(long transactions) {
        await("acknowledgements").until(() -> alive() && acknowledged.get() >= transactions);
    }

    /// Waits until a writer has discarded the acknowledgement of a new transaction. It repeats that
    /// transaction on the next connection.
    public void withholdAcknowledgement() {
        int before = withheld.get();
        command("withhold");
        await("a withheld acknowledgement").until(() -> alive() && withheld.get() > before);
    }

    /// Waits until all writers have lost this number of connections. They are idle afterwards.
    public void awaitLost(int connections) {
        await("lost connections of the load process")
                .until(() -> alive() && connectionsLost.get() >= connections);
    }

    /// Ends the process once all its transactions are acknowledged.
    public void finish() {
        command("finish");
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new AssertionError("the load did not finish: " + process);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    private static org.awaitility.core.ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5));
    }

    private boolean alive() {
        if (!process.isAlive()) {
            throw new AssertionError("the load has ended, see load.err: " + process);
        }
        return true;
    }

    private void listen() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line; (line = lines.readLine()) != null; ) {
                if (line.equals("lost")) {
                    connectionsLost.incrementAndGet();
                } else if (line.equals("withheld")) {
                    withheld.incrementAndGet();
                } else if (line.startsWith("acked ")) {
                    acknowledged.set(Long.parseLong(line.substring("acked ".length())));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void command(String line) {
        try {
            commands.write(line + "\n");
            commands.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
