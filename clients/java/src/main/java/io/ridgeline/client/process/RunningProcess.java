package io.ridgeline.client.process;

import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.internal.FreshStartListener;
import io.ridgeline.client.internal.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Keeps a runner in the groups of its process, from one start to the next close. It joins again
/// after a handover, and when groups are replaced or deleted. Thread-safe.
final class RunningProcess implements FreshStartListener {
    private static final System.Logger LOG = Loggers.PROCESSES;
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration MARK_INTERVAL = Duration.ofSeconds(10);
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A shared group gives streams to each member, so a handover needs time without this one.
    private static final Duration ABSENCE = Duration.ofSeconds(1);

    private final RidgelineClient client;
    private final Registration registration;
    private final ProcessGroups groups;
    private final GroupOptions options;
    private final Router router;
    private final Decider<?, ?> decider;
    private final Handlers<?> handlers;
    private final OutageRetries patiently;
    private final Memberships members = new Memberships(() -> connectAfter(PAUSE));
    private final ScheduledThreadPoolExecutor background;
    private final CountDownLatch registered = new CountDownLatch(1);
    private final Set<String> handingOver = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastHandled = new AtomicLong(-1);
    private final AtomicLong lastWarningNanos = new AtomicLong(System.nanoTime() - REMINDER_NANOS);
    private final Runnable stopListening;
    private volatile long lastMarked = -1;
    private volatile int joinedGeneration;
    private volatile boolean isClosed;

    // Guarded by this lock.
    private OptionalLong promisedNanos = OptionalLong.empty();
    private boolean isSuspended;

    RunningProcess(
            Registration registration,
            GroupOptions options,
            Router router,
            Decider<?, ?> decider,
            Handlers<?> handlers) {
        this.registration = registration;
        this.options = options;
        this.router = router;
        this.decider = decider;
        this.handlers = handlers;
        client = registration.client();
        groups = registration.history().groups();
        String name = groups.process();
        patiently = new OutageRetries("process " + name);
        // A handover waits for running handlers, which must not hold up that of another group.
        background =
                new ScheduledThreadPoolExecutor(
                        3,
                        task -> {
                            Thread thread = new Thread(task, "ridgeline-process-" + name);
                            thread.setDaemon(true);
                            return thread;
                        },
                        new ThreadPoolExecutor.DiscardPolicy());
        stopListening = ClientHooks.of(client).onFreshStart(this);
    }

    /// Registers and joins. Without a cluster, it returns, and does so later.
    synchronized void start() {
        long beganNanos = System.nanoTime();
        var unused =
                background.scheduleWithFixedDelay(
                        this::markHandled,
                        MARK_INTERVAL.toMillis(),
                        MARK_INTERVAL.toMillis(),
                        TimeUnit.MILLISECONDS);
        // Unlike a request, a member does not wait for a cluster that is down.
        joinDecisions();
        try {
            if (members.awaitConnected(groups.decisions(), ABSENCE)) {
                connect();
                return;
            }
        } catch (RidgelineException e) {
            if (!OutageRetries.isOutage(e)) {
                throw e;
            }
        }
        promisedNanos = OptionalLong.of(beganNanos);
        connectAfter(PAUSE);
    }

    private synchronized void connect() {
        if (isClosed || isSuspended || ClientHooks.of(client).isClosed()) {
            return;
        }
        NavigableSet<Integer> generations =
                registration.run(registered.getCount() > 0, promisedNanos);
        promisedNanos = OptionalLong.empty();
        registered.countDown();
        joinDecisions();
        members.join(groups.handlers(), this::startHandlers);
        for (int generation : generations) {
            if (!handingOver.contains(groups.router(generation))) {
                members.join(groups.router(generation), () -> startRouter(generation));
            }
        }
        joinedGeneration = generations.last();
    }

    private void connectAfter(Duration pause) {
        after(
                pause,
                () -> {
                    try {
                        connect();
                    } catch (RuntimeException e) {
                        warn("process %s cannot start yet: %s".formatted(groups.process(), e));
                        connectAfter(ABSENCE);
                    }
                });
    }

    private void after(Duration pause, Runnable task) {
        var unused = background.schedule(task, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Group member(String group) {
        String host = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        String name = ProcessGroups.memberName(registration.release());
        return client.group(group)
                .member(host.matches("[!-~]{1,64}") ? name + " on " + host : name);
    }

    /// A new group begins at the oldest reference, since deciding again has no effect.
    private void joinDecisions() {
        String name = groups.decisions();
        GroupHandler decide =
                routed -> {
                    if (!registered.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                        throw new GroupHandler.RequeueException();
                    }
                    step(name, () -> patiently.run(() -> decider.decide(routed)));
                };
        String prefix = registration.history().streams().inboxPrefix();
        members.join(name, () -> options.decisions(member(name), prefix).start(decide));
    }

    /// The group exists even without handlers, so that the first one does not get the old events.
    private GroupMember startHandlers() {
        String name = groups.handlers();
        ResumePoints history = registration.history();
        Optional<GroupStatus> existing = groups.status(name);
        String prefix = history.streams().eventsPrefix();
        if (existing.isEmpty()) {
            options.handlers(client.group(name), prefix, existing)
                    .from(ResumePoints.after(history.ofHandlers(beginning())))
                    .create();
        }
        return options.handlers(member(name), prefix, existing).start(this::handle);
    }

    /// {@return the ordinal of the first registration; −1 for none}
    private long beginning() {
        List<ReleaseLog.Registered> releases = registration.log().read().releases();
        return releases.isEmpty() ? -1 : releases.get(0).ordinal();
    }

    private void handle(RecordedEvent event, Delivery delivery) throws Exception {
        step(groups.handlers(), () -> handlers.handle(event, delivery));
        lastHandled.accumulateAndGet(event.ordinal(), Math::max);
    }

    private GroupMember startRouter(int generation) {
        String name = groups.router(generation);
        groups.status(name).ifPresent(status -> options.updateRouter(client, status));
        return member(name)
                .existing()
                .batchEvents(Router.BATCH_EVENTS_MAX)
                .startBatches((batch, delivery) -> {
                    Step route = () -> route(generation, batch);
                    if (batch.size() == 1) {
                        step(name, route);
                    } else {
                        // After an exception, the events come one by one, so those before it count.
                        route.run();
                    }
                });
    }

    /// The group of an earlier generation only follows the present one. So a wait for it keeps its
    /// meaning, and it does not hold back retention.
    private void route(int generation, List<RecordedEvent> batch) throws Exception {
        AtomicInteger present = new AtomicInteger();
        patiently.run(() -> {
            ReleaseLog.Content log = registration.log().read();
            present.set(Math.max(log.router().generation(), joinedGeneration));
            if (present.get() <= generation) {
                router.route(batch, log);
            }
        });
        if (present.get() > generation) {
            follow(present.get());
        }
    }

    private void follow(int generation) throws Exception {
        if (generation > joinedGeneration) {
            connectAfter(Duration.ZERO);
        }
        try {
            client.group(groups.router(generation)).await(Position.START, ABSENCE);
        } catch (RidgelineException behind) {
            Thread.sleep(PAUSE.toMillis());
            throw new GroupHandler.RequeueException();
        }
    }

    private interface Step {
        void run() throws Exception;
    }

    /// Gives the event back without counting an attempt if it is left to another release.
    private void step(String group, Step step) throws Exception {
        try {
            step.run();
        } catch (OtherReleaseException e) {
            if (e.isRunning) {
                handOver(group, e);
            } else if (ProcessNames.isRouter(group)) {
                warn(String.valueOf(e.getMessage()));
            } else {
                // As a failure, it holds up only its instance.
                throw e;
            }
            Thread.sleep(e.isRunning ? 10 : PAUSE.toMillis());
            throw new GroupHandler.RequeueException();
        }
    }

    private void handOver(String group, OtherReleaseException reason) {
        if (handingOver.add(group)) {
            LOG.log(System.Logger.Level.DEBUG, reason.getMessage());
            background.execute(() -> {
                members.leave(group::equals);
                handingOver.remove(group);
                connectAfter(ProcessNames.isRouter(group) ? Duration.ZERO : ABSENCE);
            });
        }
    }

    private void warn(String message) {
        long last = lastWarningNanos.get();
        long now = System.nanoTime();
        if (!isClosed
                && now - last >= REMINDER_NANOS
                && lastWarningNanos.compareAndSet(last, now)) {
            LOG.log(System.Logger.Level.WARNING, message);
        }
    }

    private boolean needsMark() {
        return lastHandled.get() > lastMarked && members.isConnected(groups.handlers());
    }

    private void markHandled() {
        try {
            if (needsMark()) {
                awaitCheckpoint();
                lastMarked = registration.history().markHandled(beginning());
            }
        } catch (RidgelineException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot store the progress of the handlers", e);
        }
    }

    /// The checkpoint of an idle group moves only when somebody asks.
    private void awaitCheckpoint() {
        try {
            client.group(groups.handlers()).await(Position.START, PAUSE);
        } catch (RidgelineException e) {
            LOG.log(System.Logger.Level.DEBUG, "the handlers are behind", e);
        }
    }

    /// The router's groups follow from the registration, so they cannot simply be joined again.
    @Override
    public void beforeFreshStart() {
        synchronized (this) {
            isSuspended = true;
        }
        members.leave(ProcessNames::isRouter);
    }

    @Override
    public synchronized void afterFreshStart(boolean isNew) {
        isSuspended = false;
        registration.log().clear();
        joinedGeneration = 0;
        lastHandled.set(-1);
        lastMarked = -1;
        if (isNew) {
            connect();
        } else {
            connectAfter(Duration.ZERO);
        }
    }

    /// Lets running decisions and handlers finish, and leaves the groups.
    void close() {
        isClosed = true;
        stopListening.run();
        patiently.stop();
        background.shutdownNow();
        synchronized (this) {
            // No thread joins from here on.
            isSuspended = true;
        }
        Predicate<String> isHandlers = groups.handlers()::equals;
        members.leave(ProcessNames::isRouter);
        members.leave(isHandlers.negate());
        markHandled();
        members.leave(isHandlers);
    }
}
