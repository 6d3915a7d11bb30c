package io.ridgeline.kafka;

import static io.ridgeline.adapter.testing.TestCluster.PATIENCE;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/// Runs a task in the place of a worker, so that a test decides when an offset is stored.
final class TaskDriver implements AutoCloseable, SourceTaskContext, OffsetStorageReader {
    private final RidgelineSourceTask task = new RidgelineSourceTask();
    private final Map<String, String> settings;
    private final List<SourceRecord> polled = new ArrayList<>();
    private final AtomicInteger offsetReads = new AtomicInteger();
    private volatile @Nullable Map<String, Object> stored;

    /// @param last the record whose offset is stored; null for none
    TaskDriver(Map<String, String> settings, @Nullable SourceRecord last) {
        this.settings = settings;
        if (last != null) {
            store(last);
        }
        task.initialize(this);
        task.start(settings);
    }

    void store(SourceRecord record) {
        stored = Map.copyOf(record.sourceOffset());
    }

    /// {@return the next records}
    List<SourceRecord> take(int count) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    List<SourceRecord> records = polled.size() < count ? task.poll() : null;
                    polled.addAll(records == null ? List.of() : records);
                    return polled.size() >= count;
                });
        List<SourceRecord> taken = List.copyOf(polled.subList(0, count));
        polled.subList(0, count).clear();
        return taken;
    }

    /// Waits until the task has read the present offset, and has acted on it.
    void awaitOffsetRead() {
        int before = offsetReads.get();
        await().atMost(PATIENCE)
                .until(() -> {
                    task.commit();
                    return offsetReads.get() >= before + 2;
                });
    }

    @Override
    public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
        offsetReads.incrementAndGet();
        return partition.equals(Offset.PARTITION) ? stored : null;
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
            Collection<Map<String, T>> partitions) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, String> configs() {
        return settings;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
        return this;
    }

    @Override
    public PluginMetrics pluginMetrics() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        task.stop();
    }
}
