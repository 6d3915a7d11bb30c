package io.ridgeline.runtime.read;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.ShortReadsRequest;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.call.UnreadResponse;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.MessageHeap;
import io.ridgeline.runtime.wire.ProtoOutput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A `ShortReads` call: a queue of reads, served as fast as the client takes their results.
///
/// The connection's thread answers a few reads itself, while [InlineReadPolicy] finds them fast.
/// That includes reads that have waited. Threads of the pool take longer queues and slow reads.
/// Fast reads share a response; slow ones are sent one by one. The lock of the call guards its
/// state and its sends, and is never held during a read.
final class ShortReadsCall extends ServerCall.Listener<byte[]> {
    private static final int REQUEST_BYTES_MAX = 256 << 10;

    /// The maximum number of reads in a request, and of unanswered ones before the call stops
    /// taking requests.
    private static final int READS_MAX = 1_000;

    private static final int UNANSWERED_BYTES_MAX = 2 << 20;

    /// The memory that an unanswered read uses besides its request.
    private static final int READ_BYTES = 512;

    /// The size of a request up to which [#READ_BYTES] stands for its parsed objects, too.
    private static final int SMALL_READ_BYTES = 128;

    /// The size at which a response is sent, so that the client handles it while the next one is
    /// written.
    private static final int RESPONSE_BYTES = 48 << 10;

    private static final int RESPONSE_READS_MAX = 64;

    /// With more reads, the connection's thread would keep appends and responses waiting, and other
    /// processors idle.
    private static final int INLINE_READS_MAX = 8;

    /// The size of the responses that may wait for the connection. Without some, the pool would
    /// pause after each one.
    private static final int UNREAD_BYTES_MAX = 256 << 10;

    /// The threads that serve the reads of all calls.
    ///
    /// @param threads the number of threads of the pool
    /// @param isStorageLocal whether a read can do without the network
    record Threads(
            Executor pool,
            int threads,
            BooleanSupplier isStorageLocal,
            InlineReadPolicy policy,
            LongSupplier nanoTime) {}

    /// The way to serve reads, which depends on the partitions that the node has.
    ///
    /// @param readings creates the reading for a request, with the action that continues it after a
    ///   wait
    record Mode(Threads threads, BiFunction<ShortRead, Runnable, Reading<?>> readings) {}

    private final ServerCall<byte[], EncodedMessage> call;
    private final Supplier<Mode> modes;
    private final UnreadResponse unread;
    private final @Nullable TrackedCall tracked = TrackedCall.current();

    /// The queue of the connection's thread; null if that is no event loop.
    private final @Nullable Executor connection;

    /// The threads for the latest request.
    private volatile Threads threads;

    /// The reads that can run, oldest first.
    private final Deque<Task> runnable = new ArrayDeque<>();

    private int unansweredReads;
    private long unansweredBytes;

    /// The bytes that were sent since the client last had read everything.
    private long unreadBytes;

    /// The number of tasks in the pool, queued or running.
    private int workers;

    /// Whether the connection's thread has been asked to serve the reads that have waited.
    private boolean isResuming;

    private boolean paused;
    private boolean halfClosed;
    private boolean closed;

    /// @param modes asked for each request, because partitions can move during the call
    ShortReadsCall(
            ServerCall<byte[], EncodedMessage> call,
            UnreadResponses unreadResponses,
            @Nullable Executor connection,
            Supplier<Mode> modes) {
        this.connection = connection;
        this.call = call;
        this.modes = modes;
        threads = modes.get().threads();
        // The waking thread may hold the lock of another call.
        unread = unreadResponses.forCurrentCall(this::startWorkersLater);
    }

    ShortReadsCall start() {
        if (tracked != null) {
            tracked.onRefused(this::refuse);
        }
        call.sendHeaders(new Metadata());
        call.request(1);
        return this;
    }

    @Override
    public void onMessage(byte[] message) {
        try {
            enqueue(parse(message), modes.get());
        } catch (RefusedException e) {
            refuse(e.refusal());
        }
        serve();
    }

    private static List<ShortRead> parse(byte[] message) {
        Require.atMost("message", "bytes", message.length, REQUEST_BYTES_MAX);
        List<ShortRead> reads = Require.parsed(ShortReadsRequest.parser(), message).getReadsList();
        Require.valid(!reads.isEmpty(), "reads", "is empty");
        Require.atMost("reads", "count", reads.size(), READS_MAX);
        return reads;
    }

    private synchronized void enqueue(List<ShortRead> reads, Mode mode) {
        if (closed) {
            return;
        }
        threads = mode.threads();
        for (ShortRead read : reads) {
            Task task = new Task(read, mode);
            runnable.add(task);
            unansweredBytes += task.bytes;
        }
        unansweredReads += reads.size();
        paused = unansweredReads > READS_MAX || unansweredBytes > UNANSWERED_BYTES_MAX;
        if (!paused) {
            call.request(1);
        } else if (tracked != null && !tracked.pause()) {
            refuse(RequestLimiter.overloaded());
        }
    }

    @Override
    public void onReady() {
        serve();
    }

    /// Serves the queue, on the connection's thread.
    private void serve() {
        if (areReadsFast() && hasFewReads()) {
            for (int i = 0; i < INLINE_READS_MAX && areReadsFast(); i++) {
                if (!respond()) {
                    break;
                }
            }
        }
        startWorkers();
    }

    /// Continues reads that have waited. The pool would pass their response to the connection's
    /// thread anyway.
    private synchronized void resume() {
        if (connection == null || !areReadsFast() || !hasFewReads()) {
            startWorkers();
        } else if (!isResuming) {
            try {
                isResuming = true;
                connection.execute(this::serveResumed);
            } catch (RejectedExecutionException _) {
                refuse(Refusal.stopping());
            }
        }
    }

    private void serveResumed() {
        synchronized (this) {
            isResuming = false;
        }
        serve();
    }

    private boolean areReadsFast() {
        return threads.policy().admits() && threads.isStorageLocal().getAsBoolean();
    }

    private synchronized boolean hasFewReads() {
        return workers == 0 && runnable.size() <= INLINE_READS_MAX;
    }

    /// Runs the reads for one response, and sends it.
    ///
    /// @return false if no read could run
    private boolean respond() {
        Task task = take();
        if (task == null) {
            return false;
        }
        Response response = new Response();
        while (task != null) {
            response.add(task);
            task = !response.isFull() && areReadsFast() ? take() : null;
        }
        send(response);
        return true;
    }

    /// {@return the next read; null if there is none, or the client must first take results}
    private synchronized @Nullable Task take() {
        return mayRun() ? runnable.remove() : null;
    }

    private boolean mayRun() {
        if (closed) {
            return false;
        }
        if (call.isReady()) {
            unreadBytes = 0;
            unread.onRead();
        } else {
            unread.onUnread(unreadBytes + unansweredBytes);
        }
        return unreadBytes < UNREAD_BYTES_MAX && !runnable.isEmpty() && unread.maySend();
    }

    private synchronized void startWorkers() {
        int wanted = mayRun() ? Math.min(runnable.size(), threads.threads() - workers) : 0;
        for (int i = 0; i < wanted; i++) {
            try {
                workers++;
                threads.pool().execute(this::work);
            } catch (RejectedExecutionException _) {
                refuse(Refusal.stopping());
            }
        }
    }

    private void startWorkersLater() {
        try {
            threads.pool().execute(this::startWorkers);
        } catch (RejectedExecutionException _) {
            // The node stops, which ends all calls.
        }
    }

    /// Sends one response, so that other calls get the thread in between.
    private void work() {
        try {
            respond();
        } finally {
            synchronized (this) {
                workers--;
                startWorkers();
            }
        }
    }

    private synchronized void send(Response response) {
        if (closed || response.reads == 0) {
            return;
        }
        unreadBytes += response.out.length();
        unansweredReads -= response.reads;
        unansweredBytes -= response.requestBytes;
        call.sendMessage(response.out.toMessage());
        if (paused
                && unansweredReads <= READS_MAX / 2
                && unansweredBytes <= UNANSWERED_BYTES_MAX / 2) {
            paused = false;
            if (tracked != null) {
                tracked.resume();
            }
            call.request(1);
        }
        closeIfDone();
    }

    @Override
    public synchronized void onHalfClose() {
        halfClosed = true;
        closeIfDone();
    }

    private void closeIfDone() {
        if (halfClosed && unansweredReads == 0) {
            close(Status.OK, new Metadata());
        }
    }

    private void refuse(Refusal refusal) {
        refusal.end(this::close);
    }

    private synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            runnable.clear();
            call.close(status, trailers);
        }
    }

    @Override
    public synchronized void onCancel() {
        closed = true;
        runnable.clear();
        unread.onEnd();
    }

    @Override
    public void onComplete() {
        unread.onEnd();
    }

    /// The results that one thread has written to its buffer.
    private final class Response {
        private final ProtoOutput out = ThreadLocalOutput.take();
        private int reads;
        private long requestBytes;

        boolean isFull() {
            return out.length() >= RESPONSE_BYTES || reads >= RESPONSE_READS_MAX;
        }

        void add(Task task) {
            long startedAt = threads.nanoTime().getAsLong();
            if (task.reading.writeResult(out)) {
                threads.policy().onRead(threads.nanoTime().getAsLong() - startedAt);
                reads++;
                requestBytes += task.bytes;
            } else {
                task.suspend();
            }
        }
    }

    /// A read that is runnable, running, or suspended until its read index is known.
    private final class Task {
        private final ShortReading reading;
        private final long bytes;
        private boolean isSuspended;

        /// Whether it was woken while it was still running.
        private boolean isWoken;

        Task(ShortRead request, Mode mode) {
            reading = new ShortReading(request, () -> mode.readings().apply(request, this::wake));
            int length = request.getSerializedSize();
            bytes =
                    READ_BYTES
                            + length
                            + (length <= SMALL_READ_BYTES
                                    ? 0
                                    : MessageHeap.overheadBytes(
                                            ShortRead.getDescriptor(),
                                            request.toByteArray(),
                                            Long.MAX_VALUE));
        }

        void suspend() {
            synchronized (ShortReadsCall.this) {
                isSuspended = !isWoken;
                if (isWoken) {
                    isWoken = false;
                    runnable.add(this);
                }
            }
        }

        void wake() {
            synchronized (ShortReadsCall.this) {
                isWoken = !isSuspended;
                if (isSuspended) {
                    isSuspended = false;
                    runnable.add(this);
                    resume();
                }
            }
        }
    }
}
