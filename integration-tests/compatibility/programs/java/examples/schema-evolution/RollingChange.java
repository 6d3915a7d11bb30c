package com.example.orders;

import io.ridgeline.client.Compatibility;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Changes the event type OrderPlaced while both releases of a shop produce and consume it. */
public final class RollingChange {
    private static final String TYPE = "OrderPlaced";
    private static final int ORDERS = 100;

    private final RidgelineClient client;

    /** Each run has its own streams. */
    private final String prefix = "order-" + UUID.randomUUID() + "-";

    private RollingChange(RidgelineClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws Exception {
        try (RidgelineClient client = RidgelineClient.connect(arguments.length > 0 ? arguments[0] : "localhost:8080")) {
            new RollingChange(client).run();
        }
    }

    private void run() throws Exception {
        // 1. The old release runs alone. Its consumers must be able to read all future events.
        client.schemas().setCompatibility(TYPE, Compatibility.FORWARD_TRANSITIVE);
        client.schemas().register(TYPE, 1, schema("order-placed-1.json"));
        OldRelease oldRelease = new OldRelease();
        CompletableFuture<Void> oldConsumer = consume(oldRelease.consumer());
        produce(id -> OldRelease.orderPlaced(id, 10)).get();

        // 2. The registry refuses a change that would break them, and accepts another one.
        attempt("renaming the total", () -> client.schemas().check(TYPE, 0, schema("order-placed-renamed.json")));
        attempt("adding the channel", () -> client.schemas().register(TYPE, 2, schema("order-placed-2.json")));

        // 3. Both releases run at the same time.
        NewRelease newRelease = new NewRelease();
        CompletableFuture<Void> newConsumer = consume(newRelease.consumer());
        CompletableFuture.allOf(
                        produce(id -> OldRelease.orderPlaced(id, 10)),
                        produce(id -> NewRelease.orderPlaced(id, 25, "app")))
                .get();
        CompletableFuture.allOf(oldConsumer, newConsumer).get(1, TimeUnit.MINUTES);
        System.out.println("old consumer: " + oldRelease.revenueCents());
        System.out.println("new consumer: " + newRelease.revenueCentsByChannel());

        // 4. A node with ridgeline.schema.validation=enforce keeps the bugs of producers out.
        attempt("an order by fax", () -> client.append(prefix + "fax").event(NewRelease.orderPlaced("fax", 5, "fax")).send());
    }

    private CompletableFuture<Void> produce(Function<String, EventData> orderPlaced) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < ORDERS; i++) {
                        String id = UUID.randomUUID().toString();
                        client.append(prefix + id).event(orderPlaced.apply(id)).send();
                    }
                },
                producer -> new Thread(producer).start());
    }

    /** Subscribes from the start, until the consumer has seen the orders of all three producers. */
    private CompletableFuture<Void> consume(EventHandler consumer) {
        CompletableFuture<Void> complete = new CompletableFuture<>();
        AtomicInteger seen = new AtomicInteger();
        Subscription subscription =
                client.subscribe(Source.all())
                        .ordered()
                        .streamPrefix(prefix)
                        .start(event -> {
                            consumer.onEvent(event);
                            if (seen.incrementAndGet() == 3 * ORDERS) {
                                complete.complete(null);
                            }
                        });
        return complete.acceptEither(subscription.done(), done -> subscription.close());
    }

    private static void attempt(String action, Runnable call) {
        try {
            call.run();
            System.out.println(action + ": accepted");
        } catch (InvalidRequestException e) {
            System.out.println(action + ": " + e.code());
            System.err.println("  " + e.getMessage());
        }
    }

    private static SchemaDefinition schema(String resource) {
        try (InputStream in = RollingChange.class.getResourceAsStream("/" + resource)) {
            return SchemaDefinition.jsonSchema(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
