package com.example.seats;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.testkit.RidgelineTest;
import io.ridgeline.testkit.TestStore;
import jakarta.inject.Inject;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

@QuarkusTest
@RidgelineTest
class TicketsIT {
    @Inject RidgelineClient client;
    @Inject Clock clock;

    @RepeatedTest(2)
    void aReservedSeatGetsATicket(TestStore store) {
        client.append("seat-a1").event("SeatReserved", "{}").send();

        store.awaitIdle();

        assertThat(client.read(Source.all()).ordered().stream())
                .extracting(RecordedEvent::stream)
                .containsExactly("seat-a1", "ticket-seat-a1");
    }

    @Test
    void theApplicationHasTheClockOfTheStore(TestStore store) {
        store.advance(Duration.ofDays(2));

        assertThat(clock.instant()).isAfter(Instant.now().plus(Duration.ofDays(1)));
    }
}
