package io.ridgeline.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ArcContainer;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.adapter.ApplicationModels;
import io.ridgeline.adapter.projection.ReadModels;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.client.typed.TypedClient;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;

/// Provides the [ReadModels]. It starts them before the application's own observers, which may
/// query them, and stops them after these. Not for applications.
@Singleton
public final class ProjectionLifecycle {
    private final ApplicationModels models;

    ProjectionLifecycle(
            Instance<RidgelineClient> client,
            Instance<TypedClient> typed,
            Instance<Transactions> transactions) {
        models =
                new ApplicationModels(
                        client::get,
                        typed::get,
                        () -> {
                            if (transactions.isUnsatisfied()) {
                                throw new IllegalStateException(
                                        "projections need a database; add an extension such as quarkus-jdbc-postgresql, and quarkus-agroal or quarkus-hibernate-orm");
                            }
                            return transactions.get();
                        });
    }

    @Produces
    @Singleton
    ReadModels readModels() {
        return models;
    }

    void start(
            @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) StartupEvent event,
            ProjectionBeans beans,
            @Any Instance<ReadModel> built) {
        ArcContainer container = Arc.container();
        beans.classes()
                .forEach((identifier, type) -> {
                    Object bean = container.instance(container.bean(identifier)).get();
                    models.addBean(type, method -> GroupLifecycle.invoker(bean, method));
                });
        models.start(built.stream().toList());
    }

    void stop(@Observes @Priority(Interceptor.Priority.LIBRARY_AFTER) ShutdownEvent event) {
        models.stop();
    }
}
