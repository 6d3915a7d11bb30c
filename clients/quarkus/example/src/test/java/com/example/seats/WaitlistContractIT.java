package com.example.seats;

import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.client.typed.EventContract;
import io.ridgeline.client.typed.TypedClient;
import jakarta.inject.Inject;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@QuarkusTest
class WaitlistContractIT {
    @Inject TypedClient typed;

    @Test
    void storedEventsStayReadable() {
        EventContract.of(typed.events(Waitlist.Event.class))
                .verify(Path.of("src/test/resources/waitlist-events.json"));
    }
}
