package com.example.tickets;

import com.example.tickets.Show.SeatHeld;
import com.example.tickets.Show.SeatReleased;
import com.example.tickets.Show.ShowOpened;
import io.ridgeline.client.testing.DecisionFixture;
import org.junit.jupiter.api.Test;

class ShowTest {
    private final Booking first = new Booking("gala", "a");
    private final Booking second = new Booking("gala", "b");
    private final DecisionFixture<Show, Show.Event> show = DecisionFixture.of(Show.Event.class, Show.NEW, Show::apply);

    @Test
    void aFullShowRefusesABooking() {
        show.given(new ShowOpened(1), new SeatHeld(first, 1, "ann"))
                .when(state -> state.hold(second, "bob"))
                .thenThrows(Refusal.class);
    }

    @Test
    void aReleasedSeatIsFreeAgain() {
        show.given(new ShowOpened(1), new SeatHeld(first, 1, "ann"), new SeatReleased(first))
                .when(state -> state.hold(second, "bob"))
                .then(new SeatHeld(second, 1, "bob"));
    }
}
