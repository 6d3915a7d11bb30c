package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/// Finds the methods with [ConsumerGroup]. Their members start in the last phase of the
/// application, and stop in the first one.
final class GroupLifecycle implements SmartInitializingSingleton, SmartLifecycle {
    private final ConfigurableListableBeanFactory beans;
    private final GroupMembers members;
    private final Map<GroupMethod, GroupMethod.Invoker> handlers = new LinkedHashMap<>();
    private volatile boolean isRunning;

    GroupLifecycle(ConfigurableListableBeanFactory beans, GroupMembers members) {
        this.beans = beans;
        this.members = members;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class)) {
            Class<?> type =
                    ScopedProxyUtils.isScopedTarget(name)
                            ? null
                            : AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && AnnotationUtils.isCandidateClass(type, ConsumerGroup.class)) {
                annotatedMethods(type).forEach((method, group) -> add(name, method, group));
            }
        }
        GroupMethod.requireDistinctGroups(handlers.keySet());
    }

    private static Map<Method, ConsumerGroup> annotatedMethods(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(
                    type,
                    (MethodIntrospector.MetadataLookup<ConsumerGroup>)
                            method ->
                                    AnnotatedElementUtils.findMergedAnnotation(
                                            method, ConsumerGroup.class));
        } catch (IllegalStateException e) {
            // The methods of a library's bean may name classes of an absent, optional dependency.
            if (e.getCause() instanceof LinkageError) {
                return Map.of();
            }
            throw e;
        }
    }

    private void add(String beanName, Method method, ConsumerGroup group) {
        GroupMethod handler = new GroupMethod(method, group);
        Object bean = beans.getBean(beanName);
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
            throw new IllegalArgumentException(
                    handler + " must not be final, because its bean has a proxy");
        }
        handlers.put(
                handler,
                GroupMethod.invoker(bean, AopUtils.selectInvocableMethod(method, bean.getClass())));
    }

    @Override
    public void start() {
        // An application without handlers may have several clients.
        if (!handlers.isEmpty()) {
            members.start(
                    beans.getBean(RidgelineClient.class),
                    () -> beans.getBean(TypedClient.class),
                    handlers);
        }
        isRunning = true;
    }

    @Override
    public void stop() {
        members.stop();
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }
}
