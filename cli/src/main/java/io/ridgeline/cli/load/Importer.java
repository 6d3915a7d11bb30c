package io.ridgeline.cli.load;

import io.ridgeline.cli.UserError;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Appender;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Imports events, with many transactions in flight. Events with the same partition key keep their
/// order and share transactions. The grouping depends only on the input.
///
/// Skips events that already exist with the same id and content, even if an earlier import grouped
/// them differently.
public final class Importer {
    /// The server's default limit on the number of events per transaction.
    public static final int BATCH_MAX = 1_000;

    private static final int OPEN_EVENTS_MAX = 20_000;
    private static final long OPEN_BYTES_MAX = 16L * 1024 * 1024;
    private static final int IN_FLIGHT_MAX = 2_048;
    private static final int EVENTS_PER_LOOK = 1_024;

    /// The type of the placeholders for events that an operator has hidden.
    private static final String SKIPPED_TYPE = "$skipped";

    private final RidgelineClient client;
    private final String name;
    private final int batchEvents;
    private final EventSource source;
    private final @Nullable ImportCheck check;

    /// The events that were added since the last check.
    private final List<InputEvent> unchecked = new ArrayList<>();

    private long uncheckedBytes;
    private final LongConsumer look;
    private final SequencedMap<String, Batch> open = new LinkedHashMap<>();
    private final Map<Append, Batch> underWay = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable String> failedLines = new AtomicReference<>();
    private final AtomicLong duplicates = new AtomicLong();
    private final AtomicLong events = new AtomicLong();

    private long transactions;
    private long skipped;
    private int openEvents;
    private long openBytes;

    /// The result of an import.
    ///
    /// @param events the number of events in the input
    /// @param transactions the number of transactions
    /// @param duplicates the number of events that already existed
    /// @param skipped the number of placeholders in the input, which are left out
    public record Result(long events, long transactions, long duplicates, long skipped) {}

    /// Creates an import.
    ///
    /// @param name the name of the input, for messages
    /// @param batchEvents the maximum number of events per transaction
    /// @param check reads the events back; null to trust the acknowledgements
    /// @param look gets the number of events at intervals, to show the progress
    public Importer(
            RidgelineClient client,
            String name,
            int batchEvents,
            EventSource source,
            @Nullable ImportCheck check,
            LongConsumer look) {
        this.client = client;
        this.name = name;
        this.batchEvents = batchEvents;
        this.source = source;
        this.check = check;
        this.look = look;
    }

    /// Imports all events.
    ///
    /// @throws UserError for an invalid line, or one that the server refuses; earlier lines may
    ///   have been imported, and are skipped when the import is repeated
    public Result run() throws IOException {
        Appender appender = client.appender(IN_FLIGHT_MAX, this::recover);
        try {
            for (InputEvent line = source.next(); line != null; line = source.next()) {
                if (line.event().type().equals(SKIPPED_TYPE)) {
                    skipped++;
                } else {
                    add(appender, line);
                }
                if (unchecked.size() >= OPEN_EVENTS_MAX || uncheckedBytes >= OPEN_BYTES_MAX) {
                    finishPart(appender);
                }
                if (events.get() % EVENTS_PER_LOOK == 0) {
                    look.accept(events.get());
                }
            }
            finishPart(appender);
            return new Result(events.get(), transactions, duplicates.get(), skipped);
        } catch (InputException e) {
            throw new UserError(
                    "INVALID_INPUT",
                    name + ", " + source.unit() + " " + e.line() + ": " + e.getMessage(),
                    Map.of("file", name, source.unit(), e.line()));
        } catch (RidgelineException e) {
            String where = failedLines.get();
            Map<String, Object> details = new TreeMap<>(e.details());
            details.put("outcome", e.outcome().name());
            details.put("file", name);
            throw new UserError(
                    e.code().name(),
                    where == null ? e.getMessage() : name + ", " + where + ": " + e.getMessage(),
                    details);
        }
    }

    /// Waits until the events so far are stored, and checks them.
    private void finishPart(Appender appender) {
        sendAll(appender);
        appender.flush();
        InputEvent wrong = check == null ? null : check.firstMismatch(unchecked);
        if (wrong != null) {
            throw new UserError(
                    "IMPORT_MISMATCH",
                    "%s, %s %d: event %s is missing or different in the cluster; it may have been trimmed or skipped since an earlier import"
                            .formatted(name, source.unit(), wrong.number(), wrong.event().id()),
                    Map.of("file", name, source.unit(), wrong.number()));
        }
        unchecked.clear();
        uncheckedBytes = 0;
    }

    private void add(Appender appender, InputEvent line) {
        if (check != null) {
            unchecked.add(line);
            uncheckedBytes += Batch.size(line);
        }
        Batch batch = open.get(line.partitionKey());
        if (batch != null && (batch.isFull(batchEvents, line) || batch.has(line.event().id()))) {
            open.remove(line.partitionKey());
            send(appender, batch);
            batch = null;
        }
        if (batch == null) {
            batch = new Batch(line.partitionKey());
            open.put(line.partitionKey(), batch);
        }
        batch.add(line);
        events.incrementAndGet();
        openEvents++;
        openBytes += Batch.size(line);
        if (openEvents >= OPEN_EVENTS_MAX || openBytes >= OPEN_BYTES_MAX) {
            sendAll(appender);
        }
    }

    private void sendAll(Appender appender) {
        open.sequencedValues().forEach(batch -> send(appender, batch));
        open.clear();
        openEvents = 0;
        openBytes = 0;
    }

    private void send(Appender appender, Batch batch) {
        openEvents -= batch.lines().size();
        openBytes -= batch.bytes();
        transactions++;
        Append append = batch.toAppend(client);
        underWay.put(append, batch);
        var _ =
                appender.track(append)
                        .whenComplete((result, failed) -> {
                            underWay.remove(append);
                            count(batch, result);
                        });
    }

    private void count(Batch batch, @Nullable AppendResult result) {
        if (result != null && result.isDuplicate()) {
            duplicates.addAndGet(batch.lines().size());
        }
    }

    /// Handles a transaction whose events already exist, completely or in part: looks up each
    /// event, and appends the missing ones.
    private CompletionStage<List<Append>> recover(Append append, RidgelineException failure) {
        Batch batch = underWay.get(append);
        if (batch == null || failure.code() != ErrorCode.EVENT_ID_CONFLICT) {
            return giveUp(batch, failure);
        }
        List<CompletableFuture<DuplicateCheck>> answers = new ArrayList<>();
        for (InputEvent line : batch.lines()) {
            answers.add(
                    client.getAsync(line.event().id(), line.partitionKey())
                            .thenApply(found -> DuplicateCheck.of(line, found)));
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenCompose(done -> {
                    Batch missing = new Batch(batch.partitionKey());
                    int present = 0;
                    for (CompletableFuture<DuplicateCheck> answer : answers) {
                        DuplicateCheck presence = answer.join();
                        if (presence.state() == DuplicateCheck.State.OTHER) {
                            Batch wrong = new Batch(batch.partitionKey());
                            wrong.add(presence.line());
                            return giveUp(wrong, failure);
                        } else if (presence.state() == DuplicateCheck.State.SAME) {
                            present++;
                        } else {
                            missing.add(presence.line());
                        }
                    }
                    if (present == 0) {
                        return giveUp(batch, failure);
                    }
                    duplicates.addAndGet(present);
                    if (missing.lines().isEmpty()) {
                        return CompletableFuture.completedStage(List.of());
                    }
                    Append rest = missing.toAppend(client);
                    underWay.put(rest, missing);
                    return CompletableFuture.completedStage(List.of(rest));
                });
    }

    private CompletionStage<List<Append>> giveUp(
            @Nullable Batch batch, RidgelineException failure) {
        if (batch != null) {
            failedLines.compareAndSet(null, batch.describe(source.unit()));
        }
        return CompletableFuture.failedStage(failure);
    }
}
