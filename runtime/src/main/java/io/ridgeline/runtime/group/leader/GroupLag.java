package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.group.feed.LagSearch;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The lag and the speed of one group, in one term. For the leader's thread.
final class GroupLag {
    private static final long SEARCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The time after which a group passes events that do not match its filter.
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int REPEATS_MAX = 10;

    final Group group;
    final GroupSelection selection;
    private final NewEventWatcher watcher;
    private final NewEventWatcher.Watch watch;

    /// Set by the watcher's thread, too.
    private volatile boolean isOutdated = true;

    private LagSearch.@Nullable Lag lag;
    private LagSearch.@Nullable Lag parkedLag;
    private int lagRewinds;

    /// The events of a group by event that were parked or being retried when the search for [#lag]
    /// began, and those when the latest search began.
    private int lagParked;

    private int searchedParked;
    private long cutShortSearches;
    private long searchedAtNanos;
    private long searchedRemovals;
    private long checkpoint;
    private long movedAtNanos;
    private long handledEvents;
    private Sample older;
    private Sample newer;

    /// @param lagEvents −1 if it is not known
    private record Sample(long atNanos, long handledEvents, long lagEvents) {}

    GroupLag(Group group, NewEventWatcher watcher, long nowNanos) {
        this.group = group;
        this.watcher = watcher;
        selection = GroupSelection.of(group.settings()).ofGroup(group.name(), group.id());
        watch = watcher.watch(selection, this::onOutdated);
        searchedAtNanos = nowNanos - SEARCH_PAUSE_NANOS;
        movedAtNanos = nowNanos;
        older = new Sample(nowNanos, group.handledEvents(), -1);
        newer = older;
    }

    void onOutdated() {
        isOutdated = true;
    }

    boolean isSearchDue(long nowNanos) {
        boolean mayHaveShrunk =
                searchedRemovals != watcher.removals().count()
                        && (lagEvents() > 0 || parkedEvents() > 0);
        return (isOutdated || mayHaveShrunk) && nowNanos - searchedAtNanos >= SEARCH_PAUSE_NANOS;
    }

    /// {@return whether it has had no events of its own for a while}
    boolean isQuiet(long nowNanos) {
        return nowNanos - searchedAtNanos >= QUIET_NANOS;
    }

    void onSearchBegun(long nowNanos) {
        isOutdated = false;
        searchedRemovals = watcher.removals().count();
        searchedAtNanos = nowNanos;
        searchedParked = singleParkedEvents();
    }

    void onSearched(LagSearch.Lag found, LagSearch.@Nullable Lag inParked, int rewinds) {
        parkedLag = inParked;
        lag = found;
        lagRewinds = rewinds;
        lagParked = searchedParked;
        // On a busy node, a search can run out of time although the lag is small enough to count.
        boolean isCutShort = isCutShort(found) || (inParked != null && isCutShort(inParked));
        cutShortSearches = isCutShort ? cutShortSearches + 1 : 0;
        if (!found.problem().isEmpty()
                || (isCutShort && cutShortSearches <= REPEATS_MAX)
                || (!found.isComplete() && found.events() == 0)) {
            onOutdated();
        }
    }

    private static boolean isCutShort(LagSearch.Lag found) {
        return !found.isComplete() && found.events() < LagSearch.COUNTED_MAX;
    }

    /// {@return the events that wait; −1 if that is not known}
    private long lagEvents() {
        LagSearch.Lag found = lag;
        if (found == null
                || lagRewinds != group.rewinds()
                || (!found.isComplete() && found.events() == 0)) {
            return -1;
        }
        return found.events() == 0 || (found.isComplete() && group.checkpoint() >= found.last())
                ? 0
                : found.events();
    }

    /// {@return the events that wait in parked streams, behind the checkpoints} A group by event
    /// has no search for them.
    private long parkedEvents() {
        int streams = group.parkedCount() + group.retryingCount();
        if (streams == 0 || parkedLag == null) {
            return streams;
        }
        return parkedLag.isComplete() ? parkedLag.events() : Math.max(streams, parkedLag.events());
    }

    private int singleParkedEvents() {
        return group.parkedEvents().parkedCount() + group.parkedEvents().retryingCount();
    }

    /// {@return the events that wait, with the parked ones} The search has counted those that were
    /// parked after it.
    private long withParked(long events) {
        long countedTwice = Math.clamp(singleParkedEvents() - lagParked, 0, events);
        return events + parkedEvents() - countedTwice;
    }

    private int retryingStreams() {
        return group.retryingCount();
    }

    void sample(long nowNanos) {
        long events = lagEvents();
        boolean isCatchingUp = retryingStreams() == 0 || group.handledEvents() != handledEvents;
        long present = group.checkpoint();
        if (present != checkpoint || (events == 0 && isCatchingUp)) {
            movedAtNanos = nowNanos;
        }
        checkpoint = present;
        handledEvents = group.handledEvents();
        if (nowNanos - newer.atNanos() >= SAMPLE_NANOS || (newer.lagEvents() < 0 && events >= 0)) {
            Sample next = new Sample(nowNanos, handledEvents, events);
            older = newer.lagEvents() < 0 ? next : newer;
            newer = next;
        }
    }

    /// Adds the figures to a status.
    void describe(GroupStatus.Builder status, long nowNanos, long nowMicros) {
        long events = lagEvents();
        double seconds = Math.max(1, (nowNanos - older.atNanos()) / 1e9);
        status.setLagKnown(events >= 0)
                .setLagEvents(events < 0 ? 0 : withParked(events))
                .setParkedEvents(events < 0 ? 0 : parkedEvents())
                .setRetryingStreams(retryingStreams())
                .setEventsPerSecond((group.handledEvents() - older.handledEvents()) / seconds);
        if (events != 0 || retryingStreams() > 0) {
            status.setStalledMillis(TimeUnit.NANOSECONDS.toMillis(nowNanos - movedAtNanos));
        }
        if (lag != null) {
            status.setProblem(lag.problem());
            if (events > 0) {
                status.setLagMillis(
                        Math.max(
                                        0,
                                        nowMicros
                                                - Math.max(
                                                        lag.firstMicros(),
                                                        status.getCheckpointMicros()))
                                / 1_000);
            }
        }
        if (events > 0 && events < older.lagEvents()) {
            status.setCatchUpMillis(
                    Math.round(1_000 * seconds * events / (older.lagEvents() - events)));
        }
    }

    void close() {
        watch.close();
    }
}
