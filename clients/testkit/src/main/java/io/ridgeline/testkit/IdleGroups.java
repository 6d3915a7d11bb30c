package io.ridgeline.testkit;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.ProjectionStatus;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.testkit.internal.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// One wait until all groups are idle. They are idle once each has handled all events, and the
/// store has not grown meanwhile.
final class IdleGroups {
    /// After this time, the wait for one group looks for parked events in all of them.
    private static final Duration SLICE = Duration.ofMillis(250);

    private static final Pattern PROCESS_GROUP =
            Pattern.compile(".+\\.(router(\\.[0-9]+)?|decisions)");

    private final RidgelineClient client;
    private final List<RidgelineClient> attached;
    private final Duration timeout;
    private final Deadline deadline;
    private String obstacle = "";

    /// @param attached the clients whose projections must be ready, too
    IdleGroups(RidgelineClient client, List<RidgelineClient> attached, Duration timeout) {
        this.attached = attached;
        this.client = client;
        this.timeout = timeout;
        deadline = new Deadline(timeout);
    }

    /// @throws AssertionError if the groups cannot become idle, or have not in time
    void await() {
        await(this::areIdle);
    }

    /// Waits for the due timers, and for the groups that can make progress. Unlike [#await], it
    /// accepts parked events, and groups that are blocked or have no member.
    void awaitActive() {
        await(() -> isSettled(group -> true));
    }

    /// Waits like [#awaitActive], but only for the routing and the decisions of processes.
    void awaitProcesses() {
        Predicate<GroupStatus> decides = group -> PROCESS_GROUP.matcher(group.name()).matches();
        if (client.groups().list().stream().anyMatch(decides)) {
            await(() -> isSettled(decides));
        }
    }

    private boolean isSettled(Predicate<GroupStatus> wanted) {
        Position end = client.end(Source.all());
        for (GroupStatus group : client.groups().list()) {
            if (wanted.test(group)
                    && group.memberCount() > 0
                    && !hasCaughtUp(group, blocked -> {})) {
                return false;
            }
        }
        return isQuietSince(end);
    }

    private void await(BooleanSupplier condition) {
        if (!deadline.await(condition)) {
            throw new AssertionError(
                    "the groups are not idle after %d ms: %s"
                            .formatted(timeout.toMillis(), obstacle));
        }
    }

    private boolean areIdle() {
        // A parked event keeps a projection from becoming ready, and is the better explanation.
        List<GroupStatus> unused = groups();
        if (!areProjectionsReady()) {
            return false;
        }
        Position end = client.end(Source.all());
        if (!groups().stream().allMatch(group -> hasCaughtUp(group, this::failBlocked))) {
            return false;
        }
        // A group also catches up by parking an event.
        for (GroupStatus group : groups()) {
            if (group.retryingStreams() > 0) {
                obstacle = "group " + group.name() + " is retrying failed events";
                return false;
            }
        }
        return isQuietSince(end);
    }

    private boolean isQuietSince(Position end) {
        Optional<PendingTimer> due =
                client.timers().list().onlyDue().stream().filter(it -> !it.isPaused()).findAny();
        if (due.isPresent()) {
            obstacle =
                    "timer %s of stream %s is due, but has not fired"
                            .formatted(due.get().name(), due.get().stream());
            return false;
        }
        obstacle = "events are still being appended";
        return end.equals(client.end(Source.all()));
    }

    /// A projection may not have joined its group yet, or may be about to go back in it.
    ///
    /// @throws AssertionError if one has stopped
    private boolean areProjectionsReady() {
        for (RidgelineClient each : attached) {
            for (ReadModel model : ReadModel.startedBy(each)) {
                ProjectionStatus status = model.status();
                if (status.state() == ProjectionStatus.State.STOPPED) {
                    throw new AssertionError(model + " has " + status);
                } else if (status.state() != ProjectionStatus.State.RUNNING) {
                    obstacle = model + " is " + status;
                    return false;
                }
            }
        }
        return true;
    }

    /// @throws AssertionError if one has parked an event
    private List<GroupStatus> groups() {
        List<GroupStatus> all = client.groups().list();
        for (GroupStatus group : all) {
            if (group.parkedStreams() > 0) {
                for (ParkedStream parked : client.groups().parked(group.name(), "", 1).streams()) {
                    throw new AssertionError(
                            "group %s has parked version %d of stream %s after %d attempts: %s"
                                    .formatted(
                                            group.name(),
                                            parked.version(),
                                            parked.stream(),
                                            parked.attempts(),
                                            parked.error()));
                }
            }
        }
        return all;
    }

    private void failBlocked(RidgelineException blocked) {
        List<GroupStatus> unused = groups();
        throw new AssertionError(blocked.getMessage(), blocked);
    }

    private boolean hasCaughtUp(GroupStatus group, Consumer<RidgelineException> onBlocked) {
        try {
            client.group(group.name()).await(Position.START, SLICE);
            return true;
        } catch (RidgelineException e) {
            if (e.code() == ErrorCode.GROUP_BLOCKED) {
                onBlocked.accept(e);
                return true;
            }
            // A group may have been deleted since it was listed.
            if (e.code() != ErrorCode.TIMEOUT && e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            obstacle = describe(group);
            return false;
        }
    }

    private static String describe(GroupStatus group) {
        String name = "group " + group.name();
        if (group.memberCount() == 0) {
            return name + " has events to handle, but no member";
        } else if (!group.problem().isEmpty()) {
            return name + " cannot read its events: " + group.problem();
        } else if (group.failedAttempts() > 0) {
            return name
                    + " is behind, and its handler has failed "
                    + group.failedAttempts()
                    + " times";
        }
        return name + " is still handling events";
    }
}
