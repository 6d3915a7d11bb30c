package io.ridgeline.engine.retention;

import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.Inputs;
import io.ridgeline.engine.retention.RetentionStore.PlannedTrim;
import io.ridgeline.engine.retention.TrimPlanner.HeldEvent;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Enforces rules and the limits in metadata, in rounds. Deterministic, and not thread-safe.
///
/// Trims name versions, so it does no harm if two nodes run one for a while.
public final class Enforcer {
    /// The pause between two passes over the streams with limits of their own, for each of them. It
    /// bounds the load of any number of such streams.
    private static final long PASS_NANOS_PER_STREAM = 500_000;

    /// The ordinals up to which the limits of a rule are applied; −1 for none.
    public record Progress(long age, long count) {
        public static final Progress NONE = new Progress(-1, -1);
    }

    private record RuleSweeps(Sweep age, Sweep count) {}

    private final RetentionStore store;
    private final int batchStreams;
    private final int scanStreamsMax;
    private final Map<Long, Progress> stored;
    private final Map<Long, RuleSweeps> sweeps = new LinkedHashMap<>();
    private final Sweep metadata = new Sweep(-1);

    private long passStreams;
    private long passEndedNanos;

    /// @param batchStreams the number of trims that are under way at a time
    /// @param scanStreamsMax the number of streams that one limit looks at in a round
    /// @param stored the progress of an earlier enforcer, by the ids of the rules
    public Enforcer(
            RetentionStore store,
            int batchStreams,
            int scanStreamsMax,
            Map<Long, Progress> stored) {
        this.store = store;
        this.batchStreams = batchStreams;
        this.scanStreamsMax = scanStreamsMax;
        this.stored = stored;
    }

    /// {@return the progress by the ids of the rules}
    public Map<Long, Progress> progress() {
        Map<Long, Progress> all = new LinkedHashMap<>();
        sweeps.forEach((id, each) ->
                all.put(id, new Progress(each.age.progress(), each.count.progress())));
        return all;
    }

    /// {@return the oldest events that wait for groups}
    public List<HeldEvent> held() {
        return Stream.concat(
                        Stream.of(metadata),
                        sweeps.values().stream().flatMap(each -> Stream.of(each.age, each.count)))
                .flatMap(sweep -> sweep.held().stream())
                .toList();
    }

    /// Applies each limit once.
    ///
    /// @return whether another round should follow at once
    public boolean round(RetentionClock.Reading time, long nowNanos) {
        Inputs inputs = store.load();
        try {
            return !inputs.isPaused() && new Round(new TrimPlanner(inputs, time)).run(nowNanos);
        } catch (InputsChanged _) {
            return true;
        }
    }

    /// Ends a round whose decisions may not hold any more.
    private static final class InputsChanged extends RuntimeException {
        InputsChanged() {
            super(null, null, false, false);
        }
    }

    private final class Round {
        private final Rules rules;
        private TrimPlanner planner;
        private boolean hasMore;

        Round(TrimPlanner planner) {
            this.planner = planner;
            rules = planner.inputs().rules();
        }

        boolean run(long nowNanos) {
            sweeps.keySet()
                    .retainAll(rules.all().stream().map(Rule::id).collect(Collectors.toSet()));
            sweepMetadata(nowNanos);
            for (Rule rule : rules.all()) {
                if (!rule.isFromMetadata()) {
                    sweep(rule);
                }
            }
            return hasMore;
        }

        private void sweepMetadata(long nowNanos) {
            trim(rules.fromMetadata().keySet(), metadata);
            if (!metadata.hasMore()) {
                if (passStreams > 0
                        && nowNanos - passEndedNanos < passStreams * PASS_NANOS_PER_STREAM) {
                    return;
                }
                passStreams = 0;
                metadata.rewind(planner);
                metadata.advance(-1, true);
            }
            Set<StreamKey> found = new LinkedHashSet<>();
            long reached =
                    store.scanEnforcedMetadata(metadata.reached(), event -> collect(found, event));
            finish(metadata, found, reached);
            passStreams += found.size();
            passEndedNanos = nowNanos;
        }

        private void sweep(Rule rule) {
            Progress start = stored.getOrDefault(rule.id(), Progress.NONE);
            RuleSweeps own =
                    sweeps.computeIfAbsent(
                            rule.id(),
                            _ -> new RuleSweeps(new Sweep(start.age), new Sweep(start.count)));
            RetentionLimits limits = rule.limits();
            if (limits.maxAgeSeconds() > 0) {
                sweep(
                        rule,
                        own.age,
                        0,
                        event ->
                                planner.time()
                                        .isExpired(event.commitMicros(), limits.maxAgeSeconds()));
            }
            if (limits.maxCount() > 0) {
                sweep(rule, own.count, limits.maxCount(), _ -> true);
            }
        }

        /// @param versionMin the lowest version whose event is a reason to look at its stream
        /// @param goesOn false for the event before which the scan ends
        private void sweep(Rule rule, Sweep sweep, long versionMin, Predicate<Event> goesOn) {
            if (!sweep.hasMore()) {
                sweep.rewind(planner);
            }
            Set<StreamKey> found = new LinkedHashSet<>();
            Predicate<Event> counts =
                    event ->
                            event.version() >= versionMin
                                    && rule.equals(rules.of(event.stream().stream()));
            long reached =
                    store.scan(
                            rule.prefix(),
                            sweep.reached(),
                            event ->
                                    goesOn.test(event)
                                            && (!counts.test(event) || collect(found, event)));
            finish(sweep, found, reached);
        }

        private boolean collect(Set<StreamKey> found, Event event) {
            return found.contains(event.stream())
                    || (found.size() < scanStreamsMax && found.add(event.stream()));
        }

        private void finish(Sweep sweep, Set<StreamKey> found, long reached) {
            if (!found.isEmpty()) {
                // The decisions must include the events that the scan has passed.
                reload();
                trim(found, sweep);
            }
            sweep.advance(reached, found.size() == scanStreamsMax);
            hasMore |= sweep.hasMore();
        }

        private void trim(Set<StreamKey> streams, Sweep sweep) {
            List<PlannedTrim> batch = new ArrayList<>();
            for (StreamKey stream : streams) {
                TrimPlanner.Plan plan = planner.plan(stream);
                if (plan.held != null) {
                    sweep.onHeld(plan.held);
                }
                if (plan.trim != null) {
                    batch.add(plan.trim);
                }
                if (batch.size() == batchStreams) {
                    commit(batch, sweep);
                }
            }
            commit(batch, sweep);
        }

        /// Checks the inputs again between the decisions and their trims (K5).
        private void commit(List<PlannedTrim> batch, Sweep sweep) {
            if (batch.isEmpty()) {
                return;
            }
            Map<String, GroupHold> decidedOn = planner.inputs().holds();
            reload();
            for (GroupHold hold : planner.inputs().holds().values()) {
                if (!hold.isWithin(decidedOn.get(hold.group()))) {
                    throw new InputsChanged();
                }
            }
            List<StreamKey> conflicts = store.trim(List.copyOf(batch));
            batch.stream()
                    .filter(each -> conflicts.contains(each.stream()))
                    .forEach(each -> sweep.onConflict(each.ordinal()));
            batch.clear();
        }

        private void reload() {
            Inputs inputs = store.load();
            if (inputs.isPaused() || !inputs.rules().all().equals(rules.all())) {
                throw new InputsChanged();
            }
            planner = new TrimPlanner(inputs, planner.time());
        }
    }
}
