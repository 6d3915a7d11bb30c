package io.ridgeline.runtime.retention;

import io.ridgeline.engine.retention.Enforcer;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.retention.TrimPlanner.HeldEvent;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Runs the engine's [Enforcer] while this node coordinates the stream of the rules. Its public
/// methods are thread-safe, and do not block.
public final class RetentionLoop {
    private static final Logger LOG = Logger.getLogger(RetentionLoop.class);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);
    private static final long SAVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Progress without trims is stored only if it is this long, so that storing it is no reason to
    /// store it again.
    private static final long IDLE_PROGRESS = Ordinals.spanOf(TimeUnit.HOURS.toMicros(1));

    private static final int TRIMS_IN_FLIGHT_MAX = 100;

    /// The more events a scan covers, the fewer trims each stream needs.
    private static final int SCAN_STREAMS_MAX = 10_000;

    /// Something that holds up retention.
    ///
    /// @param cause the name of a group, or the code of an error
    public record Wait(String cause, long sinceNanos) {}

    private final NodeContext context;
    private final ReadService reads;
    private final RidgelineConfig.Retention config;
    private final GroupService groups;
    private final RuleStore rules;
    private final AgreedTime time;
    private final TimerThread timer;
    private final TrimReleaser releaser;
    private final LongAdder trims = new LongAdder();
    private volatile Map<HeldEvent, Wait> waits = Map.of();
    private volatile List<String> doubts = List.of();
    private volatile long starredRules;

    /// The reason why the last round has failed, and the time of the first failure in a row.
    private volatile @Nullable Wait failure;

    // Used only by the thread that enforces.
    private @Nullable Enforcer enforcer;
    private Map<Long, Enforcer.Progress> saved = Map.of();
    private long savedTrims;
    private long savedAtNanos = System.nanoTime();
    private long batchAtNanos;

    RetentionLoop(
            NodeContext context,
            ReadService reads,
            RidgelineConfig.Retention config,
            GroupService groups,
            RuleStore rules,
            AgreedTime time) {
        this.context = context;
        this.reads = reads;
        this.config = config;
        this.groups = groups;
        this.rules = rules;
        this.time = time;
        timer = context.threads().timer("retention");
        releaser = new TrimReleaser(context, reads, groups);
    }

    /// Begins the work in the background.
    public void start() {
        releaser.start();
        context.threads()
                .timer("retention-watch")
                .repeat(Duration.ZERO, WATCH_INTERVAL, this::watch);
        if (config.trimsPerSecond() > 0) {
            timer.repeat(config.interval(), config.interval(), this::enforce);
        }
    }

    /// Enforces the rules without waiting for the interval.
    ///
    /// @return whether this node coordinates the rules, and has deleted everything that is due
    public CompletableFuture<Boolean> enforceNow() {
        return CompletableFuture.supplyAsync(
                () -> {
                    boolean coordinated = coordinatesRules();
                    if (coordinated && config.trimsPerSecond() > 0) {
                        // Right after a takeover, the local lookup could miss the first rule.
                        RuleStore.Stored _ = rules.read(new ReadSnapshot(reads));
                        // A new one makes no pause between two passes over the streams.
                        enforcer = null;
                        enforce();
                    }
                    return coordinated && coordinatesRules() && failure == null;
                },
                timer);
    }

    /// {@return the groups that retention, or the freeing of trimmed events, waits for}
    public Collection<Wait> waitsForGroups() {
        return Stream.concat(waits.values().stream(), releaser.waits()).toList();
    }

    /// {@return the code of the error that keeps this node from enforcing the rules}
    public Optional<Wait> failure() {
        return Optional.ofNullable(failure);
    }

    /// {@return the reasons why retention waits for an operator} Only the node in charge has any.
    public List<String> doubts() {
        return doubts;
    }

    /// {@return the number of rules whose prefix ends with a `*`} Only the node in charge has any.
    public long starredRules() {
        return starredRules;
    }

    /// {@return the number of trims that this node has issued}
    public long trims() {
        return trims.sum();
    }

    /// {@return the doubts about a record} May block.
    List<String> doubtsAbout(RuleStore.Stored stored) {
        return Stream.concat(
                        rules
                                .pauseReasons(
                                        stored, reads.scope().partitions().partitions(List.of()))
                                .stream(),
                        Stream.of(time.read(stored.stamp().acceptedMicros()))
                                .filter(now -> now.lead() != 0)
                                .map(now ->
                                        "retention ages events only by the running time, because "
                                                + AgreedTime.jumpOf(now)))
                .toList();
    }

    /// Every node follows the time, since any may take over after a jump.
    private void watch() {
        try {
            RetentionClock.Reading _ = time.read(0);
            RuleStore.Stored stored =
                    isInCharge()
                            ? rules.read(InternalStreamReader.local(reads, RuleStore.KEY))
                            : null;
            starredRules = stored == null ? 0 : stored.rules().starredCount();
            List<String> found = stored == null ? List.of() : doubtsAbout(stored);
            if (!doubts.containsAll(found)) {
                LOG.warnf(
                        "%s; check 'ridgeline retention list', and run 'ridgeline retention resume'",
                        String.join("; ", found));
            }
            doubts = found;
        } catch (RefusedException | StorageException e) {
            LOG.debug("the state of retention is not available", e);
        }
    }

    /// A cluster that has never had a limit pays only for a local lookup.
    private boolean isInCharge() {
        return coordinatesRules()
                && InternalStreamReader.local(reads, RuleStore.KEY).nextVersion() > 0;
    }

    private boolean coordinatesRules() {
        return !context.isStopping()
                && context.hasPartitions()
                && context.self().equals(rules.partition().coordinator())
                && rules.partition().published().readable();
    }

    private void enforce() {
        try {
            boolean hasMore = true;
            while (hasMore && isInCharge()) {
                hasMore = round();
            }
            if (hasMore) {
                enforcer = null;
                waits = Map.of();
            }
            failure = null;
        } catch (RuntimeException e) {
            Wait before = failure;
            Refusal refusal = UnaryResponses.refusal(e);
            if (before == null && !context.isStopping()) {
                LOG.infof("retention will continue later: %s", refusal.message());
            }
            failure =
                    new Wait(
                            refusal.code().name(),
                            before == null ? System.nanoTime() : before.sinceNanos());
        }
    }

    private boolean round() {
        ReadSnapshot snapshot = new ReadSnapshot(reads);
        RuleStore.Stored stored = rules.read(snapshot);
        if (enforcer == null) {
            saved = rules.withProgress(stored.rules(), snapshot).progress();
            enforcer =
                    new Enforcer(
                            new ClusterStore(context, reads, groups, rules, this::onTrimmed),
                            Math.min(TRIMS_IN_FLIGHT_MAX, config.trimsPerSecond()),
                            SCAN_STREAMS_MAX,
                            saved);
        }
        RetentionClock.Reading now = time.read(stored.stamp().acceptedMicros());
        batchAtNanos = System.nanoTime();
        boolean hasMore = enforcer.round(now, batchAtNanos);
        waits =
                enforcer.held().stream()
                        .distinct()
                        .collect(
                                Collectors.toMap(
                                        held -> held,
                                        held ->
                                                waits.getOrDefault(
                                                        held,
                                                        new Wait(
                                                                held.group(), System.nanoTime()))));
        save(enforcer.progress());
        removeRulesOfDeletedStreams(stored.rules(), snapshot);
        if (!hasMore && now.equals(RetentionClock.Reading.UNKNOWN)) {
            throw SharedClock.noMajority("no event expires");
        }
        return hasMore;
    }

    private void removeRulesOfDeletedStreams(RuleSet all, ReadSnapshot snapshot) {
        for (StreamKey stream : all.forEngine().fromMetadata().keySet()) {
            if (snapshot.of(stream).firstVersion() == Trim.DELETED) {
                rules.update(latest -> latest.withoutRuleFromMetadata(stream));
            }
        }
    }

    private void save(Map<Long, Enforcer.Progress> progress) {
        boolean hasMoved =
                progress.entrySet().stream()
                        .anyMatch(each ->
                                distance(
                                                saved.getOrDefault(
                                                        each.getKey(), Enforcer.Progress.NONE),
                                                each.getValue())
                                        > IDLE_PROGRESS);
        if (!progress.isEmpty()
                && (hasMoved || trims() > savedTrims)
                && System.nanoTime() - savedAtNanos >= SAVE_NANOS) {
            rules.saveProgress(progress);
            saved = progress;
            savedTrims = trims();
            savedAtNanos = System.nanoTime();
        }
    }

    private static long distance(Enforcer.Progress from, Enforcer.Progress to) {
        return Math.max(to.age() - from.age(), to.count() - from.count());
    }

    private void onTrimmed(int count) {
        trims.add(count);
        try {
            TimeUnit.NANOSECONDS.sleep(
                    batchAtNanos
                            + TimeUnit.SECONDS.toNanos(count) / config.trimsPerSecond()
                            - System.nanoTime());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Refusal.stopping());
        }
        batchAtNanos = System.nanoTime();
    }
}
