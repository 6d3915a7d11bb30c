package com.example.bank;

import java.util.List;
import org.axonframework.config.ProcessingGroup;
import org.axonframework.eventhandling.EventHandler;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/// A projection in PostgreSQL, with a row for each booking.
@Component
@ProcessingGroup("statements")
public class Statements {
    private final JdbcTemplate database;

    Statements(JdbcTemplate database) {
        this.database = database;
    }

    @EventHandler
    void on(Account.Deposited event) {
        book(event.account(), event.amount());
    }

    @EventHandler
    void on(Account.Withdrawn event) {
        book(event.account(), -event.amount());
    }

    private void book(String account, long amount) {
        database.update("INSERT INTO booking (account, amount) VALUES (?, ?)", account, amount);
    }

    /// {@return the amounts of an account's bookings, oldest first}
    public List<Long> of(String account) {
        return database.queryForList(
                "SELECT amount FROM booking WHERE account = ? ORDER BY id", Long.class, account);
    }
}
