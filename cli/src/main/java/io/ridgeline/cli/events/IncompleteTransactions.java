package io.ridgeline.cli.events;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.TransactionTag;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The transactions over several keys of which a cluster has only some events.
public final class IncompleteTransactions {
    /// The partition key of each event that was found.
    private final Map<TransactionTag, List<String>> found;

    /// The creation time of each of these transactions.
    private final Map<TransactionTag, Instant> times = new HashMap<>();

    private long complete;

    /// @param found the partition key of each event that is present
    public IncompleteTransactions(Map<TransactionTag, List<String>> found) {
        this.found = new LinkedHashMap<>(found);
    }

    /// Reads all events.
    static IncompleteTransactions find(RidgelineClient client, Progress progress) {
        IncompleteTransactions incomplete = new IncompleteTransactions(Map.of());
        Position end;
        try (EventIterator events =
                client.read(Source.all()).processStreams().unordered().iterator()) {
            events.forEachRemaining(event -> {
                progress.add(1);
                TransactionTag.of(event)
                        .ifPresent(transaction -> incomplete.add(transaction, event));
            });
            end = events.position();
        }
        if (!incomplete.isEmpty()) {
            // The read has ended at another moment in each partition.
            try (EventIterator later =
                    client.read(Source.all()).processStreams().after(end).unordered().iterator()) {
                later.forEachRemaining(event ->
                        TransactionTag.of(event)
                                .filter(incomplete.found::containsKey)
                                .ifPresent(transaction -> incomplete.add(transaction, event)));
            }
        }
        if (!incomplete.isEmpty()) {
            incomplete.addErased(client);
        }
        return incomplete;
    }

    /// An erased event has lost its tag. The parts of a transaction have the same time, unless
    /// their writer chose others, so it counts for one transaction with its time.
    private void addErased(RidgelineClient client) {
        Map<Instant, List<TransactionTag>> byTime = new HashMap<>();
        times.forEach((transaction, time) ->
                byTime.computeIfAbsent(time, _ -> new ArrayList<>()).add(transaction));
        try (Stream<RecordedEvent> placeholders =
                client
                        .read(Source.all())
                        .processStreams()
                        .unordered()
                        .type(ReservedNames.SKIPPED_TYPE)
                        .stream()) {
            placeholders
                    .filter(RecordedEvent::isErased)
                    .forEach(event ->
                            byTime.getOrDefault(event.created(), List.of()).stream()
                                    .filter(found::containsKey)
                                    .findFirst()
                                    .ifPresent(transaction -> add(transaction, event)));
        }
    }

    private void add(TransactionTag transaction, RecordedEvent event) {
        List<String> keys = found.computeIfAbsent(transaction, _ -> new ArrayList<>(2));
        keys.add(event.partitionKey());
        times.putIfAbsent(transaction, event.created());
        if (keys.size() == transaction.events()) {
            found.remove(transaction);
            times.remove(transaction);
            complete++;
        }
    }

    /// {@return the tally of a check}
    CommandTally tally() {
        return CommandTally.of(
                "transactions over several keys are complete",
                complete + found.size(),
                missingEvents().stream()
                        .map(each -> new CommandTally.Shortfall(1, each.reason()))
                        .toList());
    }

    /// {@return the missing events of each transaction}
    public List<CommandTally.Shortfall> missingEvents() {
        List<CommandTally.Shortfall> missing = new ArrayList<>();
        found.forEach((transaction, keys) ->
                missing.add(
                        new CommandTally.Shortfall(
                                transaction.events() - keys.size(),
                                "transaction %s has only %d of its %d events, those of %s"
                                        .formatted(
                                                transaction.id(),
                                                keys.size(),
                                                transaction.events(),
                                                String.join(", ", new TreeSet<>(keys))))));
        return missing;
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    public List<JsonFields> toJson() {
        List<JsonFields> all = new ArrayList<>();
        found.forEach((transaction, keys) ->
                all.add(
                        new JsonFields()
                                .put("missingEvents", transaction.events() - keys.size())
                                .put("presentKeys", keys.stream().distinct().toList())
                                .put("transaction", transaction.id())));
        return all;
    }

    public void print(Terminal terminal) {
        if (isEmpty()) {
            return;
        }
        Table table = new Table("incomplete transaction", "missing events", "present keys");
        found.forEach((transaction, keys) ->
                table.row(
                        transaction.id(),
                        Integer.toString(transaction.events() - keys.size()),
                        String.join(", ", new TreeSet<>(keys))));
        terminal.print(table);
        terminal.line(
                "Unless their events were trimmed, skipped or erased, repeat these transactions with the same event ids, which adds the missing parts.");
    }
}
