package io.ridgeline.benchmarks.features;

import static io.ridgeline.benchmarks.features.EventTable.INSERT;
import static io.ridgeline.benchmarks.features.Rows.CALLERS;

import io.ridgeline.benchmarks.features.Rows.Work;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Query;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedDecisions;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;

/// The rows for the ways in which the Java client writes.
record CommandRows(Rows rows, Stores stores, Inputs inputs, EventTable table) {
    private static final int WARM_UP_COMMANDS = 120_000;
    private static final int SNAPSHOT_INTERVAL = 100;
    private static final String SCHEMA =
            """
            {"type": "object", "required": ["customer", "lines"], "properties": {
              "customer": {"type": "string"},
              "lines": {"type": "array", "items": {"type": "object", "required": ["sku", "cents"],
                "properties": {"sku": {"type": "string"}, "cents": {"type": "integer"}}}}}}
            """;

    CommandRows(Rows rows, Stores stores) {
        this(rows, stores, stores.inputs(), stores.table());
    }

    /// Runs the same commands on both stores, so that the JVMs compile their code.
    void warmUp() throws Exception {
        Work ours =
                caller ->
                        stores.uncached()
                                .execute(inputs.own("warm", caller, 16_000), stores::decide);
        Work theirs = caller -> table.append(inputs.own("warm", caller, 16_000), inputs.order());
        for (Work side : List.of(ours, theirs)) {
            Rows.repeat(WARM_UP_COMMANDS, CALLERS, side);
            Rows.repeat(WARM_UP_COMMANDS / 40, 1, side);
        }
    }

    void commands() throws Exception {
        IntFunction<String> cart = caller -> inputs.own("cart", caller, inputs.scaled(160));
        Work insert = caller -> table.append(cart.apply(caller), inputs.order());
        Work execute = caller -> stores.execute(cart.apply(caller));
        rows.rates("typed `execute`", "INSERT", execute, insert, CALLERS, 1);
        Work withId =
                caller ->
                        stores.totals()
                                .withCommandId(Inputs.unique(""))
                                .execute(cart.apply(caller), stores::decide);
        rows.rates("`execute` with a command id", "INSERT", withId, insert, CALLERS, 1);
        snapshots();
        schemas();
    }

    private void snapshots() throws Exception {
        stores.fill("long", "", CALLERS, inputs.scaled(1_000));
        String prefix = inputs.prefix("long");
        TypedAggregates<Shop.LastLines, Shop.Event> aggregates =
                stores.events()
                        .aggregates(new Shop.LastLines(List.of()), Shop.LastLines::apply)
                        .snapshots(Shop.LastLines.class, 1)
                        .build();
        Shop.LastLines[] states = new Shop.LastLines[CALLERS];
        Rows.inParallel(
                CALLERS, caller -> states[caller] = aggregates.load(prefix + caller).state());
        int[] commands = new int[CALLERS];
        Work theirs =
                caller -> {
                    Shop.Ordered order = inputs.order();
                    states[caller] = states[caller].apply(order);
                    table.append(prefix + caller, order);
                    if (++commands[caller] % SNAPSHOT_INTERVAL == 0) {
                        table.update(
                                EventTable.STORE_STATE, prefix + caller, Shop.text(states[caller]));
                    }
                };
        rows.rates(
                "`execute`, a state of 100 KB with snapshots",
                "INSERT, and the state after each 100",
                caller -> aggregates.execute(prefix + caller, stores::decide),
                theirs,
                CALLERS,
                1);
    }

    private void schemas() throws Exception {
        stores.client().schemas().register("Checked", SchemaDefinition.jsonSchema(SCHEMA));
        Function<String, Work> appends = type -> _ -> appendPlain(type, Shop.json(inputs.order()));
        rows.rates(
                "append with a checked schema",
                "an append without one",
                appends.apply("Checked"),
                appends.apply("Unchecked"),
                CALLERS);
    }

    private void appendPlain(String type, byte[] data) {
        stores.client()
                .append(Inputs.unique(inputs.prefix("plain")))
                .event(EventData.of(type, "application/json", data))
                .send();
    }

    /// A decision appends an event with another tag, so that the number of matches stays the same.
    void decisions() throws Exception {
        for (int matches : new int[] {20, inputs.scaled(1_000)}) {
            String category = "tagged" + matches;
            int tags = inputs.scaled(16_000) / matches;
            stores.fill(category, "shop", tags, matches);
            IntFunction<String> tag = caller -> inputs.own(category, caller, tags);
            Work theirs =
                    caller ->
                            table.transaction(sql -> {
                                String customer = tag.apply(caller);
                                EventTable.update(
                                        sql, "select pg_advisory_xact_lock(hashtext(?))", customer);
                                String where = "where customer = ? order by position";
                                Rows.require(
                                        matches, EventTable.fold(sql, where, customer).orders());
                                EventTable.update(sql, INSERT, stores.insertFirst("decided"));
                            });
            rows.rates(
                    matches == 20
                            ? "decision on 20 tagged events"
                            : "decision on many tagged events",
                    "advisory lock, SELECT, INSERT",
                    decisions(stores, tag, matches),
                    theirs,
                    matches == 20 ? new int[] {CALLERS, 1} : new int[] {1});
        }
    }

    /// {@return decisions on the events with a tag}
    static Work decisions(Stores stores, IntFunction<String> tag, int matches) {
        TypedDecisions<Shop.Total, Shop.Event> decisions =
                stores.events().decisions("shop", Shop.ZERO, Shop.Total::apply);
        return caller -> {
            Query query = Query.tags("customer", tag.apply(caller));
            String stream = Inputs.unique(stores.inputs().prefix("decided"));
            Rows.require(
                    matches, decisions.execute(query, stream, stores::decide).state().orders());
        };
    }

    void transactions() throws Exception {
        Work inserts =
                _ ->
                        table.transaction(sql -> {
                            EventTable.update(sql, INSERT, stores.insertFirst("from"));
                            EventTable.update(sql, INSERT, stores.insertFirst("to"));
                        });
        String baseline = "two INSERTs in a transaction";
        Work across =
                _ ->
                        stores.client()
                                .appendAcross(stores.appendFirst("from"), stores.appendFirst("to"))
                                .send();
        rows.rates("transaction over two keys", baseline, across, inserts, CALLERS, 1);
        int accounts = inputs.scaled(160);
        Work typed =
                caller -> {
                    String from = inputs.own("payer", caller, accounts);
                    String to = inputs.own("payee", caller, accounts);
                    stores.typed()
                            .transaction(transaction -> {
                                transaction.execute(stores.totals(), from, stores::decide);
                                transaction.execute(stores.totals(), to, stores::decide);
                            });
                };
        rows.rates("typed `transaction` over two keys", baseline, typed, inserts, 1);
    }

    void largeEvents() throws Exception {
        for (int kib : new int[] {16, 512}) {
            Shop.Ordered order = inputs.order("c", kib * 31 / 3);
            String stream = inputs.prefix("large") + kib;
            Work execute = _ -> stores.totals().execute(stream, _ -> List.of(order));
            Work insert = _ -> table.append(stream, order);
            execute.run(0);
            insert.run(0);
            rows.rates("`execute`, an event of " + kib + " KiB", "INSERT", execute, insert, 1);
            byte[] data = Shop.json(order);
            rows.rates(
                    "plain append of " + kib + " KiB",
                    "INSERT",
                    _ -> appendPlain(Shop.TYPE, data),
                    _ -> table.update(INSERT, UUID.randomUUID(), Inputs.unique(""), 0, "c", data),
                    1);
            rows.rates(
                    "plain read of " + kib + " KiB",
                    "SELECT",
                    _ ->
                            Rows.require(
                                    1,
                                    stores.client().read(Source.stream(stream)).first().stream()
                                            .count()),
                    _ -> Rows.require(1, table.read("where stream = ? and version = 0", stream)),
                    1);
        }
    }
}
