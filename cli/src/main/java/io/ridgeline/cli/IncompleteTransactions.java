package io.ridgeline.cli;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.TransactionTag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The transactions over several keys of which a cluster has only some events.
final class IncompleteTransactions {
    /// The partition key of each event that was found.
    private final Map<TransactionTag, List<String>> found = new LinkedHashMap<>();

    private IncompleteTransactions() {}

    /// Reads all events.
    static IncompleteTransactions find(RidgelineClient client) {
        IncompleteTransactions incomplete = new IncompleteTransactions();
        try (EventIterator events = client.read(Source.all()).linearizable().iterator()) {
            events.forEachRemaining(incomplete::add);
        }
        return incomplete;
    }

    private void add(RecordedEvent event) {
        TransactionTag.of(event)
                .ifPresent(transaction -> {
                    List<String> keys = found.computeIfAbsent(transaction, _ -> new ArrayList<>(2));
                    keys.add(event.partitionKey());
                    if (keys.size() == transaction.events()) {
                        found.remove(transaction);
                    }
                });
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    List<Map<String, Object>> toJson() {
        List<Map<String, Object>> all = new ArrayList<>();
        found.forEach((transaction, keys) ->
                all.add(
                        new TreeMap<>(
                                Map.of(
                                        "transaction",
                                        transaction.id(),
                                        "missingEvents",
                                        transaction.events() - keys.size(),
                                        "presentKeys",
                                        keys.stream().distinct().toList()))));
        return all;
    }

    void print(Terminal terminal) {
        if (isEmpty()) {
            return;
        }
        Table table = new Table("incomplete transaction", "missing events", "present keys");
        found.forEach((transaction, keys) ->
                table.row(
                        transaction.id(),
                        Integer.toString(transaction.events() - keys.size()),
                        String.join(", ", new TreeSet<>(keys))));
        table.lines(terminal.outStyle()).forEach(terminal::line);
        terminal.line(
                "Unless their events were trimmed or skipped, repeat these transactions with the same event ids, which adds the missing parts.");
    }
}
