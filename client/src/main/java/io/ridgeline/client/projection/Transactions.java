package io.ridgeline.client.projection;

import java.io.Flushable;
import java.sql.Connection;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Runs the transactions of a projection. Spring Boot and Quarkus use the application's transaction
/// manager, so that its other means of data access take part. Must be thread-safe.
public interface Transactions {
    /// The work of one transaction.
    ///
    /// @param <T> its result
    interface Work<T extends @Nullable Object> {
        /// Does the work.
        ///
        /// @param pending sends the changes that a framework holds in memory, such as those of JPA
        T run(Connection connection, Flushable pending) throws Exception;

        /// Removes settings that had to last until the end of the transaction. Call it once for
        /// each run, after the commit or rollback, and before the connection returns to its pool.
        /// If that is impossible, call it just before them. Does not throw.
        default void cleanUp(Connection connection) {}
    }

    /// Does some work in a new transaction, which it commits, or rolls back after any exception. It
    /// must also call [Work#cleanUp], so a wrapper of the work has to pass that on.
    ///
    /// @param <T> the result
    /// @throws Exception that of the work or of the database, which may be wrapped
    <T extends @Nullable Object> T run(Work<T> work) throws Exception;

    /// {@return transactions on connections of their own}
    ///
    /// @param source preferably a pool
    static Transactions of(DataSource source) {
        return new JdbcTransactions(Objects.requireNonNull(source));
    }
}
