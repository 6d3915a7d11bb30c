package io.ridgeline.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.GroupCall;
import io.ridgeline.client.internal.GroupConnector;
import io.ridgeline.client.internal.Receivers;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member of a [Group]. It joins again by itself after any transient failure.
/// Thread-safe.
///
/// Its threads are daemon threads. Close it before its client, so that no event is repeated.
public final class GroupMember implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(GroupMember.class.getName());

    /// A listener for the failures of a group member. It is called on the member's threads.
    public interface Listener {
        /// Called when the handler has failed for an event, which is then retried or parked.
        default void onFailed(RecordedEvent event, Delivery delivery, Throwable failure) {}

        /// Called when the member has lost its node, or could not join. The member keeps trying,
        /// and this method is not called again until it has joined.
        default void onDisconnected(RidgelineException reason) {}
    }

    private final FeedFactory feeds;
    private final Consumer<GroupMember> onStart;
    private final Consumer<GroupMember> onClose;
    private final String group;
    private final GroupBatches batches;
    private final MemberRetries retries;
    private final @Nullable OwnPositions positions;
    private final Listener listener;
    private final ConsumeRequest.Join join;
    private final ExecutorService handlers;
    private final Set<Thread> handlerThreads = ConcurrentHashMap.newKeySet();

    /// Each handler holds the read lock while it runs.
    private final ReadWriteLock running = new ReentrantReadWriteLock();

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();

    /// Replaced for a new cluster, like `joined` and `disconnected`.
    private volatile GroupConnector connector;

    /// Completes with the first assignment that the connector gets.
    private volatile CompletableFuture<Void> joined = new CompletableFuture<>();

    /// Completes when the thread of the connector ends.
    private volatile CompletableFuture<Void> disconnected = new CompletableFuture<>();

    /// Whether it has left a cluster that is being replaced. Set under this lock, like `isClosing`.
    private volatile boolean isSuspended;

    private volatile boolean isClosing;
    private volatile boolean isConnected;
    private volatile double share;
    private volatile @Nullable RidgelineException problem;

    /// @param listener null to log failures
    GroupMember(
            FeedFactory feeds,
            Consumer<GroupMember> onStart,
            Consumer<GroupMember> onClose,
            ConsumeRequest.Join join,
            GroupBatches batches,
            MemberRetries retries,
            @Nullable OwnPositions positions,
            @Nullable Listener listener) {
        this.feeds = feeds;
        this.onStart = onStart;
        this.onClose = onClose;
        this.join = join;
        this.group = join.getGroup();
        this.batches = batches;
        this.retries = retries;
        this.positions = positions;
        this.listener = listener == null ? new Logging(group) : listener;
        connector = new GroupConnector(feeds, join, new Messages());
        handlers =
                Executors.newFixedThreadPool(
                        join.getBatches(),
                        task -> {
                            Thread thread = thread(task, "-" + (handlerThreads.size() + 1));
                            handlerThreads.add(thread);
                            return thread;
                        });
    }

    private Thread thread(Runnable task, String suffix) {
        Thread thread = new Thread(task, "ridgeline-group-" + group + suffix);
        thread.setDaemon(true);
        return thread;
    }

    /// Blocks for the first attempt to join.
    void start() {
        feeds.receivers().add(new Restart(), done);
        thread(this::run, "").start();
        try {
            RidgelineException.await(firstAttempt, RidgelineException.INTERRUPTED);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        onStart.accept(this);
    }

    private void run() {
        Throwable failure = null;
        try {
            connector.run();
        } catch (FailureException e) {
            failure = RidgelineException.of(e.failure());
        } catch (Throwable e) {
            failure = e;
        }
        isConnected = false;
        share = 0;
        boolean joinsAgain = isSuspended && failure == null;
        disconnected.complete(null);
        if (!joinsAgain) {
            end(failure);
        }
    }

    private void end(@Nullable Throwable failure) {
        handlers.shutdown();
        if (failure == null || (isClosing && failure instanceof RidgelineException)) {
            done.complete(null);
            return;
        }
        boolean isThrown = firstAttempt.completeExceptionally(failure);
        if (!isThrown
                && listener instanceof Logging
                && !(failure instanceof RidgelineException known
                        && known.code() == ErrorCode.CANCELLED)) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the member of group " + group + " has ended",
                    failure);
        }
        done.completeExceptionally(failure);
    }

    /// {@return the name of the group}
    public String group() {
        return group;
    }

    /// {@return whether the member is in its group at the moment, even if it only stands by}
    public boolean isConnected() {
        return isConnected;
    }

    /// {@return the member's share of the group's streams, from 0 to 1} It is 0 while the member
    /// stands by, and while the group is paused or stopped.
    public double share() {
        return share;
    }

    /// {@return the failure after which the member is trying to join; empty while it is connected}
    public Optional<RidgelineException> problem() {
        return Optional.ofNullable(problem);
    }

    /// {@return a future that completes when the member has been closed} It fails if the member
    /// ends by itself: the group was deleted, its user has lost access, the client was closed, or
    /// the client fails fast and the member has reached no server.
    public CompletableFuture<Void> done() {
        return done;
    }

    /// Leaves the group: lets running handlers finish, and hands the streams over to other members
    /// at once. Blocks until then, unless a handler calls it. An event whose handler fails
    /// meanwhile goes back to the group, and no attempt is counted.
    @Override
    public void close() {
        synchronized (this) {
            isClosing = true;
        }
        onClose.accept(this);
        if (handlerThreads.contains(Thread.currentThread())) {
            thread(this::leave, "-closing").start();
        } else {
            leave();
        }
    }

    private void leave() {
        try {
            awaitHandlers();
            connector.leave();
        } catch (InterruptedException e) {
            thread(this::leave, "-closing").start();
            Thread.currentThread().interrupt();
        }
    }

    private void awaitHandlers() throws InterruptedException {
        running.writeLock().lockInterruptibly();
        running.writeLock().unlock();
    }

    /// Runs a handler, unless its call has ended or the member is closing.
    private void execute(GroupCall call, Runnable handler) {
        handlers.execute(() -> {
            running.readLock().lock();
            try {
                if (goesOn(call)) {
                    handler.run();
                }
            } catch (Throwable e) {
                // Otherwise the group would wait for this answer for ever.
                call.cancel(
                        Failure.of(
                                ErrorCode.ASSIGNMENT_LOST,
                                Outcome.NOTHING_HAPPENED,
                                "the member has left group %s for a moment: %s"
                                        .formatted(group, e)));
            } finally {
                running.readLock().unlock();
            }
        });
    }

    private boolean goesOn(GroupCall call) {
        return !isClosing && !isSuspended && call.isOpen();
    }

    private void handle(GroupCall call, GroupBatches.Batch batch) {
        // The handler's reads must show these events, and its appends must follow them.
        for (RecordedEvent event : batch.events()) {
            if (!event.isTrimmed()) {
                feeds.session()
                        .noteRead(
                                event.partition(),
                                event.history(),
                                event.sequence(),
                                event.ordinal());
            }
        }
        long beganNanos = System.nanoTime();
        GroupBatches.Result result = batches.handle(batch, () -> goesOn(call));
        feeds.options()
                .observers()
                .onGroupBatch(
                        group,
                        batch.events().subList(0, result.handled()),
                        System.nanoTime() - beganNanos,
                        result.failure() != null);
        ConsumeRequest.Builder answer = ConsumeRequest.newBuilder();
        ConsumeRequest.Ack.Builder ack =
                answer.getAckBuilder()
                        .setBatch(batch.id())
                        .setGeneration(batch.generation())
                        .setHandled(result.handled())
                        .setBatchEvents(batches.nextSize());
        // The shutdown may be the cause, which must not count against the event.
        Throwable failure = isClosing ? null : result.failure();
        if (failure != null) {
            failure = retries.report(failure, batch.attempt(), ack);
        }
        call.send(answer);
        if (failure != null) {
            listener.onFailed(
                    batch.events().get(result.handled()),
                    batch.delivery(batch.isReplay(result.handled())),
                    failure);
        }
    }

    private void resume(GroupCall call, OwnPositions stored, ConsumeResponse.Assigned assigned) {
        ConsumeRequest.Builder answer = ConsumeRequest.newBuilder();
        try {
            UUID cluster = Objects.requireNonNull(feeds.session().cluster().id());
            answer.setResume(stored.take(cluster, assigned));
        } catch (Exception e) {
            if (isClosing) {
                return;
            }
            // Each attempt is a new assignment, which the group stores.
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            throw new IllegalStateException("cannot read the stored position: " + e, e);
        }
        call.send(answer);
    }

    /// Joins a new cluster like a new member, which creates its group.
    private final class Restart implements Receivers.Receiver {
        @Override
        public void leaveCluster(Duration timeout) throws InterruptedException, TimeoutException {
            synchronized (GroupMember.this) {
                isSuspended = true;
            }
            boolean isIdle = false;
            try {
                isIdle = running.writeLock().tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } finally {
                if (!isIdle) {
                    // It stays, and gets the batches again that it has dropped meanwhile.
                    isSuspended = false;
                    connector.rejoin();
                }
            }
            if (!isIdle) {
                throw new TimeoutException("a handler of group " + group);
            }
            running.writeLock().unlock();
            try {
                connector.leave();
            } finally {
                disconnected.join();
            }
        }

        @Override
        public void joinCluster(boolean isNew) {
            synchronized (GroupMember.this) {
                if (!isSuspended) {
                    return;
                }
                isSuspended = false;
                if (isClosing) {
                    end(null);
                    return;
                }
                connector = new GroupConnector(feeds, join, new Messages());
                joined = new CompletableFuture<>();
                disconnected = new CompletableFuture<>();
            }
            thread(GroupMember.this::run, "").start();
            if (isNew) {
                awaitJoined();
            }
        }

        /// A first attempt is not enough: until the group exists, nobody can wait for it.
        private void awaitJoined() {
            long millis = feeds.options().timeout().toMillis();
            RidgelineException.await(
                    CompletableFuture.anyOf(joined, done)
                            .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS),
                    RidgelineException.INTERRUPTED);
            if (!joined.isDone() && !done.isDone()) {
                throw RidgelineException.of(
                        Failure.of(
                                ErrorCode.TIMEOUT,
                                Outcome.NOTHING_HAPPENED,
                                "the member has not joined group %s within %d ms, and keeps trying: %s"
                                        .formatted(group, millis, problem)));
            }
        }
    }

    private final class Messages implements GroupConnector.Member {
        @Override
        public void onMessage(GroupCall call, byte[] message) {
            ProtoReader in = new ProtoReader(message, 0, message.length);
            int field = in.field();
            if (field == ConsumeResponse.BATCH_FIELD_NUMBER) {
                int size = in.size();
                execute(
                        call,
                        () ->
                                handle(
                                        call,
                                        GroupBatches.Batch.parse(
                                                message,
                                                new ProtoReader(
                                                        message,
                                                        in.position(),
                                                        in.position() + size))));
            } else if (field != 0) {
                onNotice(call, parse(message));
            }
        }

        private ConsumeResponse parse(byte[] message) {
            try {
                return ConsumeResponse.parseFrom(message);
            } catch (InvalidProtocolBufferException e) {
                throw new MalformedProtoException(String.valueOf(e.getMessage()));
            }
        }

        private void onNotice(GroupCall call, ConsumeResponse notice) {
            OwnPositions stored = positions;
            if (notice.hasJoined()) {
                connector.onJoined(notice.getJoined());
            } else if (notice.hasProgress() && stored != null) {
                stored.onProgress(notice.getProgress());
            } else if (notice.hasAssigned() && call.isOpen()) {
                share = notice.getAssigned().getShare();
                problem = null;
                isConnected = true;
                firstAttempt.complete(true);
                joined.complete(null);
                if (notice.getAssigned().getNeedsPosition() && stored != null) {
                    execute(call, () -> resume(call, stored, notice.getAssigned()));
                }
            }
        }

        @Override
        public void awaitHandlers() throws InterruptedException {
            isConnected = false;
            share = 0;
            GroupMember.this.awaitHandlers();
        }

        @Override
        public void onDisconnected(Failure reason) {
            boolean isNew = problem == null;
            RidgelineException failure = RidgelineException.of(reason);
            problem = failure;
            firstAttempt.complete(false);
            if (isNew) {
                listener.onDisconnected(failure);
            }
        }
    }

    private record Logging(String group) implements Listener {
        @Override
        public void onFailed(RecordedEvent event, Delivery delivery, Throwable failure) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "group %s: attempt %d has failed for version %d of stream %s"
                            .formatted(group, delivery.attempt(), event.version(), event.stream()),
                    failure);
        }

        @Override
        public void onDisconnected(RidgelineException reason) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "group %s: joining again: %s".formatted(group, reason.getMessage()));
        }
    }
}
