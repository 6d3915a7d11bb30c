package com.example.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.VersionConflictException;
import jakarta.enterprise.context.ApplicationScoped;

/// Issues a ticket for each reserved seat. The instances of the application share this work.
@ApplicationScoped
class Tickets {
    private final RidgelineClient client;

    Tickets(RidgelineClient client) {
        this.client = client;
    }

    @ConsumerGroup(
            name = "tickets",
            mode = ConsumerGroup.Mode.SHARED,
            types = "SeatReserved",
            concurrency = 4)
    void issue(RecordedEvent reserved) {
        byte[] guest = reserved.dataText().getBytes(UTF_8);
        try {
            client.append("ticket-" + reserved.stream())
                    .partitionKey(reserved.partitionKey())
                    .expect(Expect.noStream())
                    .event(EventData.of("TicketIssued", "text/plain", guest))
                    .send();
        } catch (VersionConflictException e) {
            // An event can arrive again after a crash, and its ticket exists then.
        }
    }
}
