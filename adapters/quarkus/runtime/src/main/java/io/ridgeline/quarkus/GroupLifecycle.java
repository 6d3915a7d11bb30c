package io.ridgeline.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ArcContainer;
import io.quarkus.arc.ManagedContext;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.HealthReport;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.util.LinkedHashMap;
import java.util.Map;

/// Starts the members of consumer groups after the application's own observers, and stops them
/// before these. Not for applications.
@Singleton
public final class GroupLifecycle {
    private final GroupMembers members = new GroupMembers();

    void start(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent event,
            RidgelineClient client,
            Instance<TypedClient> typed,
            GroupBeans beans) {
        ArcContainer container = Arc.container();
        Map<GroupMethod, GroupMethod.Invoker> handlers = new LinkedHashMap<>();
        beans.classes()
                .forEach((identifier, type) -> {
                    Object bean = container.instance(container.bean(identifier)).get();
                    GroupBeans.handlersOf(type)
                            .forEach((method, handler) ->
                                    handlers.put(
                                            handler,
                                            inRequest(
                                                    container.requestContext(),
                                                    GroupMethod.invoker(bean, method))));
                });
        members.start(client, typed::get, handlers);
    }

    /// Hibernate and other extensions need a request context.
    private static GroupMethod.Invoker inRequest(
            ManagedContext request, GroupMethod.Invoker invoker) {
        return arguments -> {
            request.activate();
            try {
                invoker.invoke(arguments);
            } finally {
                request.terminate();
            }
        };
    }

    void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent event) {
        members.stop();
    }

    HealthReport addTo(HealthReport cluster) {
        return members.addTo(cluster);
    }
}
