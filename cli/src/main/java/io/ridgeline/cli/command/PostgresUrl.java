package io.ridgeline.cli.command;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.ds.PGSimpleDataSource;

/// A PostgreSQL database that the user has named. No message repeats the URL, which may contain a
/// password.
public final class PostgresUrl {
    private final String url;
    private final String password;
    private final String role;

    /// @param password empty if it is in the URL, or not needed
    /// @param role names the database in messages, such as `the source`
    public PostgresUrl(String url, String password, String role) {
        this.url = url;
        this.password = password;
        this.role = role;
    }

    /// {@return a new connection}
    public Connection connect() throws IOException {
        PGSimpleDataSource database = new PGSimpleDataSource();
        try {
            database.setUrl(url);
            if (!password.isEmpty()) {
                database.setPassword(password);
            }
            return database.getConnection();
        } catch (IllegalArgumentException _) {
            throw new IOException(
                    role + " is not a URL like jdbc:postgresql://HOST/DATABASE?user=NAME");
        } catch (SQLException e) {
            throw new IOException("cannot connect to " + role + ": " + e.getMessage(), e);
        }
    }
}
