package io.ridgeline.quarkus;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.TypeArguments;
import io.ridgeline.adapter.group.ConsumerGroup;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The beans with handlers of consumer groups, as the build has found them. Not for applications.
///
/// @param classes the class of each bean, by its identifier
public record GroupBeans(Map<String, Class<?>> classes) {
    /// {@return the handlers of a class, with inherited ones}
    ///
    /// @throws IllegalArgumentException if one is invalid
    public static Map<Method, GroupMethod> handlersOf(Class<?> beanClass) {
        Map<Method, GroupMethod> handlers = new LinkedHashMap<>();
        annotatedMethods(beanClass)
                .keySet()
                .forEach(method -> handlers.put(method, handler(beanClass, method)));
        return handlers;
    }

    /// {@return the handler for an annotated method of a class}
    ///
    /// @throws IllegalArgumentException if it is invalid
    public static GroupMethod handler(Class<?> beanClass, Method method) {
        return new GroupMethod(beanClass, method, method.getAnnotation(ConsumerGroup.class));
    }

    /// {@return the nearest annotated declaration of each handler, with the method that implements
    /// it}
    public static Map<Method, Method> annotatedMethods(Class<?> beanClass) {
        TypeArguments arguments = new TypeArguments(beanClass);
        Map<List<Object>, List<Method>> bySignature = new LinkedHashMap<>();
        for (Class<?> type : hierarchyOf(beanClass)) {
            for (Method method : type.getDeclaredMethods()) {
                if (!method.isBridge()) {
                    List<Object> signature = new ArrayList<>(List.of(method.getName()));
                    Arrays.stream(method.getGenericParameterTypes())
                            .map(arguments::erase)
                            .forEach(signature::add);
                    bySignature.computeIfAbsent(signature, key -> new ArrayList<>()).add(method);
                }
            }
        }
        Map<Method, Method> annotated = new LinkedHashMap<>();
        for (List<Method> declarations : bySignature.values()) {
            declarations.stream()
                    .filter(method -> method.isAnnotationPresent(ConsumerGroup.class))
                    .findFirst()
                    .ifPresent(method -> annotated.put(method, declarations.get(0)));
        }
        return annotated;
    }

    /// {@return a class, its superclasses, and then its interfaces, each before those it extends}
    public static List<Class<?>> hierarchyOf(Class<?> beanClass) {
        List<Class<?>> all = new ArrayList<>();
        for (Class<?> type = beanClass;
                type != null && type != Object.class;
                type = type.getSuperclass()) {
            all.add(type);
        }
        List.copyOf(all).forEach(type -> addInterfaces(type, all));
        return all;
    }

    private static void addInterfaces(Class<?> type, List<Class<?>> all) {
        for (Class<?> each : type.getInterfaces()) {
            all.remove(each);
            all.add(each);
            addInterfaces(each, all);
        }
    }
}
