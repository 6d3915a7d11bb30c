package io.ridgeline.cli.load;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.input.EventHasher;
import io.ridgeline.input.EventSource;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import io.ridgeline.input.RepeatedLineCounter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Imports events in the order of their input. Consecutive ones with the same partition key share a
/// transaction; without an order between keys, all events of a key do. The grouping depends only on
/// the input.
///
/// Skips events that already exist with the same id and content, even if an earlier import grouped
/// them differently.
public final class Importer {
    /// The server's default limit on the number of events per transaction.
    public static final int BATCH_MAX = 1_000;

    private static final int OPEN_EVENTS_MAX = 20_000;
    private static final long OPEN_BYTES_MAX = 16L * 1024 * 1024;
    private static final int EVENTS_PER_LOOK = 256;

    /// The number of transactions that are read while those before them are stored.
    private static final int IN_ORDER_TRANSACTIONS_MAX = 4_096;

    private final String name;
    private final Settings settings;
    private final EventSource source;
    private final @Nullable ImportCheck check;
    private final LongConsumer look;
    private final Refusals refusals = new Refusals();
    private final InputOrder order = new InputOrder();
    private final BatchSender sender;
    private final OrderedSender ordered;
    private final VersionKeeper versions;
    private final PlaceholderKeeper placeholders;
    private final TimerSender timers;

    /// The ids and contents that a dry run has seen, which the cluster cannot compare.
    private final RepeatedLineCounter seen = RepeatedLineCounter.withinHeap();

    private final EventHasher hasher = new EventHasher();

    /// The events that were added since the last check began.
    private final List<InputEvent> unchecked = new ArrayList<>();

    private final SequencedMap<String, Batch> open = new LinkedHashMap<>();

    /// The transactions that must be sent in this order, and the ids of their events.
    private final List<Batch> inOrder = new ArrayList<>();

    private final Set<UUID> idsInOrder = new HashSet<>();

    private long uncheckedBytes;
    private long events;
    private long transactions;
    private long skipped;
    private long repeatedInDryRun;
    private int openEvents;
    private long openBytes;

    /// The order that an import keeps.
    public enum Order {
        /// Only that of each partition key.
        PER_KEY,
        /// That of the input, unless a coordinator fails meanwhile, which the import reports.
        PIPELINED,
        /// That of the input, whatever fails. Each transaction waits for the one before it.
        SEQUENTIAL
    }

    /// How to import.
    ///
    /// @param batchEvents the maximum number of events per transaction
    /// @param timeout that of the client
    /// @param dryRun whether to write nothing, and to go on after a refusal
    /// @param keepsVersions whether a stream whose first events are missing keeps its versions
    /// @param order the order to keep
    /// @param isExact whether to keep placeholders, and to refuse an event that would get another
    ///   version
    public record Settings(
            int batchEvents,
            Duration timeout,
            boolean dryRun,
            boolean keepsVersions,
            Order order,
            boolean isExact) {}

    /// The result of an import.
    ///
    /// @param tally the events in the input; only a dry run leaves some undone
    /// @param transactions the number of transactions
    /// @param duplicates the number of events that already existed
    /// @param skipped the number of placeholders in the input, which are left out
    /// @param timers the number of timers that were set, paused
    /// @param duplicateTimers the number of further timers, which had been set before
    public record Result(
            CommandTally tally,
            long transactions,
            long duplicates,
            long skipped,
            long timers,
            long duplicateTimers,
            List<String> warnings) {}

    /// Creates an import.
    ///
    /// @param name the name of the input, for messages
    /// @param check reads the events back; null to trust the acknowledgements
    /// @param look gets the number of events at intervals, to show the progress
    public Importer(
            RidgelineClient client,
            String name,
            Settings settings,
            EventSource source,
            @Nullable ImportCheck check,
            LongConsumer look) {

        this.name = name;
        this.settings = settings;
        this.source = source;
        this.check = check;
        this.look = look;
        this.sender =
                new BatchSender(
                        client,
                        settings,
                        source.hasResentEvents(),
                        order,
                        settings.dryRun() ? refusals : null);
        this.ordered = new OrderedSender(client, settings, sender, order);
        this.versions = new VersionKeeper(client, settings, this::refuse);
        this.placeholders = new PlaceholderKeeper(client, settings.dryRun());
        this.timers =
                new TimerSender(
                        client,
                        settings.dryRun(),
                        refusal -> {
                            events++;
                            refuse(refusal);
                        });
    }

    /// Imports all events.
    ///
    /// @throws UserError for an invalid line, or one that the server refuses; earlier lines may
    ///   have been imported, and are skipped when the import is repeated
    public Result run() throws IOException, InterruptedException {
        try (versions) {
            for (InputEvent line = next(); line != null; line = next()) {
                take(line);
                if (placeholders.isFull()
                        || unchecked.size() >= OPEN_EVENTS_MAX
                        || uncheckedBytes >= OPEN_BYTES_MAX) {
                    storePart();
                }
                if (events % EVENTS_PER_LOOK == 0) {
                    look.accept(events);
                }
            }
            finishPart();
            timers.drain();
            versions.await();
        } catch (InputException e) {
            throw failure("INVALID_INPUT", e.line(), String.valueOf(e.getMessage()));
        } catch (BatchSender.Stopped e) {
            throw e.failure instanceof RidgelineException known
                    ? failure(known, e.batch)
                    : e.failure;
        } catch (RidgelineException e) {
            throw failure(e, null);
        }
        requireOrder();
        return new Result(
                CommandTally.of("events can be imported", events, refusals.toList(source.unit())),
                transactions,
                sender.duplicates() + repeatedInDryRun,
                skipped,
                timers.set(),
                timers.duplicates(),
                warnings());
    }

    private void requireOrder() {
        order.swapped()
                .ifPresent(number -> {
                    throw new UserError(
                            "IMPORT_REORDERED",
                            "%s, %s %d: a coordinator failed during the import, and this event has overtaken an earlier one of another partition key. All %,d events are stored, and each key has its order. If programs need the order between keys, import into a new cluster, with --sequential if it may fail again"
                                    .formatted(name, source.unit(), number, events),
                            Map.of("file", name, source.unit(), number));
                });
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(source.warnings());
        warnings.addAll(versions.warnings());
        order.late()
                .ifPresent(number ->
                        warnings.add(
                                "new events such as that of %s %d are stored after events that follow them in the input, since an earlier import has stored those"
                                        .formatted(source.unit(), number)));
        return warnings;
    }

    private void take(InputEvent line) throws InterruptedException {
        String type = line.event().type();
        // A stream can get a tombstone before its first event.
        long versionMin = type.equals(InputEvent.TOMBSTONE) ? -1 : 0;
        if (type.equals(ReservedNames.TIMER_TYPE)) {
            // If somebody resumes the timer, its event must follow the imported ones.
            finishPart();
            versions.await();
            timers.send(line);
        } else if (line.version() < versionMin
                && (settings.isExact() || InputEvent.isEndType(type))) {
            events++;
            refuse(
                    new InputException(
                            line.number(),
                            "the version or the sequence is missing, so this is not a line of 'ridgeline export'"));
        } else if (InputEvent.isEndType(type)) {
            finishPart();
            versions.addEnd(line);
        } else if (!type.equals(ReservedNames.SKIPPED_TYPE)) {
            add(line);
        } else if (settings.isExact()) {
            add(placeholders.standIn(line));
        } else {
            skipped++;
        }
    }

    /// {@return the next event that can be read; null at the end}
    private @Nullable InputEvent next() throws IOException {
        while (true) {
            try {
                return source.next();
            } catch (InputException e) {
                events++;
                if (e.isFatal() && settings.dryRun()) {
                    refusals.add(
                            e.line(), e.getMessage() + "; the rest of the input was not checked");
                    return null;
                }
                refuse(e);
            }
        }
    }

    private void refuse(InputException refusal) {
        if (!settings.dryRun()) {
            throw refusal;
        }
        refusals.add(refusal.line(), String.valueOf(refusal.getMessage()));
    }

    private UserError failure(String code, long number, String problem)
            throws InterruptedException {
        String reason = source.unit() + " " + number + ": " + problem;
        CommandTally tally = tally(reason);
        Map<String, Object> details = tally.fields();
        details.put("file", name);
        details.put(source.unit(), number);
        return new UserError(code, message(reason, tally), details);
    }

    /// @param batch the transaction that has failed, if any
    private UserError failure(RidgelineException failed, @Nullable Batch batch)
            throws InterruptedException {
        String reason =
                (batch == null ? "" : batch.describe(source.unit()) + ": ") + failed.getMessage();
        CommandTally tally = tally(reason);
        Map<String, Object> details = tally.fields();
        details.put("file", name);
        if (batch != null && batch.lines().size() == 1) {
            details.put(source.unit(), batch.lines().getFirst().number());
        }
        return UserError.of(failed, message(reason, tally), details);
    }

    private CommandTally tally(String reason) throws InterruptedException {
        ordered.drain();
        sender.drain();
        return CommandTally.of(
                "events that were read are known to be stored",
                events,
                List.of(new CommandTally.Shortfall(Math.max(1, events - sender.stored()), reason)));
    }

    private String message(String reason, CommandTally tally) {
        return name
                + ", "
                + reason
                + (settings.dryRun()
                        ? ""
                        : "; " + tally.summary() + ", and it is safe to repeat the import");
    }

    /// Waits until the events so far are stored, and checks them.
    private void finishPart() throws InterruptedException {
        storePart();
        awaitCheck();
    }

    /// Waits until the events so far are stored. Their check runs while the next part is stored.
    private void storePart() throws InterruptedException {
        sendAll();
        ordered.drain();
        sender.drain();
        sender.requireRunning();
        placeholders.hide();
        awaitCheck();
        if (check != null && !unchecked.isEmpty()) {
            check.begin(List.copyOf(unchecked), Set.copyOf(sender.resent()));
        }
        sender.resent().clear();
        unchecked.clear();
        uncheckedBytes = 0;
    }

    private void awaitCheck() throws InterruptedException {
        InputEvent wrong = check == null ? null : check.awaitMismatch();
        if (wrong != null) {
            throw failure(
                    "IMPORT_MISMATCH",
                    wrong.number(),
                    "event %s is missing or different in the cluster; it may have been trimmed or skipped since an earlier import"
                            .formatted(wrong.event().id()));
        }
    }

    private void add(InputEvent line) throws InterruptedException {
        events++;
        if (settings.dryRun() && isRepeated(line)) {
            return;
        }
        versions.add(line);
        if (check != null) {
            unchecked.add(line);
            uncheckedBytes += Batch.size(line);
        }
        if (settings.order() == Order.PER_KEY) {
            addToItsKey(line);
        } else {
            addInOrder(line);
        }
        openEvents++;
        openBytes += Batch.size(line);
        if (openEvents >= OPEN_EVENTS_MAX
                || openBytes >= OPEN_BYTES_MAX
                || inOrder.size() >= IN_ORDER_TRANSACTIONS_MAX) {
            sendAll();
        }
    }

    private void addToItsKey(InputEvent line) throws InterruptedException {
        Batch batch = open.get(line.partitionKey());
        if (batch != null
                && (batch.isFull(settings.batchEvents(), line) || batch.has(line.event().id()))) {
            open.remove(line.partitionKey());
            send(batch);
        }
        open.computeIfAbsent(line.partitionKey(), Batch::new).add(line);
    }

    private void addInOrder(InputEvent line) throws InterruptedException {
        if (!idsInOrder.add(line.event().id())) {
            sendAll();
            idsInOrder.add(line.event().id());
        }
        if (inOrder.isEmpty()
                || !inOrder.getLast().partitionKey().equals(line.partitionKey())
                || inOrder.getLast().isFull(settings.batchEvents(), line)) {
            inOrder.add(new Batch(line.partitionKey()));
        }
        inOrder.getLast().add(line);
    }

    /// {@return whether an earlier event of a dry run has the same id} Notes it as a duplicate, or
    /// as refused.
    private boolean isRepeated(InputEvent line) {
        String id = line.event().id().toString();
        EventData content =
                source.hasResentEvents() ? line.event().withMetadata(new byte[0]) : line.event();
        boolean isNewContent =
                seen.countAndAdd(
                                id,
                                HexFormat.of()
                                        .formatHex(
                                                hasher.hash(
                                                        line.partitionKey(),
                                                        line.stream(),
                                                        content,
                                                        null)),
                                "content")
                        == 0;
        if (seen.countAndAdd(id, line.partitionKey()) == 0) {
            return false;
        }
        if (isNewContent) {
            refusals.add(line.number(), "an earlier event with other content has the id " + id);
        } else {
            repeatedInDryRun++;
        }
        return true;
    }

    private void sendAll() throws InterruptedException {
        if (!inOrder.isEmpty()) {
            versions.await();
            inOrder.forEach(this::countSent);
            ordered.send(List.copyOf(inOrder));
            inOrder.clear();
            idsInOrder.clear();
        }
        for (Batch batch : open.sequencedValues()) {
            send(batch);
        }
        open.clear();
    }

    private void send(Batch batch) throws InterruptedException {
        versions.await();
        countSent(batch);
        sender.send(batch, false);
    }

    private void countSent(Batch batch) {
        openEvents -= batch.lines().size();
        openBytes -= batch.bytes();
        transactions++;
    }
}
