package com.example.tickets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.testkit.RidgelineTest;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.List;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;

@RidgelineTest
class CheckoutTest {
    @Test
    void anUnpaidSeatIsReleasedAfterTheTimeout(RidgelineClient client, TestStore store) {
        BoxOffice office = new BoxOffice(client);
        try (Tickets tickets = new Tickets(client, JdbcConnectionPool.create("jdbc:h2:mem:checkout-test", "", ""));
                var checkouts = ProcessRunner.builder(client, Checkout.process(office, Duration.ofMinutes(15))).build().start()) {
            office.name("ann", "Ann");
            office.open("gala", 2);
            office.hold(new Booking("gala", "a"), "ann");
            office.hold(new Booking("gala", "b"), "ann");
            office.pay(new Booking("gala", "a"));
            store.awaitIdle();

            store.advance(Duration.ofMinutes(15));
            store.awaitIdle();

            assertEquals(List.of("a seat 1 sold Ann", "b seat 2 released Ann"), tickets.of("gala"));
        }
    }
}
