package io.ridgeline.adapter;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the annotated methods of a class, of its superclasses and of its interfaces.
final class AnnotatedMethods {
    private AnnotatedMethods() {}

    /// {@return the nearest declaration of each method with any of some annotations, sorted by name
    /// and parameters}
    static List<Method> of(Class<?> type, List<Class<? extends Annotation>> annotations) {
        Map<String, Method> bySignature = new TreeMap<>();
        collect(type, annotations, bySignature);
        return List.copyOf(bySignature.values());
    }

    private static void collect(
            @Nullable Class<?> from,
            List<Class<? extends Annotation>> annotations,
            Map<String, Method> bySignature) {
        if (from == null) {
            return;
        }
        for (Method method : from.getDeclaredMethods()) {
            if (!method.isBridge() && annotations.stream().anyMatch(method::isAnnotationPresent)) {
                bySignature.putIfAbsent(
                        method.getName() + " " + Arrays.toString(method.getParameterTypes()),
                        method);
            }
        }
        collect(from.getSuperclass(), annotations, bySignature);
        for (Class<?> each : from.getInterfaces()) {
            collect(each, annotations, bySignature);
        }
    }
}
