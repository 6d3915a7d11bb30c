package io.ridgeline.quarkus;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.group.ConsumerGroup;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The beans with handlers of consumer groups, as the build has found them. Not for applications.
///
/// @param classes the class of each bean, by its identifier
public record GroupBeans(Map<String, Class<?>> classes) {
    /// {@return the handlers of a class, with inherited ones}
    ///
    /// @throws IllegalArgumentException if one is invalid
    public static Map<Method, GroupMethod> handlersOf(Class<?> beanClass) {
        Map<Method, GroupMethod> handlers = new LinkedHashMap<>();
        Set<List<Object>> signatures = new HashSet<>();
        for (Class<?> type = beanClass; type != null; type = type.getSuperclass()) {
            for (Method method : type.getDeclaredMethods()) {
                ConsumerGroup group = method.getAnnotation(ConsumerGroup.class);
                if (group != null
                        && !method.isBridge()
                        && signatures.add(
                                List.of(method.getName(), List.of(method.getParameterTypes())))) {
                    handlers.put(method, new GroupMethod(method, group));
                }
            }
        }
        return handlers;
    }
}
