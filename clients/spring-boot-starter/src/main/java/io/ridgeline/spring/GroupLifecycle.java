package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/// Runs the methods with [ConsumerGroup]. Their members start in the last phase of the application,
/// and stop in the first one.
final class GroupLifecycle implements SmartInitializingSingleton, SmartLifecycle {
    private final ConfigurableListableBeanFactory beans;
    private final HandlerFinder finder;
    private final GroupMembers members;
    private final Map<GroupMethod, GroupMethod.Invoker> handlers = new LinkedHashMap<>();
    private volatile boolean isRunning;

    GroupLifecycle(
            ConfigurableListableBeanFactory beans, HandlerFinder finder, GroupMembers members) {
        this.beans = beans;
        this.finder = finder;
        this.members = members;
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanExpressions expressions = new BeanExpressions(beans);
        finder.forEach(found -> {
            GroupMethod handler = found.validated().resolve(expressions);
            handlers.put(handler, found.invoker(handler, beans));
        });
        GroupMethod.requireDistinctGroups(handlers.keySet());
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
