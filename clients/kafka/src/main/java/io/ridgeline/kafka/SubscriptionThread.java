package io.ridgeline.kafka;

import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread of a task that talks to Ridgeline. It opens the group, subscribes, and then advances
/// the group until it is closed.
///
/// Connect never restarts a failed task by itself, so an outage of Ridgeline only makes it wait.
final class SubscriptionThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionThread.class);
    private static final long PAUSE_MILLIS = 1_000;

    private final Settings settings;
    private final RidgelineClient client;
    private final RetentionHold hold;
    private final OffsetStorageReader offsets;
    private final BatchQueue queue;
    private final Thread thread;
    private final Semaphore commits = new Semaphore(0);
    private volatile boolean isClosed;

    /// The error code or class of the failure that was logged last; null after a success.
    private @Nullable Object loggedFailure;

    /// @param start Connect's offset; null before the first record
    SubscriptionThread(
            Settings settings,
            @Nullable Offset start,
            OffsetStorageReader offsets,
            BatchQueue queue) {
        this.settings = settings;
        this.offsets = offsets;
        this.queue = queue;
        client = settings.client().build();
        hold = new RetentionHold(client, settings);
        thread = new Thread(() -> run(start), "ridgeline-reader-" + settings.group());
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private void run(@Nullable Offset start) {
        try (Subscription subscription = subscribe(open(start))) {
            var unused = subscription.done().whenComplete((none, failure) -> onEnded(failure));
            advanceUntilClosed();
        } catch (InterruptedException | RuntimeException | Error e) {
            onEnded(e);
        }
    }

    private @Nullable Offset open(@Nullable Offset start) throws InterruptedException {
        while (true) {
            try {
                Offset place = hold.open(start);
                loggedFailure = null;
                return place;
            } catch (RidgelineException e) {
                if (isClosed || !isOutage(e.code())) {
                    throw e;
                }
                warn("waiting for Ridgeline", e);
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private static boolean isOutage(ErrorCode code) {
        return ErrorKinds.isTemporary(code.name()) || code == ErrorCode.STORAGE_FULL;
    }

    private Subscription subscribe(@Nullable Offset place) {
        SubscriptionBuilder events = settings.subscription(client);
        if (settings.failsOnTrimmed()) {
            events.reportTrimmed();
        }
        if (!settings.text(Settings.ERASURE_TOPIC).isEmpty()) {
            events.erasureNotices();
        }
        Instant time = settings.startTime();
        if (place != null) {
            place.start(events);
        } else if (time != null) {
            events.fromTime(time);
        }
        return events.start(queue);
    }

    /// Connect has committed, and so may have stored another offset. Any thread may call it.
    void onCommitted() {
        commits.release();
    }

    /// Reads the offset back from Connect. `commit()` does not say which records it covers
    /// (KAFKA-5716), and `commitRecord()` comes before the offset is stored.
    ///
    /// A read flushes the task's producer, which can hold up the worker while Kafka is away
    /// (KAFKA-17871). So each one waits for a commit.
    private void advanceUntilClosed() throws InterruptedException {
        Offset advanced = null;
        while (!isClosed) {
            commits.drainPermits();
            commits.acquire();
            try {
                Offset stored = Offset.stored(offsets);
                if (stored != null && !stored.equals(advanced)) {
                    hold.advance(stored);
                    advanced = stored;
                    loggedFailure = null;
                }
            } catch (RidgelineException | ConnectException e) {
                warn("cannot advance group " + settings.group() + ", trying again", e);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /// Logs a series of failures of one kind once.
    private void warn(String action, RuntimeException failure) {
        Object kind = failure instanceof RidgelineException e ? e.code() : failure.getClass();
        if (!isClosed && !kind.equals(loggedFailure)) {
            loggedFailure = kind;
            LOG.warn("{}: {}", action, failure.getMessage());
        }
    }

    private void onEnded(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ConnectException explained) {
            queue.fail(explained);
        } else {
            queue.fail(
                    new ConnectException(
                            "cannot read from Ridgeline: "
                                    + (cause == null
                                            ? "the subscription has ended"
                                            : cause.getMessage()),
                            cause));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        queue.fail(new ConnectException("the task has stopped"));
        thread.interrupt();
        client.close();
    }
}
