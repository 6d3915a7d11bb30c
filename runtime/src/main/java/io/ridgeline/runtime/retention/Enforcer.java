package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Enforces the rules, on the node that coordinates their stream. For one thread, except for
/// [#waits] and [#trims].
///
/// Trims name versions, so repeating them is harmless. After a takeover, the next node continues
/// from the stored progress.
final class Enforcer {
    private static final long SAVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Progress without trims is stored only if it is this long, so that storing it is no reason to
    /// store it again.
    private static final long IDLE_PROGRESS = Ordinals.spanOf(TimeUnit.HOURS.toMicros(1));

    private static final int TRIMS_IN_FLIGHT_MAX = 100;

    private final LocalEvents events;
    private final RuleStore store;
    private final int trimsPerSecond;
    private final WallClockGuard clock = new WallClockGuard();
    private final LongAdder trims = new LongAdder();

    /// With the progress that is not stored yet.
    private RuleSet rules = new RuleSet(List.of());

    private boolean hasUnsavedTrims;
    private long savedAtNanos = System.nanoTime();
    private volatile Map<Place, RetentionService.Wait> waits = Map.of();

    /// The place at which a limit of a rule waits.
    private record Place(long ruleId, boolean isAge, long ordinal) {}

    Enforcer(LocalEvents events, RuleStore store, int trimsPerSecond) {
        this.events = events;
        this.store = store;
        this.trimsPerSecond = trimsPerSecond;
    }

    /// {@return the rules that wait for a group}
    Collection<RetentionService.Wait> waits() {
        return waits.values();
    }

    /// {@return the number of trims so far}
    long trims() {
        return trims.sum();
    }

    /// Notes that another node enforces the rules, or none.
    void standBy() {
        waits = Map.of();
    }

    /// Sweeps each rule once. Blocks.
    ///
    /// @return whether another round should follow at once
    /// @throws RefusedException if a partition or the groups are not available
    boolean round() {
        RuleSet stored = store.read();
        rules = stored.withProgressOf(rules);
        if (rules.all().isEmpty()) {
            standBy();
            return false;
        }
        Round round = new Round();
        List<RetentionRuleStatus> swept = new ArrayList<>();
        try {
            for (RetentionRuleStatus rule : rules.all()) {
                swept.add(round.sweep(rule));
            }
        } catch (RulesChanged _) {
            return true;
        } finally {
            rules = rules.withProgressOf(new RuleSet(swept));
        }
        waits = round.waiting;
        save(stored);
        return round.hasMore;
    }

    private void save(RuleSet stored) {
        boolean hasMoved =
                IntStream.range(0, stored.all().size())
                        .anyMatch(i ->
                                distance(stored.all().get(i), rules.all().get(i)) > IDLE_PROGRESS);
        if ((hasUnsavedTrims || hasMoved) && System.nanoTime() - savedAtNanos >= SAVE_NANOS) {
            store.update(latest -> latest.withProgressOf(rules));
            hasUnsavedTrims = false;
            savedAtNanos = System.nanoTime();
        }
    }

    private static long distance(RetentionRuleStatus from, RetentionRuleStatus to) {
        return Math.max(
                to.getAgeOrdinal() - from.getAgeOrdinal(),
                to.getCountOrdinal() - from.getCountOrdinal());
    }

    /// Ends a round whose trims may not be wanted any more.
    private static final class RulesChanged extends RuntimeException {
        RulesChanged() {
            super(null, null, false, false);
        }
    }

    private final class Round {
        final Map<Place, RetentionService.Wait> waiting = new HashMap<>();
        boolean hasMore;

        /// Every read of the round includes the events up to here.
        private final long lastOrdinal = events.lastOrdinal();

        private final OptionalLong nowMicros =
                clock.micros(System.currentTimeMillis(), System.nanoTime());
        private @Nullable GroupHolds holds;
        private long holdsAtNanos;

        RetentionRuleStatus sweep(RetentionRuleStatus status) {
            RetentionRule rule = status.getRule();
            RetentionRuleStatus.Builder swept = status.toBuilder();
            if (rule.getMaxAgeSeconds() > 0 && nowMicros.isPresent()) {
                AgeLimit age =
                        new AgeLimit(
                                events::firstCommitMicros,
                                rule.getMaxAgeSeconds(),
                                nowMicros.getAsLong());
                swept.setAgeOrdinal(
                        sweep(
                                status,
                                true,
                                (sweep, event) -> sweep.addByAge(event, age.isExpired(event))));
            }
            if (rule.getMaxCount() > 0) {
                swept.setCountOrdinal(
                        sweep(
                                status,
                                false,
                                (sweep, event) -> sweep.addByCount(event, rule.getMaxCount())));
            }
            return swept.build();
        }

        /// {@return the ordinal up to which the limit is applied}
        private long sweep(
                RetentionRuleStatus status, boolean isAge, BiPredicate<Sweep, RecordedEvent> add) {
            RetentionRule rule = status.getRule();
            long passed = isAge ? status.getAgeOrdinal() : status.getCountOrdinal();
            if (passed >= lastOrdinal) {
                return passed;
            }
            Sweep sweep =
                    new Sweep(
                            rules.followers(rule),
                            rule.getIgnoreGroups() ? GroupHolds.NONE : holds(),
                            passed);
            if (events.readAfter(rule, passed, () -> false, event -> add.test(sweep, event))) {
                sweep.reach(lastOrdinal);
            }
            List<Map.Entry<StreamKey, Long>> wanted =
                    new ArrayList<>(sweep.lastVersions().entrySet());
            if (!isAge) {
                // The newest events of a stream stay, so they are found again if progress was lost.
                wanted.removeIf(
                        each -> events.bounds(each.getKey()).getFirstVersion() > each.getValue());
            }
            trim(wanted);
            hasMore |= sweep.isFull();
            String group = sweep.holder();
            if (group != null) {
                Place place = new Place(status.getId(), isAge, sweep.passed());
                waiting.put(
                        place,
                        new RetentionService.Wait(
                                group,
                                waits.getOrDefault(
                                                place,
                                                new RetentionService.Wait(group, System.nanoTime()))
                                        .sinceNanos()));
            }
            return sweep.passed();
        }

        /// The holds are at most a second old, and never ahead of the groups.
        private GroupHolds holds() {
            GroupHolds known = holds;
            if (known == null || System.nanoTime() - holdsAtNanos > TimeUnit.SECONDS.toNanos(1)) {
                known = GroupHolds.load(events);
                holds = known;
                holdsAtNanos = System.nanoTime();
            }
            return known;
        }

        private void trim(List<Map.Entry<StreamKey, Long>> wanted) {
            int step = Math.min(TRIMS_IN_FLIGHT_MAX, trimsPerSecond);
            for (int from = 0; from < wanted.size(); from += step) {
                long startNanos = System.nanoTime();
                if (!store.read().hasSameRules(rules)) {
                    throw new RulesChanged();
                }
                List<Map.Entry<StreamKey, Long>> some =
                        wanted.subList(from, Math.min(wanted.size(), from + step));
                events.trim(some);
                trims.add(some.size());
                hasUnsavedTrims = true;
                pauseUntil(startNanos + TimeUnit.SECONDS.toNanos(some.size()) / trimsPerSecond);
            }
        }

        private static void pauseUntil(long nanos) {
            try {
                TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new RefusedException(Refusal.stopping());
            }
        }
    }
}
