package com.example.orders;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Upcasters;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The shop as it is written for schema 2, in which each order has a channel. */
final class NewRelease {
    private static final Upcasters UPCASTERS =
            Upcasters.builder()
                    .target("OrderPlaced", 2)
                    .textStep("OrderPlaced", 1, json -> Json.parse(json).put("channel", "web").toString())
                    .build();

    private final Map<String, Long> revenueCents = new ConcurrentSkipListMap<>();

    static EventData orderPlaced(String orderId, long totalCents, String channel) {
        String json =
                Json.object().put("orderId", orderId).put("totalCents", totalCents).put("channel", channel).toString();
        return EventData.json("OrderPlaced", json).withSchemaId(2);
    }

    /** The handler sees only schema 2. */
    EventHandler consumer() {
        return UPCASTERS.before(event -> {
            JsonNode order = Json.parse(event.dataText());
            revenueCents.merge(order.get("channel").asText(), order.get("totalCents").asLong(), Long::sum);
        });
    }

    Map<String, Long> revenueCentsByChannel() {
        return revenueCents;
    }
}
