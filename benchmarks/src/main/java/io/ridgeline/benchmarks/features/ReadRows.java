package io.ridgeline.benchmarks.features;

import static io.ridgeline.benchmarks.features.EventTable.OF_STREAM;

import io.ridgeline.benchmarks.features.Rows.Work;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// The rows for the reads of the Java client. They are linearizable, except for the typed load.
record ReadRows(Rows rows, Stores stores, Inputs inputs, RidgelineClient client, EventTable table) {
    ReadRows(Rows rows, Stores stores) {
        this(rows, stores, stores.inputs(), stores.client(), stores.table());
    }

    void reads() throws Exception {
        longStream();
        shortStreams();
    }

    private void longStream() throws Exception {
        int events = inputs.scaled(5_000);
        stores.fill("ledger", "", 1, events);
        String ledger = inputs.prefix("ledger") + 0;
        Work fold =
                _ -> {
                    try (Connection connection = table.pool().getConnection()) {
                        Rows.require(
                                events, EventTable.fold(connection, OF_STREAM, ledger).orders());
                    }
                };
        rows.rates(
                "typed load of a long stream",
                "SELECT",
                _ -> Rows.require(events, stores.uncached().load(ledger).state().orders()),
                fold,
                1);
        rows.rates(
                "the last 10 events of a long stream",
                "SELECT",
                _ ->
                        Rows.require(
                                10, count(client.read(Source.stream(ledger)).backward().limit(10))),
                _ -> Rows.require(10, table.read(OF_STREAM + " desc limit 10", ledger)),
                1);
    }

    private void shortStreams() throws Exception {
        int streams = inputs.scaled(1_000);
        stores.fill("listed", "", streams, 5);
        String prefix = inputs.prefix("listed");
        Supplier<String> stream = () -> prefix + Inputs.random(streams);
        rows.rates(
                "read of a stream with 5 events",
                "SELECT",
                _ -> Rows.require(5, count(client.read(Source.stream(stream.get())))),
                _ -> Rows.require(5, table.read(OF_STREAM, stream.get())),
                Rows.CALLERS);
        List<UUID> ourIds =
                client.read(Source.all()).streamPrefix(prefix).stream()
                        .map(RecordedEvent::id)
                        .toList();
        List<Object> theirIds = new ArrayList<>();
        String like = "from event where stream like '" + prefix + "%' ";
        table.query("select id " + like, row -> theirIds.add(row.getObject(1)));
        rows.rates(
                "lookup by id",
                "SELECT",
                _ -> Rows.require(1, client.get(any(ourIds)).stream().count()),
                _ -> Rows.require(1, table.read("where id = ?", any(theirIds))),
                1);
        String list =
                "select stream, max(version) " + like + "group by stream order by stream limit 100";
        rows.rates(
                "list of 100 streams",
                "SELECT with GROUP BY",
                _ -> Rows.require(100, client.streams(prefix, "", 100).streams().size()),
                _ -> table.query(list, row -> row.getString(1)),
                1);
    }

    private static int count(Read read) {
        return read.stream().toList().size();
    }

    private static <T> T any(List<T> values) {
        return values.get(Inputs.random(values.size()));
    }
}
