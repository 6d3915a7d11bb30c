package io.ridgeline.benchmarks.features;

import io.ridgeline.client.Append;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.ArrayList;
import java.util.List;

/// Ridgeline and its baseline, which get the same events.
record Stores(
        Inputs inputs,
        RidgelineClient client,
        TypedClient typed,
        TypedEvents<Shop.Event> events,
        TypedAggregates<Shop.Total, Shop.Event> totals,
        TypedAggregates<Shop.Total, Shop.Event> uncached,
        EventTable table) {
    private static final int EVENTS_PER_APPEND = 500;

    static Stores of(Inputs inputs, RidgelineClient client, EventTable table) {
        TypedClient typed = TypedClient.of(client);
        TypedEvents<Shop.Event> events = typed.events(Shop.Event.class);
        return new Stores(
                inputs,
                client,
                typed,
                events,
                events.aggregates(Shop.ZERO, Shop.Total::apply).build(),
                events.aggregates(Shop.ZERO, Shop.Total::apply).cacheSize(0).build(),
                table);
    }

    /// {@return the decision of every command}
    List<Shop.Ordered> decide(Object unusedState) {
        return List.of(inputs.order());
    }

    Position execute(String stream) {
        return totals.execute(stream, this::decide).position();
    }

    /// {@return an append to a new stream}
    Append appendFirst(String category) {
        return events.append(Inputs.unique(inputs.prefix(category)), List.of(inputs.order()));
    }

    /// {@return the arguments of an insert into a new stream}
    Object[] insertFirst(String category) {
        return EventTable.values(Inputs.unique(inputs.prefix(category)), 0, inputs.order());
    }

    /// Gives both stores the same streams. The tag of each event has the name of its stream.
    ///
    /// @param key the partition key; empty for the default
    void fill(String category, String key, int streams, int eventsEach) throws Exception {
        Rows.inParallel(
                Rows.CALLERS,
                caller -> {
                    for (int number = caller; number < streams; number += Rows.CALLERS) {
                        String stream = inputs.prefix(category) + number;
                        for (int left = eventsEach; left > 0; left -= EVENTS_PER_APPEND) {
                            appendToBoth(stream, key, Math.min(left, EVENTS_PER_APPEND));
                        }
                    }
                });
        table.update("analyze event");
    }

    private void appendToBoth(String stream, String key, int count) throws Exception {
        Append append = client.append(stream).partitionKey(key.isEmpty() ? stream : key);
        List<Object[]> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Shop.Ordered order = inputs.order(stream);
            append = append.event(events.encode(order));
            rows.add(table.next(stream, order));
        }
        append.send();
        table.batch(EventTable.INSERT, rows);
    }

    /// Deletes all groups, which would cost the later rows time.
    void deleteGroups() {
        client.groups().list().forEach(group -> client.groups().delete(group.name(), false));
    }
}
