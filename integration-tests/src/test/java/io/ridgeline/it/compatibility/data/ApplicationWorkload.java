package io.ridgeline.it.compatibility.data;

import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/// A shop with a process, a projection in the cluster order and a fold by stream.
final class ApplicationWorkload implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);

    sealed interface OrderEvent {}

    record Placed(int total) implements OrderEvent {}

    record Paid(int amount) implements OrderEvent {}

    sealed interface CheckoutEvent {}

    record Opened(int total) implements CheckoutEvent {}

    record PartlyPaid(int amount) implements CheckoutEvent {}

    record PaymentDue() implements CheckoutEvent {}

    record Confirmed() implements CheckoutEvent {}

    record Expired() implements CheckoutEvent {}

    record Checkout(int due, boolean hasEnded) implements ProcessState<Checkout, CheckoutEvent> {
        @Override
        public Checkout apply(CheckoutEvent event) {
            return switch (event) {
                case Opened opened -> new Checkout(due + opened.total(), false);
                case PartlyPaid paid -> new Checkout(due - paid.amount(), false);
                case Confirmed _ -> new Checkout(0, true);
                case Expired _, PaymentDue _ -> new Checkout(due, true);
            };
        }
    }

    /// The state of the fold, which shows any event that is missing or repeated.
    record History(List<String> events) {}

    /// The calls of the handlers of the process, as the key and the event.
    final Queue<String> handled = new ConcurrentLinkedQueue<>();

    /// The events that the projection has got, as the stream and the event.
    final Queue<String> projected = new ConcurrentLinkedQueue<>();

    /// The events that the fold has got.
    final Queue<OrderEvent> folded = new ConcurrentLinkedQueue<>();

    final ProcessRunner<Checkout, CheckoutEvent> checkouts;
    final ReadModel journal;
    final Fold<History> histories;
    private final RidgelineClient client;

    /// Starts the shop.
    ApplicationWorkload(RidgelineClient client, String databaseUrl) {
        this.client = client;
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(databaseUrl);
        checkouts = ProcessRunner.builder(client, checkout()).build().start();
        journal =
                ReadModel.builder(client, database, "journal", 1)
                        .streamPrefix("order-")
                        .timeout(PATIENCE)
                        .tablesSql("CREATE TABLE journal (line serial PRIMARY KEY, entry text)")
                        .on(
                                OrderEvent.class,
                                (event, recorded, sql) -> {
                                    String entry = recorded.stream() + " " + event;
                                    projected.add(entry);
                                    sql.update("INSERT INTO journal (entry) VALUES (?)", entry);
                                })
                        .ignoreErasures()
                        .build()
                        .start();
        histories =
                ReadModel.builder(client, database, "histories", 2)
                        .streamPrefix("order-")
                        .timeout(PATIENCE)
                        .byStream()
                        .fold(OrderEvent.class, History.class, new History(List.of()), this::fold)
                        .start();
    }

    /// Takes the server, and the URL of the database.
    public static void main(String[] arguments) {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            try (ApplicationWorkload shop = new ApplicationWorkload(client, arguments[1])) {
                append(client, "paid", new Placed(10));
                append(client, "unpaid", new Placed(20));
                append(client, "half", new Placed(30));
                append(client, "paid", new Paid(10));
                append(client, "half", new Paid(15));
                shop.catchUp();
            }
            // These wait for the next start.
            append(client, "half", new Paid(15));
            append(client, "new", new Placed(40));
        }
    }

    static void append(RidgelineClient client, String order, OrderEvent event) {
        TypedClient.of(client)
                .events(OrderEvent.class)
                .append("order-" + order, List.of(event))
                .send();
    }

    /// Waits until all events so far are handled.
    void catchUp() {
        for (String job : List.of("router", "decisions", "handlers")) {
            client.group("checkout." + job).await(Position.START, PATIENCE);
        }
        journal.after(Position.START);
        histories.after(Position.START);
    }

    private ProcessDefinition<Checkout, CheckoutEvent> checkout() {
        return ProcessDefinition.builder("checkout", CheckoutEvent.class, new Checkout(0, false))
                .streamPrefix("order-")
                .onInputByStream(OrderEvent.class, "order-", ApplicationWorkload::decide)
                .onTimer(PaymentDue.class, (_, _) -> Changes.of(new Expired()))
                .onEvent(CheckoutEvent.class, (event, key, _) -> handled.add(key + " " + event))
                .build();
    }

    private static Changes<CheckoutEvent> decide(Checkout state, OrderEvent input) {
        return switch (input) {
            case Placed placed ->
                    Changes.of(
                            new Opened(placed.total()),
                            TypedTimer.after("payment", Duration.ofDays(36_000), new PaymentDue()));
            case Paid paid when paid.amount() < state.due() ->
                    Changes.of(new PartlyPaid(paid.amount()));
            case Paid _ -> Changes.of(new Confirmed());
        };
    }

    private History fold(History history, OrderEvent event) {
        folded.add(event);
        return new History(
                Stream.concat(history.events().stream(), Stream.of(event.toString())).toList());
    }

    @Override
    public void close() {
        histories.close();
        journal.close();
        checkouts.close();
    }
}
