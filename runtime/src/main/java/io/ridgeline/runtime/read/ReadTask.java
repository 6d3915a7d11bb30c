package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.call.UnreadResponse;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.storage.StorageException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Runs a [Reading] as fast as its client takes the responses. It uses a shared thread while there
/// is work, and none while it waits. Thread-safe.
///
/// Any thread can call [#wake] when there may be work. The first call schedules the work, and calls
/// in the meantime make it check again.
///
/// @param <N> the messages besides events
public final class ReadTask<N extends MessageLite> {
    /// The number of steps after which other tasks get the thread.
    private static final int STEPS_PER_TURN = 8;

    /// The size after which a step ends to check whether the client keeps up. The last event may
    /// exceed it.
    private static final int STEP_BYTES_MAX = 1 << 20;

    /// The limits for the first turn of a read that is probably short.
    private static final int SHORT_STEPS_MAX = 4;

    private static final int SHORT_BYTES_MAX = 64 << 10;

    private final EventReceiver<N> receiver;
    private final Executor executor;
    private final Output output;
    private final UnreadResponse unread;
    private final Function<ReadTask<N>, Reading<N>> create;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final AtomicInteger work = new AtomicInteger();
    private volatile @Nullable Refusal refusal;
    private volatile boolean isClosed;

    // Used by the thread that holds the work.
    private @Nullable Reading<N> reading;

    private boolean hasOpenPage;
    private long stepBytes;
    private int stepBytesMax = STEP_BYTES_MAX;

    /// The bytes that were sent since the client last had read everything.
    private long unreadBytes;

    /// Does nothing until it is woken.
    ///
    /// @param unread counts the responses of a call, given the action that continues it
    /// @param create runs in the first step, and may throw [RefusedException]
    public ReadTask(
            EventReceiver<N> receiver,
            Executor executor,
            int pageBytes,
            Function<Runnable, UnreadResponse> unread,
            Function<ReadTask<N>, Reading<N>> create) {
        this.receiver = receiver;
        this.executor = executor;
        this.create = create;

        output = new Output(pageBytes);
        this.unread = unread.apply(this::wake);
    }

    /// {@return a future that completes once the task has ended for any reason}
    public CompletableFuture<?> ended() {
        return ended;
    }

    /// Continues the task.
    public void wake() {
        if (work.getAndIncrement() == 0) {
            schedule();
        }
    }

    /// Starts the task instead of [#wake], with a turn that reads only a little.
    ///
    /// @param onRead gets the nanoseconds of that turn, unless it had to wait
    void beginShort(Executor first, LongConsumer onRead) {
        if (work.getAndIncrement() == 0) {
            schedule(first, () -> runShort(onRead));
        }
    }

    private void runShort(LongConsumer onRead) {
        long startedAt = System.nanoTime();
        int seen = work.get();
        boolean hasMore = true;
        stepBytesMax = SHORT_BYTES_MAX;
        for (int steps = 0; hasMore && steps < SHORT_STEPS_MAX && stepBytesMax > 0; steps++) {
            hasMore = stepIfAllowed();
            stepBytesMax -= (int) stepBytes;
        }
        stepBytesMax = STEP_BYTES_MAX;
        if (hasMore || ended.isDone()) {
            onRead.accept(System.nanoTime() - startedAt);
        }
        if (!ended.isDone() && (hasMore || work.addAndGet(-seen) != 0)) {
            schedule();
        }
    }

    /// Ends the task with an error for its client, unless it has ended.
    public void end(Refusal reason) {
        refusal = reason;
        wake();
    }

    /// Notes that the client has taken all responses, or has left. The receiver may still get the
    /// rest of the current step, but no end.
    public void close() {
        isClosed = true;
        unread.onEnd();
        if (!ended.isDone()) {
            wake();
        }
    }

    /// Called only by the thread that holds the work, so the task cannot run twice.
    private void schedule() {
        schedule(executor, this::run);
    }

    private void schedule(Executor threads, Runnable turn) {
        try {
            threads.execute(turn);
        } catch (RejectedExecutionException _) {
            finish(Refusal.stopping());
        }
    }

    private void run() {
        int seen = work.get();
        int steps = 0;
        while (true) {
            if (!stepIfAllowed()) {
                seen = work.addAndGet(-seen);
                if (seen == 0) {
                    return;
                }
            } else if (++steps >= STEPS_PER_TURN) {
                schedule();
                return;
            }
        }
    }

    /// {@return whether there is more work}
    private boolean stepIfAllowed() {
        boolean hasMore = mayStep() && step();
        if (unreadBytes > 0 && (ended.isDone() || !receiver.isReady())) {
            unread.onUnread(unreadBytes);
        }
        return hasMore;
    }

    private boolean mayStep() {
        if (isClosed || refusal != null) {
            finish(refusal);
        }
        if (ended.isDone() || !receiver.isReady()) {
            return false;
        }
        if (unreadBytes > 0) {
            unreadBytes = 0;
            unread.onRead();
        }
        return unread.maySend();
    }

    /// {@return whether there is more work}
    private boolean step() {
        stepBytes = 0;
        try {
            Reading.Step step = readPage();
            if (step == Reading.Step.DONE) {
                finish(null);
            }
            return step == Reading.Step.MORE;
        } catch (RuntimeException | Error e) {
            // A receiver may throw once its client has left.
            finish(isClosed ? null : ReadFailures.report(e));
            return false;
        }
    }

    private Reading.Step readPage() {
        if (reading == null) {
            reading = create.apply(this);
        }
        Reading.Step step;
        try {
            step = reading.step(output);
        } catch (RefusedException | StorageException e) {
            // The client gets the events before the one that cannot be read.
            endPage();
            throw e;
        }
        endPage();
        return step;
    }

    private void endPage() {
        if (hasOpenPage) {
            hasOpenPage = false;
            count(receiver.onPage(Objects.requireNonNull(reading).checkpoint()));
        }
    }

    private void count(int bytes) {
        stepBytes += bytes;
        unreadBytes += bytes;
    }

    private void finish(@Nullable Refusal failure) {
        if (!ended.isDone()) {

            if (reading != null) {
                reading.release();
                reading = null;
            }
            ended.complete(true);
            if (!isClosed) {
                receiver.onEnd(failure);
            }
        }
    }

    private final class Output implements ReadOutput<N> {
        private final int pageBytes;

        Output(int pageBytes) {
            this.pageBytes = pageBytes;
        }

        @Override
        public int pageBytes() {
            return Math.min(pageBytes, stepBytesMax);
        }

        @Override
        public boolean accept(StoredEvent event) {
            hasOpenPage = true;
            if (receiver.onEvent(event) >= pageBytes()) {
                endPage();
            }
            return stepBytes < stepBytesMax;
        }

        @Override
        public boolean hasOpenPage() {
            return hasOpenPage;
        }

        @Override
        public void send(N notice) {
            endPage();
            count(notice.getSerializedSize());
            receiver.onNotice(notice);
        }
    }
}
