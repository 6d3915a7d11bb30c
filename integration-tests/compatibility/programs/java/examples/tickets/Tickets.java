package com.example.tickets;

import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/// The read model: each booking with its seat, its state, and the name of its customer.
final class Tickets implements AutoCloseable {
    private static final String LINES = """
            SELECT b.id, b.seat, b.state, COALESCE((SELECT name FROM customer WHERE stream = b.customer ORDER BY version DESC LIMIT 1), '-')
            FROM booking b WHERE b.show_id = ? AND ? IN ('', b.id) ORDER BY b.id""";

    private final ReadModel model;

    Tickets(RidgelineClient client, DataSource database) {
        model = ReadModel.builder(client, database, "tickets", 1)
                .streamPrefix("show-").streamPrefix("payment-").streamPrefix("customer-")
                .tablesSql("""
                        CREATE TABLE booking (show_id VARCHAR(40), id VARCHAR(40), seat INT, state VARCHAR(8), customer VARCHAR(50), PRIMARY KEY (show_id, id));
                        CREATE TABLE customer (stream VARCHAR(50), version BIGINT, name TEXT, PRIMARY KEY (stream, version))""")
                .on(Show.SeatHeld.class, (held, recorded, sql) -> sql.update("INSERT INTO booking VALUES (?, ?, ?, 'held', ?)",
                        held.booking().show(), held.booking().id(), held.seat(), "customer-" + held.customer()))
                .on(Show.SeatSold.class, (sold, recorded, sql) -> mark(sql, sold.booking(), "sold"))
                .on(Show.SeatReleased.class, (released, recorded, sql) -> mark(sql, released.booking(), "released"))
                .on(BoxOffice.PaymentRefunded.class, (refund, recorded, sql) -> mark(sql, refund.booking(), "refunded"))
                .on(BoxOffice.CustomerNamed.class, (named, recorded, sql) -> sql.update("INSERT INTO customer VALUES (?, ?, ?)",
                        recorded.stream(), recorded.version(), named.name()))
                .onErased((notice, sql) -> {
                    for (Erased.Versions erased : notice.versions()) {
                        sql.update("DELETE FROM customer WHERE stream = ? AND version BETWEEN ? AND ?", notice.stream(), erased.first(), erased.last());
                    }
                })
                .build()
                .start();
    }

    private static void mark(Tables sql, Booking booking, String state) throws SQLException {
        sql.update("UPDATE booking SET state = ? WHERE show_id = ? AND id = ?", state, booking.show(), booking.id());
    }

    /// {@return a line for each booking of a show, after all writes so far}
    List<String> of(String show) {
        return lines(Position.START, show, "");
    }

    /// {@return the line of a booking after a write; none if it is unknown}
    List<String> of(Booking booking, Position write) {
        return lines(write, booking.show(), booking.id());
    }

    private List<String> lines(Position write, String show, String id) {
        return model.after(write).query(LINES,
                row -> "%s seat %d %s %s".formatted(row.getString(1), row.getInt(2), row.getString(3), row.getString(4)), show, id);
    }

    @Override
    public void close() {
        model.close();
    }
}
