package io.ridgeline.runtime.schema;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.thread.TimerThread;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// This node's copy of the registry. Thread-safe; no method blocks.
///
/// One thread loads it. Concurrent requests for a refresh share one load.
final class RegistryCache {
    private static final Logger LOG = Logger.getLogger(RegistryCache.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// A takeover makes some loads fail, which is not worth a warning.
    private static final int FAILURES_UNTIL_WARNING = 10;

    private final Function<RegistryPage.Request, RegistryPage> source;
    private final TimerThread loader;

    private volatile @Nullable RegistryState state;
    private volatile @Nullable Refusal failure;

    /// The load that has not begun yet. Guarded by this.
    private @Nullable CompletableFuture<RegistryState> next;

    /// Belongs to the loader.
    private long failures;

    /// @param source blocks, and may throw [RefusedException]
    RegistryCache(Function<RegistryPage.Request, RegistryPage> source, NodeThreads threads) {
        this.source = source;
        loader = threads.timer("schema-loader");
    }

    /// Keeps the copy up to date from now on.
    void startPolling() {
        loader.repeat(Duration.ZERO, POLL_INTERVAL, this::poll);
    }

    private void poll() {
        if (failure != null || mayBeOutdated()) {
            load(new CompletableFuture<>());
        }
    }

    /// Any replica can tell, so an unchanged registry costs no round between the nodes.
    private boolean mayBeOutdated() {
        RegistryState known = state;
        if (known == null) {
            loadWithoutQuorum();
            return state == null;
        }
        try {
            RegistryPage page = source.apply(known.next(false));
            return page.restarts() || !page.events().isEmpty();
        } catch (RuntimeException _) {
            return true;
        }
    }

    /// {@return the copy; null before the first load}
    @Nullable RegistryState state() {
        return state;
    }

    /// {@return why the last load failed; null if it did not}
    @Nullable Refusal failure() {
        return failure;
    }

    /// {@return a state with everything that was acknowledged before this call} Fails with
    /// [RefusedException].
    synchronized CompletableFuture<RegistryState> refresh() {
        if (next != null) {
            return next;
        }
        CompletableFuture<RegistryState> queued = new CompletableFuture<>();
        try {
            loader.execute(() -> {
                synchronized (this) {
                    next = null;
                }
                load(queued);
            });
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(new RefusedException(Refusal.stopping()));
        }
        next = queued;
        return queued;
    }

    private void load(CompletableFuture<RegistryState> result) {
        try {
            RegistryState loaded = readAll(true);
            state = loaded;
            failure = null;
            if (failures >= FAILURES_UNTIL_WARNING) {
                LOG.info("the schema registry can be read again");
            }
            failures = 0;
            result.complete(loaded);
        } catch (RuntimeException e) {
            Refusal refusal =
                    e instanceof RefusedException refused
                            ? refused.refusal()
                            : Refusal.of(
                                    ErrorCode.NOT_READY, "cannot read the schema registry: " + e);
            if (state == null) {
                loadWithoutQuorum();
            }
            failure = refusal;
            RegistryState known = state;
            // A cluster that uses no schemas misses nothing.
            if (known != null
                    && known.hasSchemas()
                    && ++failures == FAILURES_UNTIL_WARNING
                    && !loader.isStopped()) {
                LOG.warnf(
                        "%s; until then, this node uses the schemas that it knows",
                        refusal.message());
            }
            result.completeExceptionally(new RefusedException(refusal));
        }
    }

    /// Otherwise, one partition without a quorum would stop all appends at a node that restarts.
    private void loadWithoutQuorum() {
        try {
            state = readAll(false);
        } catch (RuntimeException e) {
            LOG.debug("no replica of the schema registry can be read", e);
        }
    }

    private RegistryState readAll(boolean isLinearizable) {
        RegistryState read = Objects.requireNonNullElse(state, RegistryState.EMPTY);
        RegistryPage page;
        do {
            page = source.apply(read.next(isLinearizable));
            read = read.with(page);
        } while (!page.events().isEmpty());
        return read;
    }
}
