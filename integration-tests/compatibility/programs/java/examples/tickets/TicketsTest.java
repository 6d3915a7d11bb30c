package com.example.tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.testkit.RidgelineTest;
import java.util.List;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;

@RidgelineTest
class TicketsTest {
    @Test
    void aRepeatedBookingHoldsOneSeat(RidgelineClient client) {
        BoxOffice office = new BoxOffice(client);
        try (Tickets tickets = new Tickets(client, JdbcConnectionPool.create("jdbc:h2:mem:tickets-test", "", ""))) {
            office.name("ann", "Ann");
            office.open("gala", 2);

            office.hold(new Booking("gala", "a"), "ann");
            office.hold(new Booking("gala", "a"), "ann");

            assertEquals(List.of("a seat 1 held Ann"), tickets.of("gala"));
        }
    }
}
