package com.example.tickets;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The aggregate in the stream `show-ID`. It alone gives out seats, so none is sold twice.
///
/// @param taken the seat of each booking that holds or has bought one
record Show(int seats, Map<String, Integer> taken) {
    static final Show NEW = new Show(0, Map.of());

    sealed interface Event {}
    record ShowOpened(int seats) implements Event {}
    record SeatHeld(Booking booking, int seat, String customer) implements Event {}
    record SeatSold(Booking booking) implements Event {}
    record SeatReleased(Booking booking) implements Event {}

    Show apply(Event event) {
        Map<String, Integer> next = new HashMap<>(taken);
        if (event instanceof SeatHeld held) {
            next.put(held.booking().id(), held.seat());
        } else if (event instanceof SeatReleased released) {
            next.remove(released.booking().id());
        }
        return new Show(event instanceof ShowOpened opened ? opened.seats() : seats, Map.copyOf(next));
    }

    List<Event> open(int count) {
        if (seats != 0 && seats != count) {
            throw new Refusal(409, "the show is open with " + seats + " seats");
        }
        return seats == 0 ? List.of(new ShowOpened(count)) : List.of();
    }

    List<Event> hold(Booking booking, String customer) {
        if (seats == 0) {
            throw new Refusal(404, "there is no such show");
        }
        int free = IntStream.rangeClosed(1, seats)
                .filter(seat -> !taken.containsValue(seat))
                .findFirst()
                .orElseThrow(() -> new Refusal(409, "the show has no free seat"));
        return List.of(new SeatHeld(booking, free, customer));
    }
}
