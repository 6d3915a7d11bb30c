package com.example.accounts;

import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;

/// A bank account: the state that follows from its events, and the rules for new ones.
///
/// The data of each event is the amount in cents. A number is valid JSON, so this example needs no
/// JSON library.
///
/// @param balance in cents
public record Account(long balance) {
    static final Account NEW = new Account(0);

    /// Returns the state after an event.
    Account apply(RecordedEvent event) {
        long amount = Long.parseLong(event.dataText());
        long change =
                switch (event.type()) {
                    case "Deposited" -> amount;
                    case "Withdrawn" -> -amount;
                    default -> 0; // written by a newer version of this program
                };
        return new Account(balance + change);
    }

    /// Decides on a deposit.
    EventData deposit(long amount) {
        return EventData.json("Deposited", Long.toString(amount));
    }

    /// Decides on a withdrawal.
    ///
    /// @throws IllegalStateException if the balance is too low
    EventData withdraw(long amount) {
        if (amount > balance) {
            throw new IllegalStateException("cannot withdraw " + amount + " of " + balance);
        }
        return EventData.json("Withdrawn", Long.toString(amount));
    }
}
