package io.ridgeline.simulation.retention;

import io.ridgeline.engine.retention.Enforcer;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.engine.retention.RetentionStore;
import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.Inputs;
import io.ridgeline.engine.retention.RetentionStore.PlannedTrim;
import io.ridgeline.engine.retention.RetentionStore.StreamView;
import io.ridgeline.engine.retention.Rule;
import io.ridgeline.engine.retention.Rules;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.retention.ModelStream.Stored;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One seed. Clients and operators act between any two calls of the [Enforcer]. Each trim must be
/// allowed when it takes effect, and in the end nothing that is due may be left. Throws a
/// [Violation] otherwise.
public final class RetentionRun implements RetentionStore {
    private static final int ROUNDS = 60;
    private static final Map<String, Predicate<Stored>> SELECTIONS =
            Map.of(
                    "all",
                    _ -> true,
                    "type",
                    Stored::isSpecial,
                    "stream",
                    each -> each.event().stream().stream().equals("a-1"));

    private final SeededRandom random;
    private final ModelClocks clocks;
    private final Map<StreamKey, ModelStream> streams = new LinkedHashMap<>();
    private final List<Event> log = new ArrayList<>();
    private final List<Event> enforcedMetadata = new ArrayList<>();
    private final SortedMap<String, Rule> rules = new TreeMap<>();
    private final SortedMap<String, GroupHold> holds = new TreeMap<>();
    private long lastId;
    private boolean isPaused;
    private boolean isCalm;
    private int deleted;

    /// A call that fails, as without a quorum.
    private static final class Outage extends RuntimeException {}

    public RetentionRun(long seed) {
        random = new SeededRandom(seed);
        clocks = new ModelClocks(random);
        for (String name : List.of("a-1", "a-12", "a-2", "b-1")) {
            for (String key : List.of(name, "other")) {
                streams.computeIfAbsent(new StreamKey(key, name), ModelStream::new);
            }
        }
    }

    /// {@return the number of deleted events}
    public int run() {
        Enforcer enforcer = enforcer(Map.of());
        for (int round = 0; round < ROUNDS; round++) {
            act();
            clocks.pass(random.between(0, ModelClocks.DAY_MICROS / 4));
            try {
                enforcer.round(clocks.read(), clocks.now() * 1_000);
            } catch (Outage _) {
                enforcer = random.nextBoolean() ? enforcer : enforcer(enforcer.progress());
            }
        }
        isCalm = true;
        isPaused = false;
        clocks.correct();
        clocks.pass(10_000 * ModelClocks.DAY_MICROS);
        for (int round = 0; round < 4; round++) {
            clocks.pass(1_000_000);
            for (int steps = 0; enforcer.round(clocks.read(), clocks.now() * 1_000); steps++) {
                require(steps < 10_000, "rounds end", steps);
            }
        }
        for (ModelStream stream : streams.values()) {
            require(
                    stream.firstVersion == stream.events.size()
                            || !mayDelete(stream, stream.firstVersion),
                    "events that are due are deleted",
                    stream.key);
        }
        return deleted;
    }

    private Enforcer enforcer(Map<Long, Enforcer.Progress> stored) {
        return new Enforcer(this, random.between(1, 4), random.between(2, 9), stored);
    }

    private static void require(boolean holds, String promise, Object found) {
        if (!holds) {
            throw new Violation(promise, String.valueOf(found));
        }
    }

    private @Nullable Rule ruleOf(ModelStream stream) {
        String name = stream.key.stream();
        Rule rule = null;
        for (Rule each : rules.values()) {
            boolean covers =
                    each.isWholeName()
                            ? name.equals(each.prefix())
                            : name.startsWith(each.prefix());
            rule = covers ? each : rule;
        }
        return rule;
    }

    private boolean mayDelete(ModelStream stream, int version) {
        Rule rule = ruleOf(stream);
        RetentionLimits limits = stream.limitsUnder(rule);
        Stored stored = stream.events.get(version);
        long ordinal = stored.event().ordinal();
        boolean isDue =
                (limits.maxCount() > 0 && stream.events.size() - version > limits.maxCount())
                        || (limits.maxAgeSeconds() > 0
                                && clocks.now() - stored.trueMicros()
                                        >= limits.maxAgeSeconds() * 1_000_000);
        boolean isNeeded =
                holds.values().stream()
                        .anyMatch(hold ->
                                Objects.requireNonNull(SELECTIONS.get(hold.group())).test(stored)
                                        && ordinal
                                                >= hold.parked()
                                                        .getOrDefault(
                                                                stream.key, hold.checkpoint() + 1));
        return !isPaused
                && isDue
                && (!isNeeded
                        || (rule != null && rule.ignoresGroups() && limits.equals(rule.limits())));
    }

    private void act() {
        while (!isCalm && random.chance(0.4)) {
            switch (random.between(0, 29)) {
                case 0 -> changeRule();
                case 1, 2 -> changeMetadata();
                case 3, 4, 5, 6 -> changeGroup();
                case 7 -> isPaused = random.chance(0.15);
                case 8 -> {
                    if (random.chance(0.2)) {
                        clocks.jump();
                    }
                }
                default -> append();
            }
        }
    }

    private ModelStream anyStream() {
        return random.pick(List.copyOf(streams.values()));
    }

    private RetentionLimits anyLimits() {
        return new RetentionLimits(
                random.between(0, 2) * 86_400L, random.pick(List.of(0, 0, 1, 4)));
    }

    private void append() {
        ModelStream stream = anyStream();
        Event event =
                new Event(stream.key, stream.events.size(), log.size(), clocks.commitMicros(), 1);
        log.add(event);
        stream.events.add(new Stored(event, clocks.now(), random.chance(0.2)));
    }

    private void changeRule() {
        String prefix = random.pick(List.of("", "a-", "a-1", "a-2"));
        if (random.chance(0.2) && rules.remove(prefix) != null) {
            // The rule that gets its streams must begin anew.
            rules.replaceAll(
                    (_, each) -> newRule(each.prefix(), each.limits(), each.ignoresGroups()));
        } else {
            rules.put(prefix, newRule(prefix, anyLimits(), random.chance(0.2)));
        }
    }

    private Rule newRule(String prefix, RetentionLimits limits, boolean ignoresGroups) {
        return new Rule(++lastId, prefix, prefix.equals("a-2"), limits, ignoresGroups, false);
    }

    private void changeMetadata() {
        ModelStream stream = anyStream();
        boolean isEnforced = random.chance(0.4);
        if (random.chance(0.25)) {
            isEnforced = stream.copyMetadata(ruleOf(stream));
        } else {
            stream.setMetadata(anyLimits(), isEnforced);
        }
        if (isEnforced) {
            enforcedMetadata.add(new Event(stream.key, 0, enforcedMetadata.size(), 0, 0));
        }
    }

    /// Deletes, creates, resets or advances a group.
    private void changeGroup() {
        String name = random.pick(List.of("all", "type", "stream"));
        if (holds.remove(name) == null || random.nextBoolean()) {
            int checkpoint = random.between(-1, log.size() - 1);
            Event failed =
                    checkpoint >= 0 && random.nextBoolean()
                            ? log.get(random.between(0, checkpoint))
                            : null;
            holds.put(
                    name,
                    new GroupHold(
                            name,
                            ByteBuffer.allocate(0),
                            -1,
                            checkpoint,
                            failed == null ? Map.of() : Map.of(failed.stream(), failed.ordinal())));
        }
    }

    private void mayFail() {
        if (!isCalm && random.chance(0.02)) {
            throw new Outage();
        }
    }

    @Override
    public Inputs load() {
        act();
        mayFail();
        Map<StreamKey, StreamView> views = new HashMap<>();
        streams.forEach((key, stream) -> views.put(key, stream.view(SELECTIONS)));
        return new Inputs(
                new Rules(List.copyOf(rules.values())),
                isPaused,
                new TreeMap<>(holds),
                key -> Objects.requireNonNull(views.get(key)));
    }

    @Override
    public long scan(String prefix, long after, Predicate<Event> reader) {
        return walk(
                log,
                after,
                event ->
                        !event.stream().stream().startsWith(prefix)
                                || event.version() < stream(event.stream()).firstVersion
                                || reader.test(event));
    }

    @Override
    public long scanEnforcedMetadata(long after, Predicate<Event> reader) {
        return walk(enforcedMetadata, after, reader);
    }

    private long walk(List<Event> events, long after, Predicate<Event> reader) {
        act();
        int next = (int) after + 1;
        while (next < events.size() && reader.test(events.get(next))) {
            next++;
        }
        return next - 1L;
    }

    private ModelStream stream(StreamKey key) {
        return Objects.requireNonNull(streams.get(key));
    }

    @Override
    public List<StreamKey> trim(List<PlannedTrim> trims) {
        List<StreamKey> conflicts = new ArrayList<>();
        for (PlannedTrim trim : trims) {
            mayFail();
            if (!isCalm && random.chance(0.2)) {
                changeMetadata();
            }
            ModelStream stream = stream(trim.stream());
            if (stream.metadata.size() != trim.nextMetadataVersion()) {
                conflicts.add(stream.key);
                continue;
            }
            for (; stream.firstVersion <= trim.lastVersion(); stream.firstVersion++, deleted++) {
                require(
                        mayDelete(stream, stream.firstVersion),
                        "retention deletes only what is due",
                        trim);
            }
        }
        return conflicts;
    }
}
