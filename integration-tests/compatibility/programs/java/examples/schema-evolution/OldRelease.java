package com.example.orders;

import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import java.util.concurrent.atomic.AtomicLong;

/** The shop as it was written for schema 1, when all orders came from the web. */
final class OldRelease {
    private final AtomicLong revenueCents = new AtomicLong();

    static EventData orderPlaced(String orderId, long totalCents) {
        String json = Json.object().put("orderId", orderId).put("totalCents", totalCents).toString();
        return EventData.json("OrderPlaced", json).withSchemaId(1);
    }

    /** Forward compatibility guarantees that later schemas still have the total. */
    EventHandler consumer() {
        return event -> revenueCents.addAndGet(Json.parse(event.dataText()).get("totalCents").asLong());
    }

    long revenueCents() {
        return revenueCents.get();
    }
}
