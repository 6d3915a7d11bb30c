package io.ridgeline.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ArcContainer;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.ManagedContext;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.adapter.ApplicationProcesses;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.ProcessClass;
import io.ridgeline.adapter.process.Processes;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;

/// Provides the [Processes]. It starts them after the projections, which their handlers may query,
/// and before the application's own observers, so that a new process gets their events. Not for
/// applications.
@Singleton
public final class ProcessLifecycle {
    private final ApplicationProcesses processes;

    ProcessLifecycle(Instance<RidgelineClient> client, Instance<TypedClient> typed) {
        processes = new ApplicationProcesses(client::get, typed::get);
    }

    @Produces
    @Singleton
    Processes processes() {
        return processes;
    }

    void start(
            @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE + 1) StartupEvent event,
            ProcessBeans beans) {
        ArcContainer container = Arc.container();
        beans.classes()
                .forEach((identifier, type) -> {
                    Object bean = container.instance(container.bean(identifier)).get();
                    processes.addBean(
                            new ProcessClass(type), inRequest(container.requestContext(), bean));
                });
        processes.start();
    }

    /// Hibernate and other extensions need a request context.
    private static ProcessClass.Calls inRequest(ManagedContext request, Object bean) {
        return (method, arguments) -> {
            request.activate();
            try {
                return GroupMethod.call(ClientProxy.unwrap(bean), method, arguments);
            } finally {
                request.terminate();
            }
        };
    }

    void stop(@Observes @Priority(Interceptor.Priority.LIBRARY_AFTER - 1) ShutdownEvent event) {
        processes.stop();
    }
}
