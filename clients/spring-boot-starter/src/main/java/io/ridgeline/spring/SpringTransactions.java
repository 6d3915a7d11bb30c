package io.ridgeline.spring;

import io.ridgeline.adapter.HibernateIds;
import io.ridgeline.client.projection.Transactions;
import java.sql.Connection;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Runs projections in the transactions of the application's manager.
record SpringTransactions(PlatformTransactionManager manager, DataSource source)
        implements Transactions {
    /// A query must not join a transaction whose snapshot is older than its wait.
    private static final TransactionDefinition NEW =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

    static Transactions of(BeanFactory beans) {
        PlatformTransactionManager manager =
                beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
        DataSource source = beans.getBeanProvider(DataSource.class).getIfUnique();
        if (manager == null || source == null) {
            throw new IllegalStateException(
                    "projections need one DataSource and one transaction manager; configure spring.datasource.url, or mark one of each as @Primary");
        }
        return new SpringTransactions(manager, source);
    }

    @Override
    public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        Object factory =
                manager instanceof ResourceTransactionManager resources
                        ? resources.getResourceFactory()
                        : source;
        // With open-in-view, the manager would use the entities that the request has read before.
        // It suspends a resource that belongs to a transaction itself.
        if (TransactionSynchronizationManager.getResource(factory)
                        instanceof ResourceHolderSupport ofRequest
                && !ofRequest.isSynchronizedWithTransaction()) {
            TransactionSynchronizationManager.unbindResource(factory);
            try {
                return runInNew(work);
            } finally {
                TransactionSynchronizationManager.bindResource(factory, ofRequest);
            }
        }
        return runInNew(work);
    }

    @Override
    public void forgetCachedIds() {
        if (manager instanceof ResourceTransactionManager resources) {
            HibernateIds.forget(resources.getResourceFactory());
        }
    }

    private <T extends @Nullable Object> T runInNew(Work<T> work) throws Exception {
        TransactionStatus transaction = manager.getTransaction(NEW);
        T result;
        try {
            result = runIn(transaction, work);
        } catch (Exception | Error e) {
            try {
                manager.rollback(transaction);
            } catch (RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        manager.commit(transaction);
        return result;
    }

    private <T extends @Nullable Object> T runIn(TransactionStatus transaction, Work<T> work)
            throws Exception {
        boolean isBound = TransactionSynchronizationManager.hasResource(source);
        Connection connection = DataSourceUtils.getConnection(source);
        // A JTA manager releases the connection before the commit.
        boolean outlastsCommit =
                !(manager instanceof JtaTransactionManager)
                        && isBound
                        && TransactionSynchronizationManager.isSynchronizationActive();
        if (outlastsCommit) {
            TransactionSynchronizationManager.registerSynchronization(
                    new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            work.cleanUp(connection);
                        }
                    });
        }
        try {
            // Otherwise the manager would commit nothing of it, or each statement by itself.
            if (!isBound && !(manager instanceof JtaTransactionManager)) {
                throw new IllegalStateException(
                        "the transactions of %s do not include the DataSource; mark a manager and its DataSource as @Primary"
                                .formatted(manager.getClass().getName()));
            }
            T result = work.run(connection, transaction);
            if (transaction.isRollbackOnly()) {
                // A commit would roll back, and might not say so.
                throw new IllegalStateException("the transaction is marked for rollback");
            }
            return result;
        } finally {
            if (!outlastsCommit) {
                work.cleanUp(connection);
            }
            DataSourceUtils.releaseConnection(connection, source);
        }
    }
}
