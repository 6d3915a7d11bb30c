package io.ridgeline.client.internal;

import io.grpc.Context;
import io.netty.channel.SingleThreadEventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The client's event loop, which a blocking caller runs itself while its call is the only one.
/// That saves the two wake-ups of the loop's thread, for the request and for the answer.
///
/// The thread that holds a lock is "in the event loop". The loop's own thread releases the lock
/// while it sleeps, so a caller can take it and write its request. If such calls follow each other
/// closely, they get a *lease*: the loop's thread parks instead of watching the sockets, and the
/// callers read their answers, too. Each call renews the lease.
///
/// A caller gives the loop back as soon as there is another call, a task from another thread, a due
/// timer or an interrupt, and at the end of the lease. It then waits like any other caller. So it
/// runs no callbacks of other calls, and since sockets never block, no peer can hold it up.
final class CallerRunsEventLoop extends SingleThreadEventLoop {
    /// The time for which the loop's thread runs tasks before it looks at the sockets again.
    private static final long TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final System.Logger LOG = System.getLogger(CallerRunsEventLoop.class.getName());

    /// The state of the loop's own thread.
    private enum State {
        /// Runs the loop, or is about to.
        AWAKE,
        /// Waits for the sockets and the next timer.
        SELECTING,
        /// Waits for the end of the lease, and leaves the selector to callers.
        PARKED
    }

    private record SocketActions(Runnable onReady, Runnable abort) {}

    private final Selector selector;
    private final long leaseNanos;
    private final IntSupplier pendingCalls;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicReference<State> state = new AtomicReference<>(State.AWAKE);

    private volatile @Nullable Thread ownThread;

    /// The holder of the lock.
    private volatile @Nullable Thread owner;

    private volatile long leaseEndNanos = System.nanoTime();

    /// Whether the last blocking call was alone.
    private volatile boolean wasAlone;

    // The lock guards the remaining fields.

    private long lastBorrowNanos;

    /// The timer for which the loop's thread wakes up while it is selecting; -1 for none.
    private long awaitedTimerNanos = -1;

    /// Whether a socket has changed in a way that a running selection does not notice.
    private boolean isSelectionStale;

    /// @param lease the longest time for which a caller runs the loop, and for which nobody watches
    ///   the sockets after a call
    /// @param pendingCalls counts the calls that wait for an answer or a retry. A call must count
    ///   before it gives the loop a task.
    CallerRunsEventLoop(ThreadFactory threads, Duration lease, IntSupplier pendingCalls) {
        super(null, threads, false);
        this.leaseNanos = lease.toNanos();
        this.pendingCalls = pendingCalls;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a selector", e);
        }
    }

    /// Starts a call for which the current thread is going to wait. If it is the only one, runs the
    /// loop until the call is done, for the time of a lease at most. Keeps the interrupt status.
    ///
    /// @param call counts as pending already
    /// @param start gives the loop the call's first task
    void startBlocking(Future<?> call, Runnable start) {
        if (!tryBorrow()) {
            start.run();
            return;
        }
        try {
            // Cancelling the caller's context must not end a shared call that is opened meanwhile.
            Context.ROOT.run(() -> {
                start.run();
                runFor(call);
            });
        } finally {
            giveBack();
        }
    }

    /// {@return whether a caller runs the loop} Called on the loop.
    boolean isBorrowed() {
        return !Thread.currentThread().equals(ownThread);
    }

    /// Queues a task, and makes a caller that runs the loop give it back first.
    void executeOnOwnThread(Runnable task) {
        execute(task);
        wakeup(false);
    }

    private boolean tryBorrow() {
        if (pendingCalls.getAsInt() > 1) {
            if (wasAlone) {
                wasAlone = false;
            }
            return false;
        }
        if (inEventLoop() || isVirtual(Thread.currentThread()) || !lock.tryLock()) {
            return false;
        }
        if (state.get() == State.AWAKE) {
            lock.unlock();
            return false;
        }
        owner = Thread.currentThread();
        long now = System.nanoTime();
        if (wasAlone && now - lastBorrowNanos < leaseNanos) {
            leaseEndNanos = now + leaseNanos;
        }
        wasAlone = true;
        lastBorrowNanos = now;
        return true;
    }

    /// A virtual thread may lose its carrier while it holds the lock, and Netty would build its
    /// thread-local caches anew for each one. Java 17 lacks `Thread.isVirtual`.
    private static boolean isVirtual(Thread thread) {
        return thread.getClass().getName().endsWith("VirtualThread");
    }

    private void runFor(Future<?> call) {
        try {
            if (state.get() == State.PARKED) {
                // A request on a connection that has ended meanwhile would have an unknown outcome.
                selector.selectNow();
            }
            while (true) {
                // In this order: the call behind a task is counted before the task is queued.
                boolean hasTask = hasTasks();
                if (!mayRunFor(call)) {
                    return;
                }
                boolean mayRead = state.get() == State.PARKED && !call.isDone();
                if (mayRead && !selector.selectedKeys().isEmpty()) {
                    handleReadySockets();
                } else if (hasTask) {
                    // Also after the answer, for which gRPC queues a flush.
                    runNextTask();
                } else if (!mayRead || !selectWithinLease()) {
                    return;
                }
            }
        } catch (IOException e) {
            // The loop's thread meets the same failure, and reports it.
            wakeup(false);
        }
    }

    private boolean mayRunFor(Future<?> call) {
        return pendingCalls.getAsInt() <= (call.isDone() ? 0 : 1)
                && state.get() != State.AWAKE
                && !Thread.currentThread().isInterrupted();
    }

    private void runNextTask() {
        Runnable task = pollTask();
        if (task != null) {
            safeExecute(task);
        }
    }

    /// {@return false if the lease has ended or a timer is due}
    private boolean selectWithinLease() throws IOException {
        long nanos = Math.min(leaseEndNanos - System.nanoTime(), nanosUntilTimer());
        if (nanos <= 0) {
            return false;
        }
        selector.select(ceilMillis(nanos));
        return true;
    }

    private void giveBack() {
        boolean needsThread =
                hasTasks()
                        || isShuttingDown()
                        || (state.get() == State.PARKED
                                ? pendingCalls.getAsInt() > 0 || nanosUntilTimer() <= 0
                                : isSelectionStale
                                        || nextScheduledTaskDeadlineNanos() != awaitedTimerNanos);
        release();
        if (needsThread) {
            wakeup(false);
        }
    }

    @Override
    protected void run() {
        ownThread = Thread.currentThread();
        acquire();
        while (true) {
            try {
                awaitWork();
                handleReadySockets();
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "cannot wait for the client's sockets", e);
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
            }
            runAllTasks(TASKS_NANOS);
            if (isShuttingDown()) {
                List.copyOf(selector.keys()).forEach(key -> actionsOf(key).abort().run());
                if (confirmShutdown()) {
                    // The lock stays taken, since Netty runs the last tasks after this method.
                    return;
                }
            }
        }
    }

    private void awaitWork() throws IOException {
        // An interrupt from a callback would end every wait at once.
        Thread.interrupted();
        long timerNanos = nanosUntilTimer();
        if (hasTasks() || timerNanos <= 0 || !selector.selectedKeys().isEmpty()) {
            selector.selectNow();
        } else if (leaseEndNanos - System.nanoTime() > 0
                && wasAlone
                && pendingCalls.getAsInt() == 0) {
            parkDuringLease();
            selector.selectNow();
        } else {
            select(timerNanos);
        }
    }

    private void select(long timerNanos) throws IOException {
        awaitedTimerNanos = nextScheduledTaskDeadlineNanos();
        isSelectionStale = false;
        boolean maySleep = announceSleep(State.SELECTING);
        release();
        try {
            if (maySleep) {
                selector.select(timerNanos == Long.MAX_VALUE ? 0 : ceilMillis(timerNanos));
            }
        } finally {
            state.set(State.AWAKE);
            acquire();
        }
    }

    /// Timers can be late by the time of a lease, but only while no call is pending.
    private void parkDuringLease() {
        boolean maySleep = announceSleep(State.PARKED);
        release();
        while (maySleep && state.get() == State.PARKED && !Thread.interrupted()) {
            long leftNanos = leaseEndNanos - System.nanoTime();
            if (leftNanos <= 0) {
                break;
            }
            LockSupport.parkNanos(this, leftNanos);
        }
        state.set(State.AWAKE);
        if (!tryAcquire()) {
            // Ends the selection of the caller, which then sees the state.
            selector.wakeup();
            acquire();
        }
    }

    /// {@return false if there is work for which no wake-up will come}
    private boolean announceSleep(State sleep) {
        state.set(sleep);
        return !hasTasks() && !isShuttingDown();
    }

    @Override
    protected void wakeup(boolean inEventLoop) {
        if (inEventLoop || state.get() == State.AWAKE) {
            return;
        }
        State before = state.getAndSet(State.AWAKE);
        if (before == State.SELECTING) {
            selector.wakeup();
        } else if (before == State.PARKED) {
            LockSupport.unpark(ownThread);
        }
    }

    private void handleReadySockets() {
        for (var ready = selector.selectedKeys().iterator(); ready.hasNext(); ) {
            SocketActions actions = actionsOf(ready.next());
            ready.remove();
            safeExecute(actions.onReady());
        }
    }

    private static SocketActions actionsOf(SelectionKey key) {
        return (SocketActions) key.attachment();
    }

    /// {@return the key of a socket, without any interest yet}
    ///
    /// @param onReady handles the ready operations of the key
    /// @param abort closes the socket when the loop ends
    SelectionKey watch(SocketChannel socket, Runnable onReady, Runnable abort)
            throws ClosedChannelException {
        return socket.register(selector, 0, new SocketActions(onReady, abort));
    }

    /// Notes that a key has other interests, or was cancelled.
    void onKeyChanged() {
        isSelectionStale = true;
    }

    private long nanosUntilTimer() {
        long deadline = nextScheduledTaskDeadlineNanos();
        return deadline == -1 ? Long.MAX_VALUE : deadlineToDelayNanos(deadline);
    }

    private static long ceilMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    }

    private boolean tryAcquire() {
        if (!lock.tryLock()) {
            return false;
        }
        owner = Thread.currentThread();
        return true;
    }

    private void acquire() {
        lock.lock();
        owner = Thread.currentThread();
    }

    private void release() {
        owner = null;
        lock.unlock();
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread.equals(owner);
    }

    @Override
    protected Queue<Runnable> newTaskQueue(int maxPendingTasks) {
        return new ConcurrentLinkedQueue<>();
    }

    @Override
    protected void cleanup() {
        try {
            selector.close();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot close the selector", e);
        }
    }
}
