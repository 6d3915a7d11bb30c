package io.ridgeline.spring;

import io.ridgeline.adapter.ApplicationProcesses;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.ProcessClass;
import io.ridgeline.adapter.ProjectionClass;
import io.ridgeline.adapter.process.ProcessManager;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/// Runs the beans with [ProcessManager]. They start after the projections, which their handlers may
/// query, and before the web server, so that a new process gets the events of the first request.
final class ProcessLifecycle implements SmartInitializingSingleton, SmartLifecycle {
    private final ConfigurableListableBeanFactory beans;
    private final ApplicationProcesses processes;
    private volatile boolean isRunning;

    ProcessLifecycle(ConfigurableListableBeanFactory beans, ApplicationProcesses processes) {
        this.beans = beans;
        this.processes = processes;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForAnnotation(ProcessManager.class)) {
            if (!ScopedProxyUtils.isScopedTarget(name)) {
                add(beans.getBean(name));
            }
        }
    }

    private void add(Object bean) {
        ProcessClass declared =
                new ProcessClass(ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean)));
        Map<Method, Method> invocable = new HashMap<>();
        for (Method method : declared.methods()) {
            // The call would run on the proxy itself, with null in all fields.
            ProjectionClass.require(
                    method,
                    !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(method.getModifiers()),
                    "must not be final, because its bean has a proxy");
            invocable.put(method, AopUtils.selectInvocableMethod(method, bean.getClass()));
        }
        processes.addBean(
                declared,
                (method, arguments) ->
                        GroupMethod.call(
                                bean, Objects.requireNonNull(invocable.get(method)), arguments));
    }

    @Override
    public void start() {
        processes.start();
        isRunning = true;
    }

    @Override
    public void stop() {
        processes.stop();
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return 1;
    }
}
