package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.engine.group.leader.GroupLog;
import io.ridgeline.engine.group.leader.MemberState;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks G1 to G3 and G9 against the chosen events, the stored stream of the groups, and the
/// messages of members. New stored events are checked before each delivery and each answer, so no
/// later step can hide a violation.
final class GroupChecker {
    /// The events of a group from its creation or reset to the next one.
    private static final class Run {
        final Application application;
        final long after;

        /// The versions that were acknowledged, or that a stored command has skipped.
        final Map<StreamKey, BitSet> done;

        final Map<StreamKey, BitSet> skipped = new HashMap<>();

        /// The ordinals that operators have skipped. A reset in the same turn stores a skip only as
        /// a replay.
        final Set<Long> skipCommands = new HashSet<>();

        /// The version after the last one that was delivered.
        final Map<StreamKey, Integer> next = new HashMap<>();

        final ByEventChecker byEvent = new ByEventChecker();

        /// The events of a group by event that an operator skips, until that is stored.
        final List<ParkedStream> skipping = new ArrayList<>();

        Run(Application application, long after, Map<StreamKey, BitSet> done) {
            this.application = application;
            this.after = after;
            this.done = done;
        }
    }

    private record GroupStream(String group, long groupId, StreamKey stream) {}

    private record Owner(SimSession session, long generation) {}

    private record GroupRange(String group, int index) {}

    private static final GroupLeader.Host READER =
            new GroupLeader.Host() {
                @Override
                public long micros() {
                    return 0;
                }

                @Override
                public void raiseClock(long ordinal) {}

                @Override
                public void send(NodeId to, Directive directive) {}

                @Override
                public void onChanged(Group group) {}
            };

    private final GroupCluster cluster;
    private final Coverage coverage;
    private final List<Run> runs = new ArrayList<>();
    private final Map<String, Map<StreamKey, BitSet>> databases = new HashMap<>();
    private final Map<StreamKey, Integer> firstKept = new HashMap<>();
    private final Map<GroupStream, Owner> owners = new HashMap<>();
    private final Map<GroupRange, Long> generations = new HashMap<>();
    private Map<String, Group> stored = Map.of();
    private int storedEvents;
    private long firstNeeded;
    private long chosenEvents;

    GroupChecker(GroupCluster cluster, Coverage coverage) {
        this.cluster = cluster;
        this.coverage = coverage;
    }

    /// {@return the origin for a creation or a reset, which names its run}
    ByteBuffer newRun(Application application, long after) {
        runs.add(
                new Run(
                        application,
                        after,
                        application.storesPosition ? database(application) : new HashMap<>()));
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, runs.size() - 1);
    }

    static int runOf(ByteBuffer origin) {
        return origin.getInt(origin.position());
    }

    private Run run(Group group) {
        return runs.get(runOf(group.checkpoints().origin()));
    }

    Application applicationOf(Group group) {
        return run(group).application;
    }

    private Map<StreamKey, BitSet> database(Application application) {
        return databases.computeIfAbsent(application.name, _ -> new HashMap<>());
    }

    private static BitSet versions(Map<StreamKey, BitSet> all, StreamKey stream) {
        return all.computeIfAbsent(stream, _ -> new BitSet());
    }

    /// Hides the events of a stream below a version from all feeds.
    void trim(StreamKey stream, int version) {
        check();
        firstKept.merge(stream, version, Math::max);
    }

    int firstKept(StreamKey stream) {
        return firstKept.getOrDefault(stream, 0);
    }

    /// {@return a group as it is stored; null if there is none}
    @Nullable Group stored(String name) {
        check();
        return stored.get(name);
    }

    /// {@return the events from which a leader loads the state after some number of them}
    List<ByteBuffer> needed(int length) {
        List<ByteBuffer> all = cluster.stored();
        return length == 0
                ? List.of()
                : List.copyOf(all.subList((int) GroupLog.firstNeeded(all.get(length - 1)), length));
    }

    /// Checks everything that was chosen since the last call.
    void check() {
        while (storedEvents < cluster.stored().size()) {
            long first = GroupLog.firstNeeded(cluster.stored().get(storedEvents++));
            coverage.count("group.snapshots", first > firstNeeded ? 1 : 0);
            firstNeeded = first;
            stored = new GroupLeader(1, READER, needed(storedEvents), storedEvents).groups();
            stored.values().forEach(this::onStored);
        }
        long chosen = 0;
        for (StreamKey stream : cluster.streams()) {
            chosen += cluster.ordinals(stream).size();
        }
        if (chosen != chosenEvents) {
            chosenEvents = chosen;
            stored.values().forEach(this::requireNothingPassed);
        }
    }

    private void onStored(Group group) {
        Run run = run(group);
        for (ParkedStream parked : group.parked().all().values()) {
            coverage.count("group.stored." + parked.state());
            if (parked.state() == ParkedStream.State.SKIPPING) {
                versions(run.done, parked.stream()).set((int) parked.version());
                versions(run.skipped, parked.stream()).set((int) parked.version());
            }
        }
        noteSkippedEvents(run, group);
        group.parkedEvents()
                .all()
                .values()
                .forEach(event -> coverage.count("group.storedEvent." + event.state()));
        requireNothingPassed(group);
        for (MemberState member : group.members()) {
            for (Assignment.Range range : group.rangesOf(member)) {
                Long before =
                        generations.put(
                                new GroupRange(group.name(), range.index()), range.generation());
                if (before != null && before > range.generation()) {
                    throw new Violation(
                            "generations rise",
                            "group %s has %s after %d".formatted(group.name(), range, before));
                }
            }
        }
    }

    /// A command may be lost with its leader, so only the stored state tells.
    private static void noteSkippedEvents(Run run, Group group) {
        run.skipping.removeIf(event -> {
            ParkedStream stored = group.parkedEvents().all().get(event.ordinal());
            boolean isSkipped =
                    stored == null
                            ? group.checkpoint() >= event.ordinal()
                            : stored.state() == ParkedStream.State.SKIPPING;
            if (isSkipped) {
                versions(run.done, event.stream()).set((int) event.version());
                versions(run.skipped, event.stream()).set((int) event.version());
            }
            return isSkipped;
        });
    }

    /// {@return all events that are left to handle}
    private List<Delivered> openEvents(Run run) {
        List<Delivered> open = new ArrayList<>();
        for (StreamKey stream :
                cluster.streams().stream().filter(run.application.filter).toList()) {
            List<Long> ordinals = cluster.ordinals(stream);
            for (int version = firstOpen(run, stream, run.after, 0);
                    version < ordinals.size();
                    version = versions(run.done, stream).nextClearBit(version + 1)) {
                open.add(new Delivered(runs.indexOf(run), stream, version, ordinals.get(version)));
            }
        }
        return open;
    }

    /// {@return the first version of a stream that is left to handle; it may not exist yet}
    private int firstOpen(Run run, StreamKey stream, long after, int fromVersion) {
        int found = Collections.binarySearch(cluster.ordinals(stream), after);
        int first =
                Math.max(
                        found < 0 ? -found - 1 : found + 1,
                        Math.max(fromVersion, firstKept(stream)));
        return versions(run.done, stream).nextClearBit(first);
    }

    /// {@return the ordinal of that event; `Long.MAX_VALUE` if there is none}
    private long firstOpenOrdinal(Run run, StreamKey stream, long after, int fromVersion) {
        List<Long> ordinals = cluster.ordinals(stream);
        int version =
                run.application.filter.test(stream)
                        ? firstOpen(run, stream, after, fromVersion)
                        : ordinals.size();
        return version < ordinals.size() ? ordinals.get(version) : Long.MAX_VALUE;
    }

    /// G2.
    private void requireNothingPassed(Group group) {
        Run run = run(group);
        if (group.settings().isByEvent()) {
            run.byEvent.requireNothingPassed(group, openEvents(run));
            return;
        }
        Group.Checkpoints checkpoints = group.checkpoints();
        for (StreamKey stream : cluster.streams()) {
            long open = firstOpenOrdinal(run, stream, run.after, 0);
            ParkedStream parked = group.parked().all().get(stream);
            if (parked == null ? checkpoints.cover(stream, 0, open) : open <= parked.after()) {
                throw new Violation(
                        "checkpoints pass only handled events",
                        "group %s has passed version %d of %s in stored event %d; parked as %s"
                                .formatted(
                                        group.name(),
                                        firstOpen(run, stream, run.after, 0),
                                        stream,
                                        storedEvents - 1,
                                        parked));
            }
        }
    }

    /// A leader is about to answer callers that wait for a group (G9).
    void onAwaitable(Group group) {
        check();
        Run run = run(group);
        if (group.settings().isByEvent()) {
            run.byEvent.requireNotAwaitable(group, openEvents(run));
            return;
        }
        for (StreamKey stream : cluster.streams()) {
            long open = firstOpenOrdinal(run, stream, run.after, 0);
            ParkedStream parked = group.parked().all().get(stream);
            if (open != Long.MAX_VALUE
                    && (parked == null || !parked.isParked())
                    && group.hasHandled(open)) {
                throw new Violation(
                        "awaited events are handled",
                        "group %s with %s has not handled %d of %s; parked as %s"
                                .formatted(group.name(), group.settings(), open, stream, parked));
            }
        }
    }

    /// A dispatcher sends a batch to a member that has not given up its call (G1, G3).
    void onDelivered(SimSession session, Batch batch, List<Delivered> events) {
        check();
        Map<StreamKey, Integer> inBatch = new HashMap<>();
        for (Delivered event : events) {
            Run run = runs.get(event.run());
            StreamKey stream = event.stream();
            boolean isByEvent = run.application.settings.isByEvent();
            if (isByEvent) {
                Group group = stored.get(run.application.name);
                run.byEvent.onDelivered(
                        session, event, group != null && run.equals(run(group)) ? group : null);
            } else if (!inBatch.containsKey(stream)) {
                requireOneOwner(session, batch.generation(), event);
            }
            // A resumed range may try a parked event again while an operator skips it (G18).
            if (run.application.ranges == null
                    && versions(run.skipped, stream).get(event.version())) {
                throw new Violation("skipped events stay skipped", session + " gets " + event);
            }
            if (event.ordinal() <= batch.replayUntil() && !wasPassed(run.application, event)) {
                throw new Violation("only passed events are replays", session + " gets " + event);
            }
            if (isByEvent) {
                continue;
            }
            int from = inBatch.getOrDefault(stream, 0);
            long after = run.application.storesPosition ? -1 : run.after;
            boolean isInOrder =
                    event.version() >= from
                            && event.version() <= firstOpen(run, stream, after, from);
            // A repeat must go on with the next event, or a handler would see 1, 2, 1, 3.
            Integer next = run.next.put(stream, event.version() + 1);
            if (next != null && !run.application.storesPosition) {
                isInOrder &=
                        event.version()
                                <= versions(run.skipped, stream)
                                        .nextClearBit(Math.max(next, firstKept(stream)));
            }
            if (!isInOrder) {
                throw new Violation(
                        "streams are handled in order",
                        "%s gets %s; version %d is open, and %s was next"
                                .formatted(
                                        session, event, firstOpen(run, stream, after, from), next));
            }
            inBatch.put(stream, event.version() + 1);
            if (run.application.isOrdered()) {
                requireClusterOrder(run, after, event, inBatch);
            }
        }
    }

    private boolean wasPassed(Application application, Delivered event) {
        return runs.stream()
                .filter(run -> run.application.equals(application))
                .anyMatch(run ->
                        event.ordinal() <= run.after
                                || run.skipCommands.contains(event.ordinal())
                                || versions(run.done, event.stream()).get(event.version()));
    }

    private void requireClusterOrder(
            Run run, long after, Delivered event, Map<StreamKey, Integer> inBatch) {
        for (StreamKey other : cluster.streams()) {
            if (firstOpenOrdinal(run, other, after, inBatch.getOrDefault(other, 0))
                    < event.ordinal()) {
                throw new Violation(
                        "exclusive groups keep the cluster order",
                        "group %s gets %s before an event of %s"
                                .formatted(run.application.name, event, other));
            }
        }
    }

    private void requireOneOwner(SimSession session, long generation, Delivered event) {
        Owner before =
                owners.put(
                        new GroupStream(
                                session.id().group(), session.id().groupId(), event.stream()),
                        new Owner(session, generation));
        if (before == null) {
            return;
        }
        boolean hasMoved = !before.session().equals(session);
        coverage.count("group.handovers", hasMoved ? 1 : 0);
        if (before.session().holds(other -> other.stream().equals(event.stream()))) {
            throw new Violation(
                    "one member has a stream",
                    "%s gets %s, while %s has not answered"
                            .formatted(session, event, before.session()));
        }
        if (generation < before.generation() + (hasMoved ? 1 : 0)) {
            throw new Violation(
                    "generations rise",
                    "%s gets %s in generation %d, after %s"
                            .formatted(session, event, generation, before));
        }
    }

    /// An operator skips the failed events of some streams.
    void onSkipping(Group group, List<ParkedStream> streams) {
        streams.forEach(stream -> run(group).skipCommands.add(stream.ordinal()));
        if (group.settings().isByEvent()) {
            run(group).skipping.addAll(streams);
        }
    }

    void onAffinityChanging(Group group) {
        run(group).byEvent.onAffinityChanging();
    }

    /// A dispatcher gets a valid acknowledgement.
    void onAcknowledged(Delivered event) {
        check();
        versions(runs.get(event.run()).done, event.stream()).set(event.version());
    }

    /// A member commits an effect together with its position.
    void onCommitted(Delivered event) {
        check();
        Run run = runs.get(event.run());
        if (event.ordinal() <= run.application.position) {
            throw new Violation(
                    "stored positions give exactly once",
                    event + " is committed after " + run.application.position);
        }
        versions(run.done, event.stream()).set(event.version());
        requireClusterOrder(run, -1, event, Map.of());
        coverage.count("group.committed");
    }

    /// {@return the streams with events that a stored group has not handled, or not stored as
    /// handled}
    List<StreamKey> unfinished(Group group) {
        Run run = run(group);
        RangeDatabase database = run.application.ranges;
        if (database != null && !database.unfinished().isEmpty()) {
            return database.unfinished();
        }
        return cluster.streams().stream()
                .filter(stream -> {
                    List<Long> ordinals = cluster.ordinals(stream);
                    return firstOpenOrdinal(
                                            run,
                                            stream,
                                            run.application.storesPosition ? -1 : run.after,
                                            0)
                                    != Long.MAX_VALUE
                            || group.parked().all().containsKey(stream)
                            || group.parkedEvents()
                                    .unhandledAfter(-1)
                                    .anyMatch(event -> event.stream().equals(stream))
                            || (ordinals.size() > firstKept(stream)
                                    && run.application.filter.test(stream)
                                    && !group.checkpoints()
                                            .cover(
                                                    stream,
                                                    ordinals.size() - 1,
                                                    ordinals.getLast()));
                })
                .toList();
    }

    /// {@return the streams with events that no member has acknowledged}
    List<StreamKey> unhandled(Group group) {
        Run run = run(group);
        return cluster.streams().stream()
                .filter(stream -> firstOpenOrdinal(run, stream, run.after, 0) != Long.MAX_VALUE)
                .toList();
    }
}
