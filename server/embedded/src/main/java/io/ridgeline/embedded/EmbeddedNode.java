package io.ridgeline.embedded;

import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.node.service.Encryption;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.node.service.NodeEnvironment;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.runtime.time.WallClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a node in this JVM, from its start to its stop or crash. Thread-safe.
final class EmbeddedNode {
    /// The default heap of the server, so that both refuse the same loads.
    private static final long MEMORY_BYTES = 256L << 20;

    private static final long DUE_WORK_WAIT_SECONDS = 60;

    private final NodeLog log;
    private final Ports ports;
    private final NodeAssembly assembly;
    private final Thread starter;
    private volatile Duration lead;
    private volatile boolean hasStarted;
    private volatile @Nullable Throwable failure;
    private boolean hasEnded;

    @SuppressWarnings("deprecation") // the registry of the server
    private EmbeddedNode(NodeConfiguration configuration, NodeLog log, Duration lead)
            throws IOException {
        this.log = log;
        this.lead = lead;
        PrometheusMeterRegistry metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ports = new Ports();
        try {
            assembly =
                    new NodeAssembly(
                            configuration,
                            new NodeEnvironment(
                                    new WallClock(this::now, true),
                                    new MemoryBudget(MEMORY_BYTES, MEMORY_BYTES),
                                    ports.vertx(),
                                    Encryption.NONE,
                                    OpenTelemetry.noop().getTracer("ridgeline"),
                                    metrics,
                                    metrics::scrape,
                                    log::recent));
            try {
                ports.listen(assembly, metrics::scrape);
            } catch (IOException | RuntimeException e) {
                assembly.abort();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            ports.close();
            throw e;
        }
        starter = Thread.ofPlatform().daemon().name("ridgeline-boot").unstarted(this::boot);
    }

    /// Binds the ports of a node, and recovers its data in the background.
    ///
    /// @param settings configuration keys, with both ports
    /// @param logFile receives the log, after that of earlier runs
    /// @param lead the time by which its clock is ahead of the system's
    /// @throws io.ridgeline.spi.config.ConfigurationException if a setting is wrong
    static EmbeddedNode start(Map<String, String> settings, Path logFile, Duration lead)
            throws IOException {
        NodeConfiguration configuration = EmbeddedSettings.configuration(settings);
        NodeLog log = NodeLog.open(logFile, configuration.values().log().level());
        try (NodeLog.Scope _ = log.enter()) {
            EmbeddedNode node = new EmbeddedNode(configuration, log, lead);
            node.starter.start();
            return node;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    private void boot() {
        try {
            assembly.start(cause -> {
                failure = cause;
                stop();
            });
            hasStarted = true;
        } catch (RuntimeException | LinkageError e) {
            failure = e;
        }
    }

    private Instant now() {
        return Instant.now().plus(lead);
    }

    /// {@return whether it has started, and serves its partitions}
    ///
    /// @throws IllegalStateException if it never will; it must still be stopped
    boolean isReady() {
        Throwable cause = failure;
        if (cause != null) {
            throw new IllegalStateException(cause.getMessage(), cause);
        }
        try (NodeLog.Scope _ = log.enter()) {
            return hasStarted && assembly.node().isReady();
        }
    }

    /// Sets the time by which its clock is ahead of the system's.
    void setLead(Duration next) {
        lead = next;
    }

    /// {@return whether it has heard that the clocks of a majority have reached a time} Only then
    /// does it date and age events by that time.
    boolean hasReached(Instant time) {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, time);
        SharedClock clocks = assembly.node().features().context().time().clock();
        return clocks.walls().stream().filter(wall -> wall >= micros).count() > clocks.nodes() / 2;
    }

    /// Blocks for the work that is due by its clock.
    ///
    /// @return false if another node is in charge of that work, or if it must be tried again
    boolean runDueWork() {
        try (NodeLog.Scope _ = log.enter()) {
            return assembly.runDueWork().orTimeout(DUE_WORK_WAIT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RefusedException
                    || e.getCause() instanceof TimeoutException) {
                return false;
            }
            throw e;
        }
    }

    /// Hands its partitions over, and ends. Idempotent.
    void stop() {
        end(NodeAssembly::stop);
    }

    /// Ends without a word to clients or other nodes. Idempotent.
    void crash() {
        end(node -> {
            ports.disconnect();
            node.abort();
        });
    }

    private synchronized void end(Consumer<NodeAssembly> stopNode) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        try (log;
                NodeLog.Scope _ = log.enter();
                ports) {
            stopNode.accept(assembly);
            starter.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the log", e);
        }
    }
}
