package io.ridgeline.adapter;

import static io.ridgeline.adapter.ProjectionClass.require;

import io.ridgeline.adapter.process.OnEvent;
import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.adapter.process.OnTimer;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A valid class with [ProcessManager].
public final class ProcessClass {
    private static final long BACKOFF_MAX_MILLIS_DEFAULT = 30_000;
    private static final List<Class<? extends Annotation>> ANNOTATIONS =
            List.of(OnInput.class, OnTimer.class, OnEvent.class);

    private final Class<?> type;
    private final ProcessManager manager;
    private final Class<?> events;
    private final List<Method> methods;

    /// Calls the methods of a bean.
    public interface Calls {
        /// {@return the result of the method}
        ///
        /// @throws Exception the exception that the method throws
        @Nullable Object call(Method method, Object[] arguments) throws Exception;
    }

    /// @throws IllegalArgumentException if the annotation is missing or wrong, or a method is wrong
    public ProcessClass(Class<?> type) {
        this.type = type;
        ProcessManager found = type.getAnnotation(ProcessManager.class);
        if (found == null) {
            throw new IllegalArgumentException(type.getName() + " has no @ProcessManager");
        }
        manager = found;
        long first = manager.backoffMillis();
        long longest = manager.backoffMaxMillis();
        if (first == 0
                ? longest != BACKOFF_MAX_MILLIS_DEFAULT
                : first < 0 || first > longest || longest > Duration.ofDays(1).toMillis()) {
            throw invalid(
                    "has backoffMillis %d and backoffMaxMillis %d, expected the first from 1 up to the second, and that up to one day"
                            .formatted(first, longest));
        }
        events =
                (Class<?>)
                        new TypeArguments(manager.state())
                                .erase(ProcessState.class.getTypeParameters()[1]);
        methods = AnnotatedMethods.of(type, ANNOTATIONS);
        methods.forEach(this::check);
        // The builder checks the rest.
        ProcessDefinition<?, ?> unused = define((method, arguments) -> null);
    }

    private void check(Method method) {
        require(
                method,
                ANNOTATIONS.stream().filter(method::isAnnotationPresent).count() == 1,
                "has more than one of @OnInput, @OnTimer and @OnEvent");
        ProjectionClass.requireInstanceMethod(method);
        require(
                method,
                Stream.of(method.getAnnotations(), type.getAnnotations())
                        .flatMap(Arrays::stream)
                        .noneMatch(it -> it.annotationType().getSimpleName().startsWith("Async")),
                "must finish its work before it returns; remove the annotation that gives it another thread");
        List<Class<?>> parameters = List.of(method.getParameterTypes());
        String takes = "takes " + parameters.stream().map(Class::getSimpleName).toList();
        String ownEvent = "a record of " + events.getSimpleName();
        if (method.isAnnotationPresent(OnEvent.class)) {
            require(
                    method,
                    !parameters.isEmpty()
                            && events.isAssignableFrom(parameters.get(0))
                            && parameters.stream()
                                    .skip(1)
                                    .allMatch(it ->
                                            it == String.class
                                                    || it == RecordedEvent.class
                                                    || it == Delivery.class),
                    "%s, expected %s, and then optionally the key as a String, a RecordedEvent and a Delivery"
                            .formatted(takes, ownEvent));
            require(method, method.getReturnType() == void.class, "must return void");
            return;
        }
        boolean isTimer = method.isAnnotationPresent(OnTimer.class);
        require(
                method,
                parameters.size() == 2
                        && parameters.get(0) == manager.state()
                        && (isTimer
                                ? events.isAssignableFrom(parameters.get(1))
                                : EventTypes.hasFamily(parameters.get(1))),
                "%s, expected a %s, and %s"
                        .formatted(
                                takes,
                                manager.state().getSimpleName(),
                                isTimer ? ownEvent : "a record of a sealed interface"));
        require(method, method.getReturnType() == Changes.class, "must return Changes");
    }

    /// {@return the annotation}
    public ProcessManager manager() {
        return manager;
    }

    /// {@return all decisions and handlers}
    public List<Method> methods() {
        return methods;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The annotation cannot name the type arguments.
    ProcessDefinition<?, ?> define(Calls calls) {
        return define((Class) manager.state(), calls);
    }

    /// {@return the definition}
    ///
    /// @throws IllegalArgumentException if the process has another state
    @SuppressWarnings("unchecked") // The interface is the state's type argument.
    public <S extends ProcessState<S, E>, E> ProcessDefinition<S, E> define(
            Class<S> state, Calls calls) {
        if (!state.equals(manager.state())) {
            throw invalid(
                    "has the state %s, not %s"
                            .formatted(manager.state().getName(), state.getName()));
        }
        Class<E> own = (Class<E>) events;
        ProcessDefinition.Builder<S, E> builder =
                ProcessDefinition.builder(manager.name(), own, initial(state));
        for (String prefix : manager.streamPrefixes()) {
            if (prefix.contains("${") || prefix.contains("#{")) {
                throw invalid("has the placeholder " + prefix + "; write the prefix out");
            }
            builder.streamPrefix(prefix);
        }
        List.of(manager.withdrawn()).forEach(builder::withdraw);
        List.of(manager.withdrawnPrefixes()).forEach(builder::withdrawPrefix);
        for (Method method : methods) {
            Class<?>[] parameters = method.getParameterTypes();
            if (method.isAnnotationPresent(OnEvent.class)) {
                builder.onEvent(
                        parameters[0].asSubclass(own),
                        (event, key, recorded, delivery) ->
                                calls.call(
                                        method,
                                        arguments(parameters, event, key, recorded, delivery)));
            } else if (method.isAnnotationPresent(OnTimer.class)) {
                builder.onTimer(
                        parameters[1].asSubclass(own),
                        (before, timer) -> decide(calls, method, before, timer));
            } else {
                InputKey key =
                        new InputKey(method, parameters[1], List.of(manager.streamPrefixes()));
                key.addTo(
                        builder,
                        parameters[1],
                        (before, input) -> decide(calls, method, before, input));
            }
        }
        return builder.build();
    }

    private <S> S initial(Class<S> state) {
        try {
            Constructor<S> constructor = state.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "%s needs a constructor without parameters that gives the initial state of @ProcessManager %s"
                            .formatted(state.getName(), type.getName()),
                    e);
        }
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("@ProcessManager " + type.getName() + " " + problem);
    }

    @SuppressWarnings("unchecked") // A record of another interface is refused when it is encoded.
    private static <E> Changes<E> decide(Calls calls, Method method, Object state, Object input) {
        try {
            return (Changes<E>)
                    Objects.requireNonNull(
                            calls.call(method, new Object[] {state, input}),
                            () -> method.getName() + " has returned null; return Changes.none()");
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e.toString(), e);
        }
    }

    private static Object[] arguments(
            Class<?>[] parameters,
            Object event,
            String key,
            RecordedEvent recorded,
            Delivery delivery) {
        Object[] arguments = new Object[parameters.length];
        arguments[0] = event;
        for (int i = 1; i < parameters.length; i++) {
            Object details = parameters[i] == Delivery.class ? delivery : recorded;
            arguments[i] = parameters[i] == String.class ? key : details;
        }
        return arguments;
    }
}
