package io.ridgeline.benchmarks.features;

import static io.ridgeline.benchmarks.features.Rows.CALLERS;

import io.ridgeline.benchmarks.calls.TephraConnection;
import io.ridgeline.benchmarks.features.Rows.Work;
import io.ridgeline.benchmarks.process.Tephra;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Source;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// The rows for a single node, whose baselines have no replica either.
record SingleNodeRows(Rows rows, Stores stores) {
    private static final int EVENTS = 20;
    private static final int WARM_UP_CALLS = 25_000;

    /// Measures a node that stores its events in the server of the baseline.
    void postgresStorage() throws Exception {
        Inputs inputs = stores.inputs();
        EventTable table = stores.table();
        int streams = inputs.scaled(4_480);
        stores.fill("stored", "", streams, EVENTS);
        Work ours =
                caller -> {
                    String stream = inputs.own("stored", caller, streams);
                    long version =
                            stores.client().read(Source.stream(stream)).stream()
                                    .toList()
                                    .getLast()
                                    .version();
                    stores.events()
                            .append(stream, List.of(inputs.order()))
                            .expect(Expect.version(version))
                            .send();
                };
        Work theirs =
                caller -> {
                    String stream = inputs.own("stored", caller, streams);
                    int version = table.read(EventTable.OF_STREAM, stream);
                    table.update(
                            EventTable.INSERT, EventTable.values(stream, version, inputs.order()));
                };
        compare("one node on PostgreSQL: load and append", "SELECT, INSERT", ours, theirs);
    }

    void decisionsBeside(Tephra tephra) throws Exception {
        Inputs inputs = stores.inputs();
        int tags = inputs.scaled(800);
        stores.fill("tagged", "shop", tags, EVENTS);
        List<TephraConnection> connections = tephra.connect(CALLERS);
        Rows.inParallel(
                CALLERS,
                caller -> {
                    for (int number = caller; number < tags; number += CALLERS) {
                        String tag = inputs.prefix("tagged") + number;
                        List<byte[]> events =
                                Stream.generate(() -> Shop.json(inputs.order(tag)))
                                        .limit(EVENTS)
                                        .toList();
                        connections.get(caller).append(tag, events);
                    }
                });
        IntFunction<String> tag = caller -> inputs.own("tagged", caller, tags);
        Work theirs =
                caller -> {
                    TephraConnection connection = connections.get(caller);
                    String customer = tag.apply(caller);
                    Shop.Total[] total = {Shop.ZERO};
                    long position =
                            connection.read(
                                    customer, data -> total[0] = total[0].apply(Shop.decode(data)));
                    Rows.require(EVENTS, total[0].orders());
                    Shop.Ordered order = inputs.order();
                    connection.appendIfUnchanged(
                            customer, position, order.customer(), Shop.json(order));
                };
        compare(
                "one node: decision on 20 tagged events",
                "Tephra",
                CommandRows.decisions(stores, tag, EVENTS),
                theirs);
    }

    private void compare(String work, String baseline, Work ours, Work theirs) throws Exception {
        Rows.repeat(WARM_UP_CALLS, CALLERS, ours);
        Rows.repeat(WARM_UP_CALLS, CALLERS, theirs);
        rows.rates(work, baseline, ours, theirs, CALLERS, 1);
    }
}
