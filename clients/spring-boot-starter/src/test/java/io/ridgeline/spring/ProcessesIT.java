package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.process.OnEvent;
import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.adapter.process.OnTimer;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.adapter.process.Processes;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.testkit.RidgelineTest;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

/// A process as a bean, on the test kit.
@SpringBootTest
@RidgelineTest
class ProcessesIT {
    private static final Duration MONTH = Duration.ofDays(30);

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Checkouts.class)
    static class Application {}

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

    private static List<String> types(RidgelineClient client, String stream) {
        return client.read(Source.stream(stream)).linearizable().stream()
                .map(RecordedEvent::type)
                .toList();
    }

    @Test
    void keyAfterPassesOverOtherStreamsWithoutReadingThem(TestStore store) {
        RidgelineClient client = store.client();
        client.append("bank").event("Placed", "[1]").send();
        client.append("order-1").event("Placed", "{}").send();
        client.append("bank").event("Paid", "{\"order\":1}").send();
        store.awaitIdle();

        assertThat(types(client, "order-1")).containsExactly("Placed", "Shipped");
    }

    /// The repeat has the same process, and an empty store.
    @RepeatedTest(2)
    void anUnpaidOrderIsCancelledAfterThirtyDays(TestStore store, @Autowired Processes processes) {
        RidgelineClient client = store.client();
        client.append("order-1").event("Placed", "{}").send();
        client.append("order-2").event("Placed", "{}").send();
        client.append("bank").event("Paid", "{\"order\":1}").send();
        store.awaitIdle();
        assertThat(processes.load(Checkout.class, "1").hasEnded()).isTrue();
        assertThat(processes.load(Checkout.class, "2").hasEnded()).isFalse();

        store.advance(MONTH);
        store.awaitIdle();

        assertThat(types(client, "order-1")).containsExactly("Placed", "Shipped");
        assertThat(types(client, "order-2")).containsExactly("Placed", "Cancelled");
    }
}
