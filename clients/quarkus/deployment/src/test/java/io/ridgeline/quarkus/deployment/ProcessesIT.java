package io.ridgeline.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.QuarkusUnitTest;
import io.ridgeline.adapter.process.OnEvent;
import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.adapter.process.OnTimer;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.adapter.process.Processes;
import io.ridgeline.client.EventData;
import io.ridgeline.client.MetadataProvider;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A process as a bean without a scope of its own.
class ProcessesIT {
    private static final Duration MONTH = Duration.ofDays(30);

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION =
            new QuarkusUnitTest()
                    .withEmptyApplication()
                    .overrideConfigKey("quarkus.http.test-port", "0")
                    .overrideConfigKey("quarkus.ridgeline.propagate", "user");

    @Inject RidgelineClient client;
    @Inject Processes processes;

    sealed interface OrderEvent {}

    record Placed() implements OrderEvent {}

    record Paid(int order) implements OrderEvent {}

    sealed interface Event {}

    record PaymentDue() implements Event {}

    record Closed(boolean isPaid) implements Event {}

    record Checkout(boolean hasEnded) implements ProcessState<Checkout, Event> {
        Checkout() {
            this(false);
        }

        @Override
        public Checkout apply(Event event) {
            return new Checkout(true);
        }
    }

    @ProcessManager(
            name = "checkout",
            state = Checkout.class,
            streamPrefixes = {"order-", "bank"})
    static class Checkouts {
        private final RidgelineClient client;

        Checkouts(RidgelineClient client) {
            this.client = client;
        }

        @OnInput(keyAfter = "order-")
        Changes<Event> on(Checkout state, Placed input) {
            return Changes.ofTimer(TypedTimer.after("payment", MONTH, new PaymentDue()));
        }

        @OnInput(key = "order")
        Changes<Event> on(Checkout state, Paid input) {
            return Changes.of(new Closed(true));
        }

        @OnTimer
        Changes<Event> on(Checkout state, PaymentDue timer) {
            return Changes.of(new Closed(false));
        }

        @OnEvent
        void on(Closed event, String order, RecordedEvent recorded) {
            String type = event.isPaid() ? "Shipped" : "Cancelled";
            client.append("order-" + order)
                    .event(EventData.json(type, "{}").withId(recorded.id()))
                    .send();
        }
    }

    @Singleton
    static class Users implements MetadataProvider {
        @Override
        public Map<String, String> metadata() {
            return Map.of("user", "ann");
        }
    }

    @Test
    void aBeanProvidesTheMetadata() {
        client.aggregates(0, (count, event) -> count)
                .build()
                .execute("audited", count -> List.of(EventData.json("Changed", "{}")));

        assertThat(client.read(Source.stream("audited")).first().orElseThrow().tags())
                .containsExactly(new Tag("metadata.user", "ann"));
    }

    private static List<String> types(RidgelineClient client, String stream) {
        return client.read(Source.stream(stream)).linearizable().stream()
                .map(RecordedEvent::type)
                .toList();
    }

    private void catchUp() {
        for (String job : List.of("router", "decisions", "handlers")) {
            client.group("checkout." + job).await(Position.START, Duration.ofMinutes(1));
        }
    }

    @Test
    void anUnpaidOrderIsCancelledWhenItsTimerFires() {
        client.append("order-1").event("Placed", "{}").send();
        client.append("order-2").event("Placed", "{}").send();
        client.append("bank").event("Paid", "{\"order\":1}").send();
        catchUp();
        assertThat(processes.load(Checkout.class, "1").hasEnded()).isTrue();

        assertThat(client.timers().list().stream()).singleElement().matches(client.timers()::fire);
        catchUp();

        assertThat(types(client, "order-1")).containsExactly("Placed", "Shipped");
        assertThat(types(client, "order-2")).containsExactly("Placed", "Cancelled");
    }
}
