package io.ridgeline.spring;

import io.ridgeline.adapter.ApplicationModels;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.ProjectionClass;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.client.projection.ReadModel;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/// Runs the beans with [Projection], and those of the type [ReadModel]. They start before the web
/// server and stop after it, since its requests query them.
final class ProjectionLifecycle implements SmartLifecycle {
    private final ConfigurableListableBeanFactory beans;
    private final ApplicationModels models;
    private volatile boolean isRunning;

    ProjectionLifecycle(ConfigurableListableBeanFactory beans, ApplicationModels models) {
        this.beans = beans;
        this.models = models;
    }

    @Override
    public void start() {
        for (String name : beans.getBeanNamesForAnnotation(Projection.class)) {
            if (!ScopedProxyUtils.isScopedTarget(name)) {
                Object bean = beans.getBean(name);
                models.addBean(
                        ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean)),
                        method -> invoker(bean, method));
            }
        }
        models.start(beans.getBeanProvider(ReadModel.class).stream().toList());
        isRunning = true;
    }

    private static GroupMethod.Invoker invoker(Object bean, Method method) {
        // The call would run on the proxy itself, with null in all fields.
        ProjectionClass.require(
                method,
                !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(method.getModifiers()),
                "must not be final, because its bean has a proxy");
        return GroupMethod.invoker(bean, AopUtils.selectInvocableMethod(method, bean.getClass()));
    }

    @Override
    public void stop() {
        models.stop();
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return 0;
    }
}
