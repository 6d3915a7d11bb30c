package io.ridgeline.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/// The one task of a [RidgelineSourceConnector]. Connect may call [#commit] on another thread than
/// the rest.
public final class RidgelineSourceTask extends SourceTask {
    /// Connect pauses and stops a task only between polls.
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final BatchQueue queue = new BatchQueue();
    private volatile @Nullable SubscriptionThread reader;
    private @Nullable Publisher publisher;

    /// Called by Kafka Connect.
    public RidgelineSourceTask() {}

    @Override
    public String version() {
        return RidgelineSourceConnector.release();
    }

    @Override
    public void start(Map<String, String> given) {
        // A worker may lack the files that another one had when it validated the settings.
        ValidationErrors problems = SettingsCheck.of(given);
        if (!problems.isEmpty()) {
            throw new ConnectException(problems.toString());
        }
        Settings settings = new Settings(given);
        Offset stored = Offset.stored(context.offsetStorageReader());
        publisher = new Publisher(settings, stored, System.nanoTime());
        reader = new SubscriptionThread(settings, stored, context.offsetStorageReader(), queue);
        reader.start();
    }

    @Override
    public @Nullable List<SourceRecord> poll() throws InterruptedException {
        Publisher started = Objects.requireNonNull(publisher);
        List<BatchQueue.Batch> batches;
        try {
            batches = queue.take(POLL_TIMEOUT);
        } catch (ConnectException e) {
            throw started.explain(e);
        }
        List<SourceRecord> records = started.recordsOf(batches, System.nanoTime());
        return records.isEmpty() ? null : records;
    }

    @Override
    public void commit() {
        SubscriptionThread started = reader;
        if (started != null) {
            started.onCommitted();
        }
    }

    @Override
    public void stop() {
        if (reader != null) {
            reader.close();
        }
    }
}
