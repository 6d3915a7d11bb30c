package io.ridgeline.client.projection;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Transactions without a framework.
record JdbcTransactions(DataSource source) implements Transactions {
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
}
