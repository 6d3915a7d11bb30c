package com.example.tickets;

import com.example.tickets.BoxOffice.PaymentReceived;
import com.example.tickets.Show.SeatHeld;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;

/// The process of one booking. It sells the seat if the payment comes in time, and releases it
/// otherwise. After a timeout it stays open, so that it can refund a late payment.
record Checkout(Booking booking, boolean hasExpired, boolean hasEnded) implements ProcessState<Checkout, Checkout.Event> {
    private static final Checkout NEW = new Checkout(new Booking("", ""), false, false);

    sealed interface Event {}
    record PaymentAwaited(Booking booking) implements Event {}
    record PaymentDue() implements Event {}
    record Confirmed(Booking booking) implements Event {}
    record Expired(Booking booking) implements Event {}
    record RefundOwed(Booking booking) implements Event {}

    static ProcessDefinition<Checkout, Event> process(BoxOffice office, Duration timeout) {
        return ProcessDefinition.builder("checkout", Event.class, NEW)
                .streamPrefix("show-").streamPrefix("payment-")
                .onInput(SeatHeld.class, (held, recorded) -> held.booking().key(), (state, held) -> begin(held, timeout))
                .onInput(PaymentReceived.class, (paid, recorded) -> paid.booking().key(), Checkout::paid)
                .onTimer(PaymentDue.class, (state, due) -> Changes.of(new Expired(state.booking)))
                // A handler can run again after a crash. The event's id makes its command take effect once.
                .onEvent(Confirmed.class, (event, key, recorded) -> office.sell(event.booking(), recorded.id()))
                .onEvent(Expired.class, (event, key, recorded) -> office.release(event.booking(), recorded.id()))
                .onEvent(RefundOwed.class, (event, key, recorded) -> office.refund(event.booking(), recorded.id()))
                .build();
    }

    private static Changes<Event> begin(SeatHeld held, Duration timeout) {
        return Changes.of(new PaymentAwaited(held.booking()), TypedTimer.after("payment", timeout, new PaymentDue()));
    }

    /// Both events end the process, which cancels its timer.
    private Changes<Event> paid(PaymentReceived payment) {
        return Changes.of(hasExpired ? new RefundOwed(booking) : new Confirmed(booking));
    }

    @Override
    public Checkout apply(Event event) {
        return event instanceof PaymentAwaited awaited
                ? new Checkout(awaited.booking(), false, false)
                : new Checkout(booking, hasExpired || event instanceof Expired, !(event instanceof Expired));
    }
}
