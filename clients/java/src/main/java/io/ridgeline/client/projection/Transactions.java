package io.ridgeline.client.projection;

import java.io.Flushable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Runs the transactions of a projection. Spring Boot and Quarkus use the application's transaction
/// manager, so that the application's other data access, such as JPA, takes part in them. Must be
/// thread-safe.
public interface Transactions {
    /// The work of one transaction.
    ///
    /// @param <T> its result
    interface Work<T extends @Nullable Object> {
        /// Does the work on the connection of the transaction.
        ///
        /// @param pending sends the changes that a framework holds in memory, such as those of JPA
        T run(Connection connection, Flushable pending) throws Exception;

        /// Removes settings that had to last until the end of the transaction. Call it once for
        /// each run, after the commit or rollback, and before the connection returns to its pool.
        /// If that is impossible, call it just before the commit or rollback. Does not throw.
        default void cleanUp(Connection connection) {}
    }

    /// Runs work in a new transaction, and commits it, or rolls it back after any exception. An
    /// implementation must also call [Work#cleanUp], and a wrapper of the work must forward that
    /// call.
    ///
    /// @param <T> the result
    /// @throws Exception the exception of the work or of the database, which may be wrapped
    <T extends @Nullable Object> T run(Work<T> work) throws Exception;

    /// Drops the ids that a framework has drawn from sequences in advance, as Hibernate does. A
    /// projection calls it whenever its sequences may have been created anew or restored. A wrapper
    /// must forward that call.
    default void forgetCachedIds() {}

    /// {@return plain JDBC transactions, each on its own connection from a data source}
    ///
    /// @param source preferably a pool
    static Transactions of(DataSource source) {
        Objects.requireNonNull(source);
        return new Transactions() {
            @Override
            public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
                try (Connection connection = source.getConnection()) {
                    boolean autoCommit = connection.getAutoCommit();
                    connection.setAutoCommit(false);
                    T result;
                    try {
                        result = work.run(connection, () -> {});
                        connection.commit();
                    } catch (Exception | Error e) {
                        try {
                            connection.rollback();
                            connection.setAutoCommit(autoCommit);
                        } catch (SQLException second) {
                            e.addSuppressed(second);
                        }
                        throw e;
                    } finally {
                        work.cleanUp(connection);
                    }
                    connection.setAutoCommit(autoCommit);
                    return result;
                }
            }
        };
    }
}
