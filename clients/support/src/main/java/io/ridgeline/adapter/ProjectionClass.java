package io.ridgeline.adapter;

import io.ridgeline.adapter.projection.On;
import io.ridgeline.adapter.projection.OnErased;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import io.ridgeline.client.typed.EventTypes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A valid class with [Projection].
public final class ProjectionClass {
    /// Such a method would do its work outside the transaction of the position.
    private static final Pattern OTHER_TRANSACTION =
            Pattern.compile(
                    "@[\\w.]*\\.(Async\\w*\\(.*|Transactional\\(.*(REQUIRES_NEW|NOT_SUPPORTED|NEVER).*)");

    private final Class<?> type;
    private final Projection projection;
    private final List<Method> events = new ArrayList<>();
    private final List<Method> erasures = new ArrayList<>();

    /// @throws IllegalArgumentException if the annotation is missing, or a method is wrong
    public ProjectionClass(Class<?> type) {
        this.type = type;
        Projection found = type.getAnnotation(Projection.class);
        if (found == null) {
            throw new IllegalArgumentException(type.getName() + " has no @Projection");
        }
        projection = found;
        for (Method method : AnnotatedMethods.of(type, List.of(On.class, OnErased.class))) {
            boolean isErasure = method.isAnnotationPresent(OnErased.class);
            check(method, isErasure);
            (isErasure ? erasures : events).add(method);
        }
        if (events.isEmpty()) {
            throw new IllegalArgumentException(
                    "@Projection " + type.getName() + " has no method with @On");
        } else if (erasures.isEmpty() != projection.ignoreErasures()) {
            throw new IllegalArgumentException(
                    "@Projection %s needs either a method with @OnErased, which removes the data of erased events, or ignoreErasures = true"
                            .formatted(type.getName()));
        }
    }

    private void check(Method method, boolean isErasure) {
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        Class<?> first = parameters.isEmpty() ? void.class : parameters.get(0);
        boolean fits =
                (isErasure
                                ? first == Erased.class
                                : first == RecordedEvent.class || EventTypes.hasFamily(first))
                        && parameters.stream()
                                .skip(1)
                                .allMatch(each ->
                                        each == RecordedEvent.class || each == Tables.class);
        require(
                method,
                fits,
                "takes %s, expected %s, and then optionally a RecordedEvent and Tables"
                        .formatted(
                                parameters.stream().map(Class::getSimpleName).toList(),
                                isErasure
                                        ? "an Erased"
                                        : "a record of a sealed interface, that interface, or a RecordedEvent"));
        require(
                method,
                !isErasure || !method.isAnnotationPresent(On.class),
                "has both @On and @OnErased");
        require(
                method,
                method.getReturnType() == void.class,
                "must return void, since its transaction commits when it returns");
        requireInstanceMethod(method);
        require(
                method,
                Stream.of(method.getAnnotations(), type.getAnnotations())
                        .flatMap(Arrays::stream)
                        .noneMatch(annotation ->
                                OTHER_TRANSACTION.matcher(annotation.toString()).matches()),
                "must run in the transaction of its position; remove the annotation that gives it another thread or transaction");
    }

    /// Checks a rule for a handler.
    ///
    /// @throws IllegalArgumentException unless it holds
    public static void require(Method method, boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "the handler %s.%s %s"
                            .formatted(
                                    method.getDeclaringClass().getName(),
                                    method.getName(),
                                    problem));
        }
    }

    /// {@return the annotation}
    public Projection projection() {
        return projection;
    }

    /// {@return all handlers}
    public List<Method> methods() {
        return Stream.concat(events.stream(), erasures.stream()).toList();
    }

    /// {@return the model, which is not started yet}
    ///
    /// @param invokers gives the means to call a handler, and is asked for each event
    ReadModel build(ProjectionBuilder builder, Function<Method, GroupMethod.Invoker> invokers) {
        Arrays.stream(projection.streamPrefixes())
                .forEach(prefix -> builder.streamPrefix(literal(prefix)));
        Arrays.stream(projection.types()).forEach(selected -> builder.type(literal(selected)));
        Arrays.stream(projection.tables()).forEach(builder::tables);
        builder.timeout(Duration.ofSeconds(projection.timeoutSeconds()))
                .idleTimeout(Duration.ofSeconds(projection.idleTimeoutSeconds()));
        if (projection.byStream()) {
            builder.byStream();
        }
        if (projection.allowTrimmed()) {
            builder.allowTrimmed();
        }
        if (projection.ignoreErasures()) {
            builder.ignoreErasures();
        }
        for (Method method : events) {
            Class<?> event = method.getParameterTypes()[0];
            if (event == RecordedEvent.class) {
                builder.onEvent((recorded, sql) ->
                        invokers.apply(method).invoke(arguments(method, recorded, recorded, sql)));
            } else {
                builder.on(
                        event,
                        (typed, recorded, sql) ->
                                invokers.apply(method)
                                        .invoke(arguments(method, typed, recorded, sql)));
            }
        }
        for (Method method : erasures) {
            builder.onErased((notice, sql) ->
                    invokers.apply(method)
                            .invoke(arguments(method, notice, notice.recorded(), sql)));
        }
        return builder.build();
    }

    /// Consumer groups take placeholders. Here, one would select nothing, without any error.
    private String literal(String text) {
        if (text.contains("${") || text.contains("#{")) {
            throw new IllegalArgumentException(
                    "@Projection %s has the placeholder %s, but the events of a version are fixed; write them out, or use ReadModels.builder"
                            .formatted(type.getName(), text));
        }
        return text;
    }

    private static Object[] arguments(
            Method method, Object first, RecordedEvent recorded, Tables sql) {
        Class<?>[] parameters = method.getParameterTypes();
        Object[] arguments = new Object[parameters.length];
        arguments[0] = first;
        for (int i = 1; i < parameters.length; i++) {
            arguments[i] = parameters[i] == Tables.class ? sql : recorded;
        }
        return arguments;
    }

    /// Checks that a method can be called on a bean, and through its proxy.
    static void requireInstanceMethod(Method method) {
        require(
                method,
                !Modifier.isPrivate(method.getModifiers())
                        && !Modifier.isStatic(method.getModifiers()),
                "must be neither private nor static");
    }
}
