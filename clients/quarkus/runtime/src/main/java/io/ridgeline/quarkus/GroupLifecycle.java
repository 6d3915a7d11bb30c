package io.ridgeline.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ArcContainer;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.InjectableBean;
import io.quarkus.arc.InstanceHandle;
import io.quarkus.arc.ManagedContext;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.HealthReport;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/// Starts the members of consumer groups after the application's own observers, and stops them
/// before these. Not for applications.
@Singleton
public final class GroupLifecycle {
    private final GroupMembers members = new GroupMembers();

    /// The instances of dependent beans, which nothing else would destroy.
    private final List<InstanceHandle<?>> dependents = new ArrayList<>();

    void start(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent event,
            RidgelineClient client,
            Instance<TypedClient> typed,
            GroupBeans beans) {
        ArcContainer container = Arc.container();
        ConfigExpressions expressions = new ConfigExpressions(ConfigProvider.getConfig());
        HandlerProblems problems = new HandlerProblems();
        Map<GroupMethod, GroupMethod.Invoker> handlers = new LinkedHashMap<>();
        for (Map.Entry<String, Class<?>> each : beans.classes().entrySet()) {
            InjectableBean<Object> bean = container.bean(each.getKey());
            InstanceHandle<Object> instance = container.instance(bean);
            if (bean.getScope() == Dependent.class) {
                dependents.add(instance);
            }
            GroupBeans.handlersOf(each.getValue())
                    .forEach((method, handler) ->
                            problems.check(() -> {
                                requireActive(container, bean.getScope(), handler);
                                handlers.put(
                                        handler.resolve(expressions),
                                        inRequest(
                                                container.requestContext(),
                                                invoker(instance.get(), method)));
                            }));
        }
        problems.check(() -> GroupMethod.requireDistinctGroups(handlers.keySet()));
        problems.throwIfAny();
        members.start(client, typed::get, handlers);
    }

    /// Otherwise each call would fail, and park its stream.
    private static void requireActive(
            ArcContainer container, Class<? extends Annotation> scope, GroupMethod handler) {
        handler.require(
                scope == Dependent.class
                        || scope == RequestScoped.class
                        || container.getActiveContext(scope) != null,
                "has a bean of the scope @%s, which is not active on the threads of a group; make it @ApplicationScoped or @RequestScoped"
                        .formatted(scope.getSimpleName()));
    }

    /// A client proxy cannot forward every method, such as a package-private one of another
    /// package. Interceptors belong to the instance behind it.
    static GroupMethod.Invoker invoker(Object bean, Method method) {
        return arguments -> GroupMethod.invoker(ClientProxy.unwrap(bean), method).invoke(arguments);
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
        dependents.forEach(InstanceHandle::destroy);
    }

    HealthReport addTo(HealthReport cluster) {
        return members.addTo(cluster);
    }
}
