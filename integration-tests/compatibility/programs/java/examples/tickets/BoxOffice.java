package com.example.tickets;

import io.ridgeline.client.Erase;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.List;
import java.util.UUID;

/// The commands of the service. Each is safe to repeat.
final class BoxOffice {
    sealed interface PaymentEvent {}
    record PaymentReceived(Booking booking) implements PaymentEvent {}
    record PaymentRefunded(Booking booking) implements PaymentEvent {}

    /// Personal data has a stream of its own, so an erasure changes no seat.
    sealed interface CustomerEvent {}
    record CustomerNamed(String name) implements CustomerEvent {}

    private final RidgelineClient client;
    private final TypedAggregates<Show, Show.Event> shows;
    private final TypedAggregates<Boolean, PaymentEvent> payments;
    private final TypedEvents<CustomerEvent> customers;

    BoxOffice(RidgelineClient client) {
        this.client = client;
        TypedClient typed = TypedClient.of(client);
        shows = typed.events(Show.Event.class).aggregates(Show.NEW, Show::apply).build();
        payments = typed.events(PaymentEvent.class).aggregates(false, (isPaid, event) -> true).build();
        customers = typed.events(CustomerEvent.class);
    }

    void open(String show, int seats) {
        shows.execute("show-" + show, state -> state.open(seats));
    }

    Position hold(Booking booking, String customer) {
        return shows.withCommandId("hold-" + booking.id())
                .execute("show-" + booking.show(), show -> show.hold(booking, customer))
                .position();
    }

    /// The caller has seen the booking, so the process gets its payment after its seat.
    void pay(Booking booking) {
        payments.execute("payment-" + booking.key(), isPaid -> isPaid ? List.of() : List.of(new PaymentReceived(booking)));
    }

    void sell(Booking booking, UUID cause) {
        shows.withCommandId(cause.toString()).execute("show-" + booking.show(), show -> List.of(new Show.SeatSold(booking)));
    }

    void release(Booking booking, UUID cause) {
        shows.withCommandId(cause.toString()).execute("show-" + booking.show(), show -> List.of(new Show.SeatReleased(booking)));
    }

    /// A real service would call its payment provider here, with the cause as the idempotency key.
    void refund(Booking booking, UUID cause) {
        payments.withCommandId(cause.toString()).execute("payment-" + booking.key(), isPaid -> List.of(new PaymentRefunded(booking)));
    }

    void name(String customer, String name) {
        customers.append("customer-" + customer, List.of(new CustomerNamed(name))).send();
    }

    void forget(String customer) {
        client.erasures().erase(Erase.stream("customer-" + customer));
    }
}
