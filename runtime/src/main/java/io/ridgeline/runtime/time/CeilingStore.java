package io.ridgeline.runtime.time;

import io.ridgeline.spi.storage.EventStorage;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Saves the node's ceiling (O8) on a thread of its own, so that no shard waits for it.
/// Thread-safe.
public final class CeilingStore {
    private static final Logger LOG = Logger.getLogger(CeilingStore.class);
    private static final String NAME = "ceiling";

    private final Executor executor;
    private final Set<LongConsumer> waiting = new LinkedHashSet<>();
    private @Nullable EventStorage storage;
    private long saved;
    private long wanted;
    private boolean isSaving;
    private boolean hasFailed;

    CeilingStore(Executor executor) {
        this.executor = executor;
    }

    /// Reads the ceiling of the earlier runs.
    public synchronized void load(EventStorage opened) {
        storage = opened;
        Optional<Long> stored = storedIn(opened);
        saved = stored.orElse(0L);
        if (stored.isEmpty()) {
            // A value that exists can be overwritten on a full disk, where backups must still work.
            isSaving = true;
            executor.execute(() -> save(opened, 0));
        }
    }

    /// {@return the ceiling in a storage; empty if it has none}
    public static Optional<Long> storedIn(EventStorage storage) {
        return storage.read(NAME).map(value -> value.getLong(value.position()));
    }

    /// {@return the ceiling that is durable; 0 if there is none}
    public synchronized long saved() {
        return saved;
    }

    /// Makes the ceiling at least a time.
    ///
    /// @param onSaved gets the next durable ceiling, which may still be lower. It is not called
    ///   after a failure, and must not block
    public synchronized void raise(long time, LongConsumer onSaved) {
        if (time <= saved) {
            onSaved.accept(saved);
            return;
        }
        wanted = Math.max(wanted, time);
        waiting.add(onSaved);
        if (!isSaving) {
            isSaving = true;
            long next = wanted;
            EventStorage target = Objects.requireNonNull(storage);
            try {
                executor.execute(() -> save(target, next));
            } catch (RejectedExecutionException _) {
                // The node is stopping.
            }
        }
    }

    private void save(EventStorage target, long time) {
        try {
            target.write(NAME, ByteBuffer.allocate(Long.BYTES).putLong(0, time));
            onSaved(time);
        } catch (RuntimeException e) {
            onFailed(e);
        }
    }

    private synchronized void onSaved(long time) {
        saved = time;
        isSaving = false;
        hasFailed = false;
        waiting.forEach(each -> each.accept(time));
        waiting.clear();
    }

    private synchronized void onFailed(RuntimeException failure) {
        if (!hasFailed) {
            LOG.warnf(
                    "cannot save the ceiling of commit times, so ordered readers may have to wait: %s",
                    failure.getMessage());
        }
        hasFailed = true;
        isSaving = false;
    }
}
