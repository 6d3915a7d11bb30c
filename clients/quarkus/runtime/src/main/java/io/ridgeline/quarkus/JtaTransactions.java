package io.ridgeline.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.arc.DefaultBean;
import io.quarkus.arc.ManagedContext;
import io.ridgeline.client.projection.Transactions;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.sql.Connection;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Runs projections in JTA transactions on the default data source. The extension adds this bean if
/// the application has Agroal. Not for applications.
@Singleton
@DefaultBean
public final class JtaTransactions implements Transactions {
    private final TransactionManager manager;
    private final TransactionSynchronizationRegistry registry;
    private final Instance<DataSource> source;
    private final Instance<PendingChanges> pending;

    /// The changes that an extension holds in memory until the commit.
    public interface PendingChanges {
        /// Sends them to the database.
        void flush();

        /// See [Transactions#forgetCachedIds].
        void forgetCachedIds();
    }

    /// Quarkus calls it before Agroal's own synchronization, which returns the connection.
    ///
    /// @param physical the driver's connection, since the handle is closed by then
    private record CleanUp(Work<?> work, Connection physical) implements Synchronization {
        @Override
        public void beforeCompletion() {}

        @Override
        public void afterCompletion(int status) {
            work.cleanUp(physical);
        }
    }

    JtaTransactions(
            TransactionManager manager,
            TransactionSynchronizationRegistry registry,
            Instance<DataSource> source,
            Instance<PendingChanges> pending) {
        this.manager = manager;
        this.registry = registry;
        this.source = source;
        this.pending = pending;
    }

    @Override
    public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        // Hibernate and the application's beans may need a request.
        ManagedContext request = Arc.container().requestContext();
        boolean beginsRequest = !request.isActive();
        Transaction outer = manager.suspend();
        try {
            if (beginsRequest) {
                request.activate();
            }
            return runInNew(work);
        } finally {
            if (beginsRequest) {
                request.terminate();
            }
            if (outer != null) {
                manager.resume(outer);
            }
        }
    }

    @Override
    public void forgetCachedIds() {
        pending.forEach(PendingChanges::forgetCachedIds);
    }

    private <T extends @Nullable Object> T runInNew(Work<T> work) throws Exception {
        manager.begin();
        T result;
        try (Connection connection = source.get().getConnection()) {
            if (connection.getAutoCommit()) {
                throw new IllegalStateException(
                        "projections need transactions; remove quarkus.datasource.jdbc.transactions=disabled");
            }
            registry.registerInterposedSynchronization(
                    new CleanUp(work, connection.unwrap(Connection.class)));
            result = work.run(connection, () -> pending.forEach(PendingChanges::flush));
        } catch (Exception | Error e) {
            try {
                manager.rollback();
            } catch (SystemException | RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        manager.commit();
        return result;
    }
}
