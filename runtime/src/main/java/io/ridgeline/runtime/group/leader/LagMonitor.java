package io.ridgeline.runtime.group.leader;

import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.group.feed.LagSearch;
import io.ridgeline.spi.event.StreamKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Measures the lags of all groups, and moves their checkpoints over events that are not theirs
/// (G8, G9). For the leader's thread.
///
/// One search runs for groups that callers wait for, and one for all others, which pauses nine
/// tenths of the time.
final class LagMonitor {
    private static final Logger LOG = Logger.getLogger(LagMonitor.class);
    private static final int PAUSE_FACTOR = 9;

    /// Nothing waits for the search of a group without events of its own.
    private static final int QUIET_PAUSE_FACTOR = 99;

    /// Quiet groups move only this soon after an append, so that an idle cluster writes nothing
    /// (G10).
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LeaderDependencies node;
    private final Executor turns;
    private final Map<Group, GroupLag> lags = new LinkedHashMap<>();
    private final SequencedSet<GroupLag> awaited = new LinkedHashSet<>();

    private final SequencedSet<GroupLag> due = new LinkedHashSet<>();
    private final SequencedSet<GroupLag> quiet = new LinkedHashSet<>();

    private boolean isSearchingAwaited;
    private boolean isSearchingDue;
    private boolean isMoving;
    private long quietAtNanos = System.nanoTime();

    /// @param turns runs a task in the leader's next turn, unless its term has ended
    LagMonitor(LeaderDependencies node, Executor turns) {
        this.node = node;
        this.turns = turns;
    }

    GroupLag of(Group group) {
        return lags.computeIfAbsent(
                group, _ -> new GroupLag(group, node.watcher(), System.nanoTime()));
    }

    /// {@return whether something other than a search has changed the group}
    boolean onChanged(Group group) {
        if (!isMoving) {
            of(group).onOutdated();
        }
        return !isMoving;
    }

    void onDeleted(Group group) {
        GroupLag lag = lags.remove(group);
        if (lag != null) {
            lag.close();
            awaited.remove(lag);
            due.remove(lag);
            quiet.remove(lag);
        }
    }

    /// Has a group searched at once.
    void onAwaited(Group group) {
        awaited.add(of(group));
    }

    void onTimer(long nowNanos, boolean takesSamples) {

        for (GroupLag lag : lags.values()) {
            if (takesSamples) {
                lag.sample(nowNanos);
            }
            if (lag.isSearchDue(nowNanos)) {
                due.add(lag);
                quiet.remove(lag);
            } else if (lag.isQuiet(nowNanos)) {
                quiet.add(lag);
            }
        }
    }

    /// Begins the searches whose turn has come.
    void search() {
        if (!isSearchingAwaited && !awaited.isEmpty()) {
            isSearchingAwaited = true;
            GroupLag lag = awaited.removeFirst();
            Group.Checkpoints searched = lag.group.checkpointsAroundFailures();
            search(
                    () -> run(new LagSearch(node.reads(), lag.selection, searched, 1)),
                    found -> {
                        isSearchingAwaited = false;
                        move(lag, found, searched, false);
                        if (found.events() == 0
                                && !found.isComplete()
                                && found.problem().isEmpty()) {
                            awaited.add(lag);
                        }
                    });
        }
        long now = System.nanoTime();
        boolean isQuiet =
                due.isEmpty()
                        && !quiet.isEmpty()
                        && now - quietAtNanos >= 0
                        && node.watcher().hasClientEventsSince(now - ACTIVE_NANOS);
        if (!isSearchingDue && (isQuiet || !due.isEmpty())) {
            isSearchingDue = true;
            GroupLag lag = (isQuiet ? quiet : due).removeFirst();
            lag.onSearchBegun(System.nanoTime());
            measure(lag, isQuiet);
        }
    }

    /// @param parked null without parked streams
    private record Measured(LagSearch.Lag ahead, LagSearch.@Nullable Lag parked) {}

    private void measure(GroupLag lag, boolean isQuiet) {
        Group.Checkpoints searched = lag.group.checkpoints();
        Map<StreamKey, Long> parked = new HashMap<>();
        lag.group.parked().all().forEach((stream, state) -> parked.put(stream, state.after()));
        search(
                () ->
                        new Measured(
                                run(
                                        new LagSearch(
                                                node.reads(),
                                                lag.selection,
                                                searched,
                                                LagSearch.COUNTED_MAX)),
                                parked.isEmpty()
                                        ? null
                                        : run(
                                                LagSearch.ofParked(
                                                        node.reads(),
                                                        lag.selection,
                                                        searched,
                                                        parked))),
                found -> {
                    lag.onSearched(found.ahead, found.parked, searched.rewinds());
                    move(lag, found.ahead, searched, isQuiet);
                    long workNanos =
                            found.ahead.workNanos()
                                    + (found.parked == null ? 0 : found.parked.workNanos());
                    if (isQuiet) {
                        quietAtNanos = System.nanoTime() + QUIET_PAUSE_FACTOR * workNanos;
                    }
                    node.timer()
                            .schedule(
                                    Duration.ofNanos(PAUSE_FACTOR * workNanos),
                                    () -> turns.execute(() -> isSearchingDue = false));
                });
    }

    private <T> void search(Supplier<T> work, Consumer<T> then) {
        node.searches()
                .execute(() -> {
                    T found = work.get();
                    turns.execute(() -> then.accept(found));
                });
    }

    private LagSearch.Lag run(LagSearch search) {
        try {
            return search.run(node.context().time().clock().now());
        } catch (RuntimeException e) {
            LOG.error(
                    "internal error while measuring the lag of a consumer group; please report it",
                    e);
            return new LagSearch.Lag(-1, 0, 0, -1, false, "internal error: " + e, ACTIVE_NANOS);
        }
    }

    private void move(
            GroupLag lag, LagSearch.Lag found, Group.Checkpoints searched, boolean isWorthStoring) {
        if (lags.containsKey(lag.group)) {
            isMoving = true;
            lag.group.onNoEventsUpTo(found.clearUpTo(), searched, isWorthStoring);
            isMoving = false;
        }
    }

    void close() {
        lags.values().forEach(GroupLag::close);
    }
}
