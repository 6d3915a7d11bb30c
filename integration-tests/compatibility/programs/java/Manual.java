// The Java blocks of the last release's manual, with the declarations that they assume. The blocks that quote an example are in its
// folder. ProgramsIT compiles this file, and nothing runs it.
package manual;

import io.ridgeline.adapter.group.*;
import io.ridgeline.adapter.group.ConsumerGroup.Mode;
import io.ridgeline.adapter.local.*;
import io.ridgeline.adapter.process.*;
import io.ridgeline.adapter.process.testing.*;
import io.ridgeline.adapter.projection.*;
import io.ridgeline.client.*;
import io.ridgeline.client.process.*;
import io.ridgeline.client.projection.*;
import io.ridgeline.client.testing.*;
import io.ridgeline.client.typed.*;
import io.ridgeline.spring.*;
import io.ridgeline.spring.testcontainers.*;
import io.ridgeline.testkit.*;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import com.fasterxml.jackson.annotation.JsonAlias;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;

class Context {
    sealed interface CartEvent {}
    record ItemAdded(String item, int count) implements CartEvent {}
    record CheckedOut() implements CartEvent {}

    record Cart(int items) {
        static final Cart EMPTY = new Cart(0);

        Cart apply(CartEvent event) {
            return event instanceof ItemAdded added ? new Cart(items + added.count()) : EMPTY;
        }

        List<CartEvent> checkOut() {
            if (items == 0) throw new IllegalStateException("the cart is empty");
            return List.of(new CheckedOut());
        }
    }

    sealed interface OrderEvent {}
    record Placed() implements OrderEvent {}
    record Paid() implements OrderEvent {}
    record PaymentDue() implements OrderEvent {}
    record PaymentReceived(String order) {}
    record OrderPlaced(long total) {
        OrderPlaced() { this(0); }
    }

    interface Order {
        Changes<OrderEvent> place();
        Changes<OrderEvent> pay();
        List<OrderEvent> cancel();
    }

    RidgelineClient client;
    TypedEvents<CartEvent> events;
    TypedAggregates<Cart, CartEvent> carts;
    TypedAggregates<Order, OrderEvent> orders;
    TypedResult<Cart, CartEvent> result;
    RecordedEvent recorded;
    EventHandler handler;

    /// Stands for "…".
    static <T> T any() { return null; }
}

// README.md
class Readme extends Context {
    sealed interface CartEvent {}
    record ItemAdded(String item) implements CartEvent {}
    record CheckedOut() implements CartEvent {}

    record Cart(int items) {
        Cart apply(CartEvent event) { return new Cart(event instanceof ItemAdded ? items + 1 : 0); }
        List<CartEvent> checkOut() {
            if (items == 0) throw new IllegalStateException("the cart is empty");
            return List.of(new CheckedOut());
        }
    }

    void run() {
        var client = RidgelineClient.connect("localhost:8080");
        var carts = TypedClient.of(client).events(CartEvent.class).aggregates(new Cart(0), Cart::apply).build();
        carts.execute("cart-7", cart -> List.of(new ItemAdded("tea")));
        carts.execute("cart-7", Cart::checkOut);   // decides again if another writer was faster
    }
}

// adapters/README.md
class Adapters extends Context {
    void block1() throws Exception {
        try (LocalRidgeline store = LocalRidgeline.builder().start();
                RidgelineClient client = RidgelineClient.connect(store.servers())) {}
    }
}

// adapters/quarkus/README.md
class Quarkus extends Context {
    @ConsumerGroup(name = "tickets", mode = Mode.SHARED, types = "SeatReserved")
    void issue(RecordedEvent reserved) {}
}

// adapters/spring-boot-starter/README.md
class Spring extends Context {
    @Component
    class Reminders {
        @ConsumerGroup(name = "reminders", mode = Mode.SHARED, types = "BookLent")
        void remind(RecordedEvent event) {}
    }

    @Bean
    @ServiceConnection
    RidgelineContainer ridgeline() {
        return new RidgelineContainer("ridgeline");
    }
}

// adapters/testkit/README.md
class TestKit extends Context {
    TestStore store;

    @RidgelineTest(nodes = 3, settings = "ridgeline.partitions=8")
    class Annotated {}

    void block2() throws Exception {
        try (TestStore store = TestStore.builder().nodes(3).start()) {
            RidgelineClient client = store.client();   // or connect to store.servers()
        }
    }

    void block3() throws Exception {
        client.retention().set(RetentionRule.ofPrefix("log-").withMaxAge(Duration.ofDays(30)));
        client.append("log-1").event("Noted", "{}").send();
        store.advance(Duration.ofDays(30));   // the event is deleted now
    }

    void block4() throws Exception {
        store.crash(2);     // nodes are numbered from 1
        store.restart(2);   // with the same data and ports
    }
}

// docs/building/aggregates.md
class AggregatesPage extends Context {
    String idempotencyKey;

    void block2() throws Exception {
        TypedEvents<CartEvent> events = TypedClient.of(client).events(CartEvent.class);
        TypedAggregates<Cart, CartEvent> carts = events.aggregates(Cart.EMPTY, Cart::apply).build();

        carts.execute("cart-7", cart -> List.of(new ItemAdded("tea", 2)));
        carts.execute("cart-7", Cart::checkOut);
    }

    void block3() throws Exception {
        TypedResult<Cart, CartEvent> result = carts.execute("cart-8", cart -> List.of(new ItemAdded("tea", 2)));
        result.state();       // Cart[items=2]
        result.events();      // [ItemAdded[item=tea, count=2]]
        result.append();      // versions, ids and commit time; empty if the decision returned no events
        result.position();    // to wait until a projection or a consumer group has handled these events
    }

    void block4() throws Exception {
        carts.withCommandId(idempotencyKey).execute("cart-7", cart -> List.of(new ItemAdded("tea", 2)));
    }

    void block5() throws Exception {
        events.aggregates(Cart.EMPTY, Cart::apply).snapshots(Cart.class, 1).build();
    }
}

// docs/building/changing-events.md
class ChangingEvents extends Context {
    sealed interface CartEvent {}

    @Test
    void storedEventsStayReadable() {
        EventContract.of(CartEvent.class).verify(Path.of("src/test/resources/cart-events.json"));
    }

    @EventType("ItemAdded")
    record ArticleAdded(String item, int count) implements CartEvent {}

    record ItemAdded(@JsonAlias("article") String item, int count) implements CartEvent {}

    void block4() {
        @EventType(schema = 2)
        record ItemAdded(String article, int count) {}

        EventTypes.of(CartEvent.class).upcasting(
                Upcasters.builder()
                        .target("ItemAdded", 2)
                        .textStep("ItemAdded", 1, json -> json.replaceFirst("\"item\":", "\"article\":"))
                        .build());
    }
}

// docs/building/consumer-groups.md
class ConsumerGroups extends Context {
    void charge(RecordedEvent event) {}

    void block1() throws Exception {
        GroupMember member = client.group("billing").streamPrefix("order-").shared().start(event -> charge(event));
    }

    @ConsumerGroup(name = "billing", mode = Mode.SHARED, streamPrefixes = "order-")
    void charge(OrderPlaced event, RecordedEvent recorded) {}

    void block3() throws Exception {
        AppendResult result = client.append("account-7").event("Deposited", "500").send();
        client.group("balances").await(result.position(), Duration.ofSeconds(2));
    }
}

// docs/building/debugging.md
class Debugging extends Context {
    interface Log { void error(String format, Object... values); }
    Log log;

    void block1() throws Exception {
        try {
            carts.execute("cart-7", Cart::checkOut);
        } catch (RidgelineException e) {
            log.error("{}, outcome {}, {}", e.code(), e.outcome(), e.details(), e);
            throw e;
        }
    }
}

// docs/building/java-client.md
class JavaClient extends Context {
    sealed interface CartEvent {}
    record ItemAdded(String item, int count) implements CartEvent {}

    void run() {
        try (RidgelineClient client = RidgelineClient.connect("localhost:8080")) {
            TypedEvents<CartEvent> events = TypedClient.of(client).events(CartEvent.class);
            events.append("cart-7", List.of(new ItemAdded("tea", 2))).send();

            client.read(Source.stream("cart-7")).stream()
                    .forEach(recorded -> events.decode(recorded).ifPresent(System.out::println));
        }
    }

    void block2() throws Exception {
        RidgelineClient client =
                RidgelineClient.builder()
                        .servers("db1.example.org:8080")
                        .tls(Path.of("ca.pem"))          // or tls(), if the JVM trusts the authority
                        .token(System.getenv("RIDGELINE_TOKEN"))
                        .build();
    }
}

// docs/building/java-observability.md
class Observability extends Context {
    interface Invoice { List<CartEvent> issue(); }
    TypedAggregates<Invoice, CartEvent> invoices;

    void block1() throws Exception {
        try (var scope = Correlation.causedBy(recorded)) {
            invoices.execute("invoice-9", Invoice::issue);
        }
    }
}

// docs/building/plain-events.md
class PlainEvents extends Context {
    void block1() throws Exception {
        client.append("account-alice")
                .expect(Expect.noStream())
                .event(EventData.json("Deposited", "100"))
                .send();
    }
}

// docs/building/processes.md
class ProcessesPage extends Context {
    sealed interface CheckoutEvent {}
    record PaymentDue() implements CheckoutEvent {}
    record Confirmed() implements CheckoutEvent {}
    record Expired() implements CheckoutEvent {}

    record Checkout(boolean hasEnded) implements ProcessState<Checkout, CheckoutEvent> {
        Checkout() { this(false); }   // the state before the first input
        public Checkout apply(CheckoutEvent event) { return new Checkout(true); }
    }

    @ProcessManager(name = "checkout", state = Checkout.class, streamPrefixes = {"order-", "payment-"})
    class Checkouts {
        @OnInput(keyAfter = "order-") Changes<CheckoutEvent> on(Checkout state, OrderPlaced input) {
            return Changes.ofTimer(TypedTimer.after("payment", Duration.ofMinutes(15), new PaymentDue()));
        }
        @OnInput(key = "order") Changes<CheckoutEvent> on(Checkout state, PaymentReceived input) {
            return Changes.of(new Confirmed());
        }
        @OnTimer Changes<CheckoutEvent> on(Checkout state, PaymentDue timer) {
            return Changes.of(new Expired());
        }
        @OnEvent void on(Expired event, String order, RecordedEvent recorded) {
            orders.withCommandId(recorded.id().toString()).execute("order-" + order, Order::cancel);
        }
    }

    void block2() throws Exception {
        ProcessDefinition<Checkout, CheckoutEvent> checkout = ProcessDefinition.builder("checkout", CheckoutEvent.class, new Checkout())
                .streamPrefix("order-").streamPrefix("payment-")
                .onInputByStream(OrderPlaced.class, "order-", (state, placed) -> any())   // like keyAfter
                .onInput(PaymentReceived.class, (payment, recorded) -> payment.order(), (state, payment) -> any())
                .onTimer(PaymentDue.class, (state, timer) -> any())
                .onEvent(Expired.class, (event, order, recorded) -> any())
                .build();
        ProcessRunner<Checkout, CheckoutEvent> runner = ProcessRunner.builder(client, checkout).build().start();
    }
}

// docs/building/projections.md
class ProjectionsPage extends Context {
    ReadModels models;
    DataSource dataSource;
    Fold<Cart> carts;

    @Projection(name = "orders", version = 2, streamPrefixes = "order-", tables = "orders.sql")
    class Orders {
        @On void on(OrderPlaced event, RecordedEvent recorded, Tables sql) throws SQLException {
            sql.batch("INSERT INTO orders VALUES (?, ?)", recorded.stream(), event.total());
        }
        @OnErased void on(Erased notice, Tables sql) throws SQLException {
            sql.batch("DELETE FROM orders WHERE id = ?", notice.stream());
        }
    }

    void block2() throws Exception {
        ReadModel orders = models.of(Orders.class);
        orders.after(result.position()).query("SELECT total FROM orders WHERE id = ?", row -> row.getLong(1), "order-7");
    }

    void block3() throws Exception {
        ReadModel orders = ReadModel.builder(client, dataSource, "orders", 2)
                .streamPrefix("order-").tables("orders.sql")
                .on(OrderPlaced.class, (event, recorded, sql) -> any())
                .onErased((notice, sql) -> any())
                .build().start();
    }

    @Bean Fold<Cart> carts(ReadModels models) {
        return models.builder("carts", 1).streamPrefix("cart-").fold(CartEvent.class, Cart.class, Cart.EMPTY, Cart::apply);
    }

    void run() {
        Optional<Cart> cart = carts.after(result.position()).get("cart-7");
    }
}

// docs/building/reading.md
class Reading extends Context {
    BiFunction<String, CartEvent, Object> cache;
    List<CartEvent> changes;
    String stored;
    void saveTogether(List<CartEvent> changes, String position) {}

    void block1() throws Exception {
        try (EventIterator found = client.read(Source.stream("cart-7")).iterator()) {
            found.forEachRemaining(event -> System.out.println(event.type() + " " + event.dataText()));
        }
    }

    void block2() throws Exception {
        client.read(Source.all()).streamPrefix("cart-").type("CheckedOut").backward().limit(10).stream().toList();
    }

    void block3() throws Exception {
        Subscription subscription = client.subscribe(Source.all()).ordered().streamPrefix("cart-").name("cart-cache")
                .start(events.forSubscription((event, recorded) -> cache.apply(recorded.stream(), event)));
        subscription.done().whenComplete((ignored, failure) -> any());
    }

    void block4() throws Exception {
        client.subscribe(Source.all()).ordered().after(Position.parse(stored)).start(new EventHandler() {
            @Override public void onEvent(RecordedEvent recorded) {
                events.handle(recorded, (event, same) -> changes.add(event));
            }
            @Override public void onCheckpoint(Position position) {
                saveTogether(changes, position.toString());   // your database transaction
                changes.clear();
            }
        });
    }
}

// docs/building/schemas.md
class SchemasPage extends Context {
    interface Json { static Json parse(String text) { return any(); } Json put(String name, String value); }
    RecordedEvent event;

    void block1() throws Exception {
        Upcasters upcasters = Upcasters.builder()
                .target("OrderPlaced", 2)
                .textStep("OrderPlaced", 1, json -> Json.parse(json).put("channel", "web").toString())
                .build();
        client.subscribe(Source.all()).start(upcasters.before(handler));
        RecordedEvent current = upcasters.upcast(event);   // for reads
    }
}

// docs/building/several-streams.md
class SeveralStreams extends Context {
    TypedEvents<Enrolment> events;
    String address;

    sealed interface Enrolment {}
    record Subscribed(@EventTag("course") String course, @EventTag("student") String student) implements Enrolment {}

    void run() {
        TypedEvents<Enrolment> events = TypedClient.of(client).events(Enrolment.class);
        TypedDecisions<Integer, Enrolment> seats = events.decisions("university", 0, (taken, event) -> taken + 1);

        seats.execute(events.types().query(Subscribed.class).tag("course", "c1"), "course-c1", taken -> {
            if (taken == 10) throw new IllegalStateException("the course is full");
            return List.of(new Subscribed("c1", "s7"));
        });
    }

    void block2() throws Exception {
        Query subscribed = events.types().query(Subscribed.class);
        Query enrolment = subscribed.tag("course", "c1").or(subscribed.tag("student", "s7"));
    }

    void block3() throws Exception {
        client.append("user-7").partitionKey("users")
                .event(EventData.json("Registered", "{}").withTag("email", address))
                .expectNone(Query.tags("email", address), Position.START)
                .send();
    }

    void block4() throws Exception {
        client.append("seat-a1").partitionKey("show-hamlet").expect(Expect.noStream()).event("Reserved", "{}")
                .stream("seat-a2").expect(Expect.noStream()).event("Reserved", "{}")
                .send();
    }

    void block5() throws Exception {
        client.appendAcross(
                client.append("account-ann").expect(Expect.version(7)).event("Debited", "5"),
                client.append("account-bob").event("Credited", "5")).send();
    }
}

// docs/building/testing.md
class Testing extends Context {
    DecisionFixture<Order, OrderEvent> order;
    TestStore store;

    void block1() throws Exception {
        var cart = DecisionFixture.of(CartEvent.class, Cart.EMPTY, Cart::apply);

        cart.given(new ItemAdded("tea", 2)).when(Cart::checkOut).then(new CheckedOut());
        cart.when(Cart::checkOut).thenThrows(IllegalStateException.class);
    }

    void block2() throws Exception {
        order.whenWithTimers(Order::place).then(new Placed()).thenPending("payment");
        order.givenCommand(Order::place).whenTimePasses(Duration.ofDays(30)).then(new PaymentDue());
        order.givenCommand(Order::place).givenTimePassed(Duration.ofDays(30)).whenWithTimers(Order::pay).thenThrows(IllegalStateException.class);
    }

    class Block3 extends ProcessesPage {
        void run() {
            var placed = ProcessFixture.of(ProcessManagers.definitionOf(new Checkouts(), Checkout.class)).given(new OrderPlaced());

            placed.whenTimePasses(Duration.ofDays(30)).then(new Expired());
            placed.when(new PaymentReceived("7")).then(new Confirmed()).thenPending();   // no timer is left
        }
    }

    @RidgelineTest
    class CartTest {
        @Test
        void checksOut(RidgelineClient client, TestStore store) {
            client.append("cart-1").event("CheckedOut", "{}").send();
            store.awaitIdle();
        }
    }

    void block5() throws Exception {
        store.awaitIdle();                    // the process has set its timer
        store.advance(Duration.ofDays(30));   // the timer has fired
        store.awaitIdle();                    // the process has decided, and its handlers have run
    }

    @SpringBootTest
    @RidgelineTest
    class ShopTest {}
}

// docs/building/timers.md
class TimersPage extends Context {
    EventData placed;
    EventData paid;

    void block1() {
        orders.executeWithTimers("order-7", order -> Changes.of(new Placed(), TypedTimer.after("payment", Duration.ofMinutes(15), new PaymentDue())));
        orders.executeWithTimers("order-7", order -> Changes.of(new Paid(), TypedTimer.cancel("payment")));
    }

    void block2() throws Exception {
        client.append("order-7").event(placed).timer("payment", Duration.ofMinutes(15), "PaymentDue").send();
        client.append("order-7").expect(Expect.version(0)).event(paid).cancelTimer("payment").send();
    }
}

// docs/building/typed-events.md
class TypedEventsPage extends Context {
    void block1() {
        TypedEvents<CartEvent> events = TypedClient.of(client).events(CartEvent.class);
        events.append("cart-7", List.of(new ItemAdded("tea", 2))).send();
    }

    void block2() throws Exception {
        client.subscribe(Source.all()).streamPrefix("cart-").start(events.forSubscription((event, recorded) -> any()));
        client.group("orders").streamPrefix("cart-").start(events.forGroup((event, recorded) -> any()));
    }

    @ConsumerGroup(name = "orders", streamPrefixes = "cart-")
    void ship(CheckedOut event, RecordedEvent recorded) {}

    void block4() throws Exception {
        EventTypes<CartEvent> types = EventTypes.of(CartEvent.class).ignoring("CartViewed");
        TypedEvents<CartEvent> events = TypedClient.of(client).events(types);
    }
}

// docs/building/work-queues.md
class WorkQueues extends Context {
    void send(RecordedEvent event) {}

    void block1() throws Exception {
        client.group("mail").source(Source.stream("outbox")).byEvent().concurrency(8).start(event -> send(event));
    }
}

// docs/operating/monitoring.md
class MonitoringPage extends Context {
    Object named = client.subscribe(Source.all()).name("billing");
}

// docs/operating/tracing.md
class Tracing extends Context {
    String json;

    void block1(String key, String value) {
        Append append = client.append("orders-42").event("OrderPaid", json);
        Append it = append;
        if (key.equals("traceparent")) it.traceparent(value);
        if (key.equals("tracestate")) it.tracestate(value);
        append.send();
    }
}

// docs/reference/consumer-groups.md
class GroupsReference extends Context {
    String checkpoint;

    void block1() throws Exception {
        client.group("search").streamPrefix("order-").create();
        client.groups().advance("search", checkpoint);   // once your own checkpoint is stored
    }
}

// docs/reference/erasures.md
class ErasuresReference extends Context {
    void project(CartEvent event) {}
    void deleteRows(RecordedEvent notice) {}

    void block1() throws Exception {
        client.group("customers").erasureNotices().start(events.forGroup((event, recorded) -> project(event), notice -> deleteRows(notice)));
    }
}

// docs/reference/java-aggregates.md
class AggregatesReference extends Context {
    interface Account { Account NEW = any(); Account apply(RecordedEvent event); }
    interface Seats { Seats NONE = any(); Seats apply(RecordedEvent event); EventData subscribe(String course, String student); }
    SnapshotCodec<Account> codec;
    Query enrolment;

    void block1() throws Exception {
        events.aggregates(Cart.EMPTY, Cart::apply).snapshots(Cart.class, 1).build();           // typed events: the state as JSON
        client.aggregates(Account.NEW, Account::apply).snapshots("account-1", codec).build();  // any encoding
    }

    void block2() throws Exception {
        Decisions<Seats> seats = client.key("university").decisions(Seats.NONE, Seats::apply);
        Query enrolment = Query.tags("course", "c1").or(Query.tags("student", "s7")).types("StudentSubscribed");
        seats.execute(enrolment, "course-c1", state -> List.of(state.subscribe("c1", "s7")));
    }

    void block3() throws Exception {
        QueryResult seen = client.key("university").read(enrolment);
        // decide on seen.events()
        client.append("course-c1").partitionKey("university")
                .event(EventData.json("StudentSubscribed", "{}").withTag("course", "c1").withTag("student", "s7"))
                .expectNone(enrolment, seen.position())
                .send();    // or QueryConflictException: read and decide again
    }
}

// docs/reference/java-client.md
class ClientReference extends Context {
    String storedCheckpoint;
    long stored;
    void store(long offset) {}

    void block1() {
        WholeTransactions whole = WholeTransactions.resume(client, storedCheckpoint, any());
        client.subscribe(Source.all()).ordered().after(whole.start()).start(whole);
    }

    void block2() throws Exception {
        KeyOffsets offsets = client.key("university").offsets();    // keep it: it asks the server once for each partition
        client.subscribe(Source.key("university")).from(stored + 1).start(event -> store(offsets.of(event)));
    }
}

// docs/reference/ordering.md
class Ordering extends Context {
    RidgelineClient shop;
    RidgelineClient billing;

    void block1() throws Exception {
        long cause = shop.append("customer-7").event("Registered", "{}").send().lastOrdinal();
        billing.append("invoice-9").after(cause).event("Issued", "{}").send();
    }
}

// docs/reference/projections.md
class ProjectionsReference extends Context {
    interface Repository { List<Order> findByState(String state); }
    Repository repository;
    ReadModel orders;
    Position position;
    String OPEN;

    void block1() throws Exception {
        List<Order> open = orders.after(position).read(sql -> repository.findByState(OPEN));
    }
}

// docs/reference/spring-and-quarkus.md
class FrameworksReference extends Context {
    @ConsumerGroup(name = "billing", mode = Mode.SHARED, streamPrefixes = "order-", concurrency = 4)
    void charge(RecordedEvent event) {}

    @ConsumerGroup(name = "${billing.group:billing}", streamPrefixes = "${billing.prefixes}")
    void configured(RecordedEvent event) {}
}

// docs/reference/streams.md
class Streams extends Context {
    void block1() throws Exception {
        client.trim("sensor-7").keepLast(1_000).send();
    }
}
