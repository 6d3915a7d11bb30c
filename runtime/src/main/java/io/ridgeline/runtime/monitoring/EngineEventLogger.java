package io.ridgeline.runtime.monitoring;

import io.ridgeline.engine.ProtocolViolation;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Logs engine events for operators: one line per state change of the node, even if many partitions
/// are affected.
///
/// Equal events of different partitions within a second share a line. The events of each partition
/// are logged separately at `DEBUG`. Thread-safe.
final class EngineEventLogger {
    /// The placeholder for the partitions in a line.
    private static final String PARTITIONS = "{}";

    private final Duration delay;
    private final TimerThread timer;
    private final BiConsumer<Logger.Level, String> log;
    private final Map<Line, SortedSet<PartitionId>> pending = new LinkedHashMap<>();

    /// The partitions that this node has asked another one to take over.
    private final Set<PartitionId> offered = ConcurrentHashMap.newKeySet();

    /// A log line without its partitions.
    private record Line(Logger.Level level, String text) {}

    /// @param delay the time from the first event of a line until it is written
    /// @param log writes a line
    EngineEventLogger(Duration delay, TimerThread timer, BiConsumer<Logger.Level, String> log) {
        this.timer = timer;
        this.delay = delay;
        this.log = log;
    }

    /// Logs an event after the delay.
    void add(EngineEvent event) {
        Line line = isPlannedHandover(event) ? info("handed over {}") : line(event);
        if (line == null) {
            return;
        }
        PartitionId partition = event.partition();
        boolean first;
        synchronized (pending) {
            first = pending.isEmpty();
            SortedSet<PartitionId> partitions = pending.computeIfAbsent(line, _ -> new TreeSet<>());
            if (partition != null) {
                partitions.add(partition);
            }
        }
        if (first) {
            timer.schedule(delay, this::flush);
        }
    }

    /// {@return whether an event completes a handover} Notes those that lead up to it.
    private boolean isPlannedHandover(EngineEvent event) {
        if (event instanceof EngineEvent.Transfer transfer) {
            if (transfer.step() == EngineEvent.Transfer.Step.CONSENTED) {
                offered.add(transfer.partition());
            } else {
                offered.remove(transfer.partition());
            }
        }
        return event instanceof EngineEvent.Deposed deposed && offered.remove(deposed.partition());
    }

    /// Writes all pending lines.
    void flush() {
        Map<Line, SortedSet<PartitionId>> lines;
        synchronized (pending) {
            lines = new LinkedHashMap<>(pending);
            pending.clear();
        }
        lines.forEach((line, partitions) ->
                log.accept(line.level(), line.text().replace(PARTITIONS, text(partitions))));
    }

    /// {@return the partitions as numbers and ranges, such as `3 partitions (0-1, 7)`}
    private static String text(SortedSet<PartitionId> partitions) {
        if (partitions.size() == 1) {
            return "partition " + partitions.first();
        }
        List<String> ranges = new ArrayList<>();
        List<PartitionId> all = List.copyOf(partitions);
        for (int first = 0, last = 0; last < all.size(); last++) {
            if (last + 1 == all.size() || all.get(last + 1).value() != all.get(last).value() + 1) {
                ranges.add(all.get(first) + (first == last ? "" : "-" + all.get(last)));
                first = last + 1;
            }
        }
        return "%d partitions (%s)".formatted(partitions.size(), String.join(", ", ranges));
    }

    /// {@return the line for an event; null if it is useful only to developers}
    ///
    /// Errors need an action, warnings mean degraded service, and infos are state changes.
    private static @Nullable Line line(EngineEvent event) {
        return switch (event) {
            case EngineEvent.StorageFailed e ->
                    error(
                            "writing to the disk failed, and this node has stopped writing: "
                                    + e.reason()
                                    + "; fix the cause, then restart the node");
            case EngineEvent.Violation e
                    when e.cause() instanceof ProtocolViolation found && found.isDivergence() ->
                    error(
                            "this node has acknowledged events of {} that the other nodes have lost, so"
                                    + " it stops there and keeps them; if one of them was started from"
                                    + " a copy of its volume, see"
                                    + " docs/operating/volume-snapshot.md, and otherwise"
                                    + " please report it: "
                                    + found.getMessage());
            case EngineEvent.Violation e ->
                    error(
                            "internal error, {} stopped on this node; please report it: "
                                    + e.cause());
            case EngineEvent.Outdated _ ->
                    error(
                            "another process with the name of this node was started later, so this one"
                                    + " stops; run only one process for each node");
            case EngineEvent.BecameBlank e ->
                    error(
                            "this node lost data of {} and does not vote there until other nodes have"
                                    + " rebuilt it: "
                                    + e.reason());
            case EngineEvent.Damaged _ ->
                    error("found damaged entries in {}; they will be repaired from other nodes");
            case EngineEvent.GaveUp e ->
                    error(
                            "gave up "
                                    + e.events()
                                    + " events of {} that cannot be read: "
                                    + e.reason());
            case EngineEvent.QuorumChanged e ->
                    e.available()
                            ? info("{} can be written again")
                            : warn("too few replicas are connected to write to {}");
            case EngineEvent.PeerChanged e ->
                    e.alive()
                            ? info("node " + e.node() + " responds")
                            : warn("node " + e.node() + " does not respond");
            case EngineEvent.DegradedChanged e ->
                    e.degraded()
                            ? warn("node " + e.replica() + " lags behind in {}")
                            : info("node " + e.replica() + " has caught up in {}");
            case EngineEvent.Deposed _ -> warn("another node took over {} from this one");
            case EngineEvent.ConfigurationDiffers e ->
                    warn(
                            "the configured quorum, "
                                    + e.configured()
                                    + ", has no effect on {}: the stored one, "
                                    + e.logged()
                                    + ", stays in use; 'ridgeline partition quorum' changes it");
            case EngineEvent.Paused e ->
                    warn(
                            "this process was paused for "
                                    + TimeUnit.NANOSECONDS.toMillis(e.nanos())
                                    + " ms, by slow storage, garbage collection or an overloaded machine");
            case EngineEvent.Skipped e -> warn("skipped event " + e.sequence() + " of {}");
            case EngineEvent.RestoreChanged e ->
                    info(
                            e.finished()
                                    ? "restored {} from a backup"
                                    : "restoring {} from a backup; clients must wait until it is finished");
            case EngineEvent.Ended e -> info("ended {}, whose keys continue in " + e.children());
            case EngineEvent.EndPostponed _ ->
                    warn(
                            "{} cannot be split or merged yet, because keys stay locked or the disk is full; it tries again. See 'ridgeline transaction list'");
            case EngineEvent.LogVersionRaised e -> info("{}: the log uses version " + e.version());
            case EngineEvent.MembersChanged e -> info("{}: the replicas are " + e.members());
            case EngineEvent.ReplicaRemoved _ -> info("deleted the data of {} on this node");
            case EngineEvent.ReplicaChanged e ->
                    switch (e.action()) {
                        case DRAIN -> warn("an operator drained node " + e.replica() + " in {}");
                        case RETURN -> info("an operator returned node " + e.replica() + " to {}");
                        case REBUILD -> warn("an operator is rebuilding {} on node " + e.replica());
                    };
            case EngineEvent.QuorumAdapted e ->
                    warn(
                            "writes to {} now need only %d of %d replicas, because %s do not respond; start or replace them"
                                    .formatted(
                                            e.quorum().write(), e.quorum().replicas(), e.silent()));
            case EngineEvent.Recovered e ->
                    warn(
                            "an operator recovered {} from this node alone; acknowledged events after sequence %d may be lost"
                                    .formatted(e.fork().lastSequence()));
            case EngineEvent.Fenced _ ->
                    error(
                            "{} stopped on this node after a recovery on another one; run 'ridgeline partition rejoin'");
            case EngineEvent.RivalFound _ ->
                    error(
                            "{} stopped on this node, because both sides of a cut were recovered; see \"If both regions were recovered\" in docs/operating/regions.md");
            case EngineEvent.Readmitted e -> info("readmitted node " + e.replica() + " to {}");
            case EngineEvent.BecameVoter _ -> info("this node votes in {}");
            case EngineEvent.Repaired _ -> info("repaired damaged entries in {}");
            case EngineEvent.QuorumSet e ->
                    info(
                            "{}: a write needs "
                                    + e.write()
                                    + " replicas, a takeover "
                                    + e.takeover());
            case EngineEvent.RoleChanged e ->
                    e.role() == Role.COORDINATING ? info("this node coordinates {}") : null;
            case EngineEvent.Transfer e ->
                    switch (e.step()) {
                        case STARTED -> info("handing over {} to node " + e.target());
                        case RESUMED ->
                                info(
                                        "node "
                                                + e.target()
                                                + " did not take over {}; this node continues");
                        case CONSENTED -> null;
                    };
            case EngineEvent.EntriesDropped _,
                    EngineEvent.LogAdopted _,
                    EngineEvent.PollStarted _,
                    EngineEvent.PollHandover _,
                    EngineEvent.TakeoverStarted _,
                    // If several candidates compete, all but one fail.
                    EngineEvent.TakeoverFailed _,
                    EngineEvent.Promised _,
                    EngineEvent.EpochConfirmed _,
                    EngineEvent.OutcomeLearned _,
                    EngineEvent.CatchUpStarted _,
                    EngineEvent.WriteBuffered _,
                    EngineEvent.BufferDropped _,
                    EngineEvent.Resent _,
                    EngineEvent.MessageRefused _,
                    EngineEvent.Forwarded _,
                    EngineEvent.LockOverdue _,
                    EngineEvent.Begun _,
                    EngineEvent.TimerSet _,
                    EngineEvent.KeyedStreamBegun _,
                    EngineEvent.DuplicateAnswered _ ->
                    null;
        };
    }

    private static Line error(String text) {
        return new Line(Logger.Level.ERROR, text);
    }

    private static Line warn(String text) {
        return new Line(Logger.Level.WARN, text);
    }

    private static Line info(String text) {
        return new Line(Logger.Level.INFO, text);
    }
}
