package io.ridgeline.runtime.schema;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.AppendCheck;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Checks the data of appended events against their schemas, before the engine sees them.
/// Thread-safe; no method blocks.
public final class SchemaValidator implements AppendCheck {
    private static final Logger LOG = Logger.getLogger(SchemaValidator.class);
    private static final int THREADS_MAX = 4;
    private static final int APPEND_OVERHEAD_BYTES = 512;
    private static final long RETRY_AFTER_MILLIS = 50;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A stream that no client can append to.
    private static final String EMPTY_STREAM = "$mismatch";

    /// The values of `ridgeline.schema.validation`.
    enum Mode {
        /// Like [#WARN] until the upgrade is finished, and then like [#ENFORCE].
        AUTO,
        OFF,
        WARN,
        ENFORCE
    }

    private final Mode mode;
    private final BooleanSupplier isUpgradeFinished;
    private final RegistryCache cache;
    private final Supplier<SchemaFormats> formats;
    private final MemoryShare memory;

    /// The memory share limits its queue.
    private final Executor workers;

    private final LongAdder mismatches = new LongAdder();
    private final LongAdder unchecked = new LongAdder();
    private final Map<String, Long> mismatchesByType = new ConcurrentHashMap<>();

    /// The time of the last log line for each type.
    private final Map<String, Long> loggedNanos = new HashMap<>();

    SchemaValidator(
            Mode mode,
            BooleanSupplier isUpgradeFinished,
            RegistryCache cache,
            Supplier<SchemaFormats> formats,
            MemoryShare memory,
            NodeThreads threads) {
        workers =
                threads.pool(
                        "schema",
                        Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors()));
        this.mode = mode;
        this.isUpgradeFinished = isUpgradeFinished;
        this.cache = cache;
        this.formats = formats;
        this.memory = memory;
    }

    /// {@return the number of events that did not match their schemas}
    public long mismatches() {
        return mismatches.sum();
    }

    /// {@return the mismatches of each type that finishing the upgrade would turn into errors}
    public Map<String, Long> toleratedMismatches() {
        return mode == Mode.AUTO && !enforces() ? Map.copyOf(mismatchesByType) : Map.of();
    }

    private boolean enforces() {
        return mode == Mode.ENFORCE || (mode == Mode.AUTO && isUpgradeFinished.getAsBoolean());
    }

    /// {@return the number of events whose schema this node could not load or parse}
    public long unchecked() {
        return unchecked.sum();
    }

    @Override
    public boolean isNeeded(List<ParsedAppend> appends) {
        if (mode == Mode.OFF) {
            return false;
        }
        RegistryState state = cache.state();
        return (state == null || state.hasSchemas())
                && anyEvent(appends, event -> state == null || hasSchema(state, event));
    }

    private static boolean anyEvent(List<ParsedAppend> appends, Predicate<Events> test) {
        for (ParsedAppend append : appends) {
            Transaction transaction = append.transaction();
            if (transaction != null) {
                Events event = TimerSetting.withFutureEvents(transaction).events();
                while (event.next()) {
                    if (!SystemNames.isSystemEvent(event.type()) && test.test(event)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// For a type without schemas, the id is the application's own.
    private static boolean hasSchema(RegistryState state, Events event) {
        return !state.of(event.type()).isEmpty();
    }

    /// Events without an id come from producers that are older than the registry.
    private static int schemaIdOf(Events event) {
        return event.schemaId() == 0 ? 1 : event.schemaId();
    }

    /// Loads unknown schemas first.
    @Override
    public CompletableFuture<List<ParsedAppend>> check(
            List<ParsedAppend> appends, CallAccess caller) {
        long bytes =
                appends.stream()
                        .mapToLong(each -> (long) each.bytes() + APPEND_OVERHEAD_BYTES)
                        .sum();
        if (!memory.tryTake(bytes)) {
            return refuse(appends, Refusal.overloaded("memory for appends", RETRY_AFTER_MILLIS));
        }
        RegistryState cached = cache.state();
        boolean isComplete =
                cached != null
                        && !anyEvent(
                                appends,
                                event ->
                                        hasSchema(cached, event)
                                                && cached.find(event.type(), schemaIdOf(event))
                                                        == null);
        // While the registry is unreachable, appends do not wait for it. A node that has just
        // started tries again, since its first attempt may have preceded its connections.
        Refusal failure = cached == null ? null : cache.failure();
        CompletableFuture<?> loaded =
                isComplete || failure != null
                        ? CompletableFuture.completedFuture(null)
                        : cache.refresh();
        return loaded.handleAsync(
                        (_, loadFailure) -> {
                            Refusal outage =
                                    loadFailure instanceof RefusedException e
                                            ? e.refusal()
                                            : failure;
                            RegistryState state = isComplete ? cached : cache.state();
                            return appends.stream()
                                    .map(each -> check(each, state, outage))
                                    .toList();
                        },
                        workers)
                .whenComplete((_, _) -> memory.release(bytes))
                .exceptionallyCompose(e ->
                        e.getCause() instanceof RejectedExecutionException
                                ? refuse(appends, Refusal.stopping())
                                : CompletableFuture.failedFuture(e));
    }

    private static CompletableFuture<List<ParsedAppend>> refuse(
            List<ParsedAppend> appends, Refusal refusal) {
        return CompletableFuture.completedFuture(
                appends.stream().map(each -> each.refusedWith(refusal)).toList());
    }

    /// @param outage why the state may lack schemas; null if it has all that the append names
    private ParsedAppend check(
            ParsedAppend append, @Nullable RegistryState state, @Nullable Refusal outage) {
        Transaction transaction = append.transaction();
        if (transaction == null) {
            return append;
        }
        Events event = TimerSetting.withFutureEvents(transaction).events();
        while (event.next()) {
            Optional<String> problem;
            try {
                problem =
                        SystemNames.isSystemEvent(event.type())
                                ? Optional.empty()
                                : findProblem(event, state, outage);
            } catch (RefusedException e) {
                unchecked.increment();
                // By default, types without a schema must not depend on the registry's partition.
                if (state == null ? mode == Mode.ENFORCE : enforces()) {
                    return append.refusedWith(e.refusal());
                }
                continue;
            }
            if (problem.isPresent()) {
                Refusal mismatch = mismatch(event, problem.get());
                mismatches.increment();
                mismatchesByType.merge(event.type(), 1L, Long::sum);
                log(event, mismatch);
                if (enforces()) {
                    return onlyAsRetry(append, transaction, mismatch);
                }
            }
        }
        return append;
    }

    /// @throws RefusedException if this node cannot tell
    private Optional<String> findProblem(
            Events event, @Nullable RegistryState state, @Nullable Refusal outage) {
        if (state == null) {
            throw new RefusedException(outage == null ? Refusal.starting() : outage);
        } else if (!hasSchema(state, event)) {
            return Optional.empty();
        }
        RegisteredSchema schema = state.find(event.type(), schemaIdOf(event));
        if (schema != null) {
            return SchemaFormats.findMismatch(schema.parsed(formats.get()), event.data())
                    .map(problem ->
                            "does not match schema %d%s: %s; correct the data, or name another schema"
                                    .formatted(
                                            schemaIdOf(event),
                                            event.schemaId() == 0
                                                    ? ", which applies without a schema id"
                                                    : "",
                                            problem));
        } else if (outage != null) {
            throw new RefusedException(outage);
        }

        return Optional.of(
                "names schema %s, but the newest one is %d; register it with 'ridgeline schema register'"
                        .formatted(
                                Integer.toUnsignedString(schemaIdOf(event)),
                                state.lastId(event.type())));
    }

    private static Refusal mismatch(Events event, String problem) {
        return Refusal.of(
                ErrorCode.SCHEMA_MISMATCH,
                "event %s of type %s %s".formatted(event.id(), event.type(), problem),
                Map.of(
                        "id", event.id().toString(),
                        "type", event.type(),
                        "schema_id", Integer.toUnsignedString(schemaIdOf(event))));
    }

    /// An earlier attempt may have been stored before the schema was enforced, and its retry must
    /// succeed. The engine looks at event ids before conditions, so with a condition that never
    /// holds, it answers a retry and stores nothing else.
    private static ParsedAppend onlyAsRetry(
            ParsedAppend append, Transaction transaction, Refusal mismatch) {
        StreamKey empty = new StreamKey(transaction.partitionKey(), EMPTY_STREAM);
        return append.withMismatch(
                mismatch, new StreamCondition(empty, new Expectation.StreamExists()));
    }

    private void log(Events event, Refusal mismatch) {
        long now = System.nanoTime();
        synchronized (loggedNanos) {
            Long last = loggedNanos.get(event.type());
            if (last != null && now - last < LOG_INTERVAL_NANOS) {
                return;
            }
            loggedNanos.put(event.type(), now);
        }
        LOG.warnf(
                "%s an append to stream %s: %s (logged once a minute for each type)",
                enforces() ? "refusing" : "accepting", event.stream(), mismatch.message());
    }
}
