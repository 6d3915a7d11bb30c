package com.example.tickets;

/// A request that the service refuses, with its HTTP status.
final class Refusal extends RuntimeException {
    final int status;

    Refusal(int status, String message) {
        super(message);
        this.status = status;
    }
}
