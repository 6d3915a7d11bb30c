package com.example.tickets;

/// Names a booking. The customer's browser chooses the id, so its requests are safe to repeat.
record Booking(String show, String id) {
    String key() {
        return show + "." + id;
    }
}
