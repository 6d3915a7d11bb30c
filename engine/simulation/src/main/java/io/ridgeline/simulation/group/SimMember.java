package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.engine.group.dispatch.RangePosition;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// An instance of an application. It joins again whenever it loses its call.
final class SimMember {
    private static final long TICK_NANOS = 500_000_000;

    private final SimGroups groups;
    private final EventQueue queue;
    private final Application application;
    private final String name;
    private final SeededRandom random;
    private final Dispatcher.Options options;
    private @Nullable SimSession session;
    private long previous;
    private long frozenUntil;
    private long nextFreezeNanos;
    private int node;
    private int running;
    private int slowness = 1;
    private boolean isBroken;
    private double share;
    private boolean isClosing;
    private boolean isDead;
    private boolean isConfused;
    private boolean isCaughtUp;

    /// @param node the node for its first call
    SimMember(
            SimGroups groups,
            Application application,
            int number,
            int node,
            Dispatcher.Options options) {
        this.groups = groups;
        this.application = application;
        this.options = options;
        this.node = node;
        queue = groups.cluster().queue();
        name = "m" + number;
        random = groups.random().split("member", number);
        queue.after(0, this::tick);
    }

    Application application() {
        return application;
    }

    /// {@return whether it has not given up a call}
    boolean uses(SimSession call) {
        return call.equals(session);
    }

    /// {@return its share of the ranges, as it was last told}
    double share() {
        return share;
    }

    boolean isGone() {
        return isDead || isClosing;
    }

    private void run(Runnable task) {
        if (queue.now() < frozenUntil) {
            queue.at(frozenUntil, () -> run(task));
        } else if (!isDead && !groups.isStopped()) {
            task.run();
        }
    }

    private void tick() {
        run(() -> {
            queue.after(TICK_NANOS, this::tick);
            SimSession call = session;
            if (call == null) {
                join();
            } else if (!call.isRunning()
                    || (groups.cluster().isPaused(call.node()) && random.chance(0.15))) {
                giveUp();
            } else if (application.ranges != null && application.ranges.wasRestored(call.rows)) {
                leave(call);
            } else {
                call.heartbeat();
            }
        });
    }

    private void join() {
        GroupCluster cluster = groups.cluster();
        Group group = groups.checker().stored(application.name);
        if (group != null && !isClosing && cluster.process(node) >= 0 && !cluster.isPaused(node)) {
            Report.Session id =
                    new Report.Session(
                            application.name, group.id(), random.nextLong() | 1, previous, name);
            session = groups.register(new SimSession(groups, this, id, node, options, random));
        }
        node = random.between(0, cluster.nodes() - 1);
    }

    /// Forgets its call without telling the node, and joins again.
    void giveUp() {
        if (session != null) {
            previous = session.id().id();
            session = null;
            share = 0;
        }
    }

    /// Stops the process for a while. Its handlers then go on as if nothing had happened.
    void freeze(long nanos) {
        frozenUntil = queue.now() + nanos;
    }

    /// Stops the process while it handles a batch, which a freeze at a random time seldom meets.
    void freezeInNextBatch(long nanos) {
        nextFreezeNanos = nanos;
    }

    /// Makes its handlers take several times as long.
    void slowDown(int factor) {
        slowness = factor;
    }

    /// Makes the handlers of this member fail on all events.
    void breakHandlers() {
        isBroken = true;
    }

    /// Gives its next answer an earlier generation.
    void confuse() {
        isConfused = true;
    }

    /// @param isNoticed whether its connection is closed
    void kill(boolean isNoticed) {
        isDead = true;
        if (isNoticed && session != null) {
            if (isClosing) {
                session.close();
            } else {
                session.cancel();
            }
        }
    }

    /// Lets running handlers finish, and leaves.
    void close() {
        isClosing = true;
        if (running == 0) {
            kill(true);
        }
    }

    void onEnded(SimSession call) {
        run(() -> {
            if (uses(call)) {
                giveUp();
            }
        });
    }

    void onAssigned(SimSession call, Dispatcher.Share assigned) {
        run(() -> {
            share = uses(call) ? assigned.fraction() : share;
            if (assigned.needsPosition()) {
                queue.after(
                        random.logUniform(100_000, 300_000_000),
                        () -> run(() -> takePositions(call, assigned)));
            }
        });
    }

    private void takePositions(SimSession call, Dispatcher.Share assigned) {
        RangeDatabase database = application.ranges;
        long generation = assigned.generation();
        if (database != null && database.wasRestored(call.rows)) {
            leave(call);
        } else if (database != null) {
            assigned.awaited().forEach(range -> database.take(range, call.rows));
            call.resume(
                    assigned.awaited().stream()
                            .map(range ->
                                    new Dispatcher.Resume(
                                            range.range(),
                                            range.generation(),
                                            OptionalLong.of(database.row(range.range()).ordinal())))
                            .toList());
        } else if (generation >= application.generation) {
            application.generation = generation;
            call.resume(
                    List.of(
                            new Dispatcher.Resume(
                                    0, generation, OptionalLong.of(application.position))));
        } else {
            leave(call);
        }
    }

    private void leave(SimSession call) {
        call.close();
        onEnded(call);
    }

    void onPositions(SimSession call, List<RangePosition> positions) {
        run(() -> {
            RangeDatabase database = Objects.requireNonNull(application.ranges);
            if (!groups.hasFaults() || random.chance(0.5)) {
                positions.forEach(position -> database.store(position, call.rows));
            }
            isCaughtUp =
                    !positions.isEmpty() && positions.stream().allMatch(RangePosition::isCaughtUp);
        });
    }

    /// {@return whether it was last told that all its ranges have caught up}
    boolean isCaughtUp() {
        return isCaughtUp;
    }

    void onBatch(SimSession call, Batch batch, List<Delivered> events) {
        run(() -> {
            if (!isClosing) {
                running++;
                if (nextFreezeNanos > 0 && groups.hasFaults()) {
                    freeze(nextFreezeNanos);
                    nextFreezeNanos = 0;
                }
                queue.after(
                        slowness * application.nanos.applyAsLong(events),
                        () -> run(() -> handle(call, batch, events)));
            }
        });
    }

    private void handle(SimSession call, Batch batch, List<Delivered> events) {
        if (events.stream().anyMatch(application.kills)) {
            kill(true);
            return;
        }
        boolean isPartial = groups.hasFaults() && random.chance(0.1);
        int end = isPartial ? random.between(0, events.size()) : events.size();
        int handled = 0;
        String error = null;
        while (handled < end && error == null) {
            Delivered event = events.get(handled);
            error = handle(event, batch.generation());
            if (error == null && application.ranges != null) {
                if (!application.ranges.commit(event, batch.places().get(handled), call.rows)) {
                    leave(call);
                    onHandlerEnded();
                    return;
                }
                groups.checker().onAcknowledged(event);
            }
            handled += error == null ? 1 : 0;
        }
        groups.coverage().count(uses(call) ? "group.answers" : "group.lateAnswers");
        isConfused |= groups.hasFaults() && random.chance(0.01);
        call.answer(
                batch,
                batch.generation() - (isConfused ? 1 : 0),
                handled,
                error,
                isPartial ? random.between(1, 20) : 0);
        isConfused = false;
        onHandlerEnded();
    }

    private void onHandlerEnded() {
        running--;
        if (isClosing) {
            close();
        }
    }

    /// {@return the error; null if the event was handled}
    private @Nullable String handle(Delivered event, long generation) {
        application.attempts++;
        if (isBroken || application.fails.test(event)) {
            return "failed";
        }
        if (application.positions() == Dispatcher.Positions.ORDINAL) {
            if (generation != application.generation) {
                groups.coverage().count("group.fenced");
                return "fenced";
            }
            groups.checker().onCommitted(event);
            application.position = event.ordinal();
        }
        application.handled++;
        groups.coverage().count("group.handled");
        return null;
    }
}
