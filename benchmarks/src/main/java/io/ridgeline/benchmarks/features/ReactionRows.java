package io.ridgeline.benchmarks.features;

import static io.ridgeline.benchmarks.features.EventTable.INSERT;

import io.ridgeline.benchmarks.features.Rows.Unit;
import io.ridgeline.benchmarks.features.Rows.Work;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.Changes;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.postgresql.PGConnection;

/// The rows for whatever reacts to events: read models, processes, subscribers and groups.
///
/// @param models a server without a standby, for the tables of read models
record ReactionRows(
        Rows rows,
        Stores stores,
        Inputs inputs,
        RidgelineClient client,
        EventTable table,
        EventTable models) {
    private static final String TOTALS = "create table totals(id text primary key, cents bigint)";
    private static final String ADD =
            "insert into totals values (?, ?) on conflict (id) do update set cents = totals.cents + excluded.cents";
    private static final String CENTS = "select cents from totals where id = ?";
    private static final int FOLDED_EVENTS = 20;
    private static final int EVENTS_PER_BATCH = 1_000;

    ReactionRows(Rows rows, Stores stores, EventTable models) {
        this(rows, stores, stores.inputs(), stores.client(), stores.table(), models);
    }

    void readModels() throws Exception {
        ownWrites();
        rebuild();
        stores.deleteGroups();
    }

    private void ownWrites() throws Exception {
        table.update(TOTALS);
        String prefix = inputs.prefix("model");
        try (ReadModel model =
                ReadModel.builder(client, models.pool(), "totals", 1)
                        .streamPrefix(prefix)
                        .tablesSql(TOTALS)
                        .ignoreErasures()
                        .on(
                                Shop.Ordered.class,
                                (order, recorded, sql) ->
                                        sql.batch(
                                                ADD,
                                                recorded.stream(),
                                                Shop.firstLine(order).cents()))
                        .build()
                        .start()) {
            Work ours =
                    caller -> {
                        String stream = prefix + caller;
                        List<Long> found =
                                model.after(stores.execute(stream))
                                        .query(CENTS, row -> row.getLong(1), stream);
                        Rows.require(1, found.size());
                    };
            Work theirs = caller -> writeAndRead(prefix + caller);
            String work = "command, `after`, `query`";
            String baseline = "event and row in a transaction, SELECT";
            rows.rates(work, baseline, ours, theirs, Rows.CALLERS);
            rows.latencies(work, baseline, ours, theirs);
            rows.rates(
                    "`query` on an idle model",
                    "SELECT",
                    _ -> model.query(CENTS, row -> row.getLong(1), prefix + 0),
                    _ -> table.query(CENTS, row -> row.getLong(1), prefix + 0),
                    1);
        }
    }

    private void writeAndRead(String stream) throws Exception {
        Shop.Ordered order = inputs.order();
        table.transaction(sql -> {
            EventTable.update(sql, INSERT, table.next(stream, order));
            EventTable.update(sql, ADD, stream, Shop.firstLine(order).cents());
        });
        table.query(CENTS, row -> row.getLong(1), stream);
    }

    private void rebuild() throws Exception {
        int streams = inputs.scaled(2_800);
        stores.fill("fold", "", streams, FOLDED_EVENTS);
        String prefix = inputs.prefix("fold");
        int events = streams * FOLDED_EVENTS;
        rows.job(
                "rebuild of a fold",
                "SELECT, and upserts after each 1,000 events",
                Unit.EVENTS,
                Rows.once(events, _ -> fold(prefix)),
                Rows.once(events, _ -> foldByHand(prefix)));
    }

    private void fold(String prefix) throws InterruptedException {
        try (var fold =
                ReadModel.builder(client, models.pool(), Inputs.unique("f"), 1)
                        .streamPrefix(prefix)
                        .fold(Shop.Event.class, Shop.Total.class, Shop.ZERO, Shop.Total::apply)
                        .start()) {
            for (int waits = 0; waits < 60_000 && !fold.status().isReady(); waits++) {
                Thread.sleep(5);
            }
            Rows.require(FOLDED_EVENTS, fold.get(prefix + 0).orElseThrow().orders());
        }
    }

    private void foldByHand(String prefix) throws Exception {
        Map<String, Shop.Total> all = new HashMap<>();
        Map<String, Shop.Total> changed = new HashMap<>();
        models.update("truncate state");
        String select = EventTable.SELECT + "where stream like '" + prefix + "%' order by position";
        table.query(
                select,
                row -> {
                    String stream = row.getString(2);
                    Shop.Total total =
                            all.getOrDefault(stream, Shop.ZERO).apply(EventTable.decode(row));
                    all.put(stream, total);
                    changed.put(stream, total);
                    if (row.getRow() % EVENTS_PER_BATCH == 0 || row.isLast()) {
                        models.batch(
                                EventTable.STORE_STATE,
                                changed.entrySet().stream()
                                        .map(state ->
                                                new Object[] {
                                                    state.getKey(), Shop.text(state.getValue())
                                                })
                                        .toList());
                        changed.clear();
                    }
                });
    }

    void processes() throws Exception {
        Semaphore done = new Semaphore(0);
        Consumer<RecordedEvent> effect =
                cause -> {
                    stores.totals()
                            .withCommandId(cause.id().toString())
                            .execute(inputs.prefix("effect") + cause.id(), stores::decide);
                    done.release();
                };
        String prefix = inputs.prefix("input");
        var checkout =
                ProcessDefinition.builder(
                                "checkout", Shop.CheckoutEvent.class, new Shop.Checkout(false))
                        .streamPrefix(prefix)
                        .onInputByStream(
                                Shop.Ordered.class,
                                prefix,
                                (_, order) -> Changes.of(new Shop.Confirmed(order.reference())))
                        .onEvent(Shop.Confirmed.class, (_, _, recorded) -> effect.accept(recorded))
                        .build();
        GroupHandler direct = stores.events().forGroup((_, recorded) -> effect.accept(recorded));
        try (var _ = ProcessRunner.builder(client, checkout).build().start();
                var _ =
                        client.group("direct")
                                .streamPrefix(inputs.prefix("direct"))
                                .shared()
                                .concurrency(4)
                                .from(GroupStart.END)
                                .start(direct)) {
            int count = 1_000;
            String baseline = "a group with the same handler";
            rows.warm(
                    "inputs of a process",
                    baseline,
                    Unit.EVENTS,
                    Rows.once(count, causes("input", count, done)),
                    Rows.once(count, causes("direct", count, done)));
            rows.latencies(
                    "a process, from input to effect",
                    baseline,
                    causes("input", 1, done),
                    causes("direct", 1, done));
        }
        stores.deleteGroups();
    }

    /// {@return a call that appends events, and waits for their effects}
    private Work causes(String category, int count, Semaphore effects) {
        return _ -> {
            for (int i = 0; i < count; i++) {
                var _ = stores.appendFirst(category).sendAsync();
            }
            Rows.await(effects, count);
        };
    }

    void deliveries() throws Exception {
        Semaphore done = new Semaphore(0);
        String prefix = inputs.prefix("live");
        String baseline = "INSERT, NOTIFY, SELECT";
        try (Connection listener = table.pool().getConnection();
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            EventTable.update(listener, "listen events");
            Work append =
                    _ -> {
                        stores.appendFirst("live").send();
                        Rows.await(done, 1);
                    };
            Work notify = _ -> insertAndNotify(listener.unwrap(PGConnection.class), thread);
            try (Subscription subscription =
                    client.subscribe(Source.all())
                            .streamPrefix(prefix)
                            .fromEnd()
                            .start(stores.events().forSubscription((_, _) -> done.release()))) {
                var _ = subscription.position();
                rows.latencies("append to a subscriber", baseline, append, notify);
            }
            try (var _ =
                    client.group("live")
                            .streamPrefix(prefix)
                            .shared()
                            .from(GroupStart.END)
                            .start(stores.events().forGroup((_, _) -> done.release()))) {
                rows.latencies("append to a member of a group", baseline, append, notify);
            }
            EventTable.update(listener, "unlisten events");
        }
        stores.deleteGroups();
    }

    private void insertAndNotify(PGConnection listener, ExecutorService thread) throws Exception {
        Future<Integer> heard =
                thread.submit(() ->
                        table.read(
                                "where position = ?::bigint",
                                listener.getNotifications(60_000)[0].getParameter()));
        table.update(
                "with e as (%s returning position) select pg_notify('events', position::text) from e"
                        .formatted(INSERT),
                stores.insertFirst("live"));
        Rows.require(1, heard.get());
    }
}
