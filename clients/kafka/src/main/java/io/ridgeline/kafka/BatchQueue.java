package io.ridgeline.kafka;

import io.ridgeline.client.EventHandler;
import io.ridgeline.client.RecordedEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the events of a subscription to the thread that polls. While it is full, the subscription
/// waits. Thread-safe.
final class BatchQueue implements EventHandler {
    private static final Logger LOG = LoggerFactory.getLogger(BatchQueue.class);

    /// One poll takes everything, and is one transaction of Kafka, whose cost it shares.
    private static final int BYTES_MAX = 4 << 20;

    /// Counted for each batch, so that those without events are limited, too.
    private static final int BATCH_BYTES = 1 << 10;

    /// Events between two checkpoints.
    ///
    /// @param events may be empty
    record Batch(String before, List<RecordedEvent> events, String after) {}

    // For the subscription's thread.
    private List<RecordedEvent> open = new ArrayList<>();
    private String checkpoint = "";

    private List<Batch> batches = new ArrayList<>();
    private long bytes;
    private @Nullable ConnectException failure;

    @Override
    public void onEvent(RecordedEvent event) {
        open.add(event);
    }

    @Override
    public void onEvents(List<RecordedEvent> events) {
        open.addAll(events);
    }

    @Override
    public void onOpaqueCheckpoint(String next) {
        put(new Batch(checkpoint, open, next));
        checkpoint = next;
        open = new ArrayList<>();
    }

    @Override
    public void onStalled(List<Integer> partitions) {
        if (!partitions.isEmpty()) {
            LOG.warn("waiting for partitions {} of Ridgeline; see 'ridgeline status'", partitions);
        }
    }

    private synchronized void put(Batch batch) {
        try {
            while (bytes >= BYTES_MAX && failure == null) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(new ConnectException("the subscription was interrupted", e));
        }
        if (failure == null) {
            batches.add(batch);
            bytes +=
                    BATCH_BYTES + batch.events().stream().mapToLong(RecordedEvent::sizeBytes).sum();
            notifyAll();
        }
    }

    /// Takes no further batches. [#take] throws the first reason after those that it has.
    synchronized void fail(ConnectException reason) {
        if (failure == null) {
            failure = reason;
            notifyAll();
        }
    }

    /// {@return all batches; none after the timeout}
    synchronized List<Batch> take(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos();
                batches.isEmpty() && failure == null && left > 0;
                left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        if (batches.isEmpty() && failure != null) {
            throw failure;
        }
        List<Batch> taken = batches;
        batches = new ArrayList<>();
        bytes = 0;
        notifyAll();
        return taken;
    }
}
