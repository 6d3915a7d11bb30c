package io.ridgeline.quarkus;

import io.ridgeline.adapter.HibernateIds;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;

/// Flushes the default persistence unit while the connection is in the schema of a projection. The
/// extension adds this bean if the application has Hibernate ORM. Not for applications.
@Singleton
public final class JpaChanges implements JtaTransactions.PendingChanges {
    private final Instance<EntityManager> entities;

    JpaChanges(Instance<EntityManager> entities) {
        this.entities = entities;
    }

    @Override
    public void flush() {
        if (entities.isResolvable()) {
            entities.get().flush();
        }
    }

    @Override
    public void forgetCachedIds() {
        if (entities.isResolvable()) {
            HibernateIds.forget(entities.get().getEntityManagerFactory());
        }
    }
}
