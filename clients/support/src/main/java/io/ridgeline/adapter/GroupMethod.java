package io.ridgeline.adapter;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A valid method with [ConsumerGroup].
public final class GroupMethod {
    private static final int CONCURRENCY_MAX = 256;
    private static final long BACKOFF_MAX_MILLIS_DEFAULT = 30_000;
    private static final int ATTEMPTS_MAX = 1_000_000;

    /// Calls a handler in the way of its framework.
    public interface Invoker {
        void invoke(Object[] arguments) throws Exception;
    }

    /// Evaluates the placeholders of a framework.
    public interface Expressions {
        /// {@return the text itself if it has none; otherwise a value, an array or a collection}
        ///
        /// @throws RuntimeException if one has no value
        @Nullable Object evaluate(String text);
    }

    private final Method method;
    private final ConsumerGroup group;
    private final GroupSelection selection;
    private final HandlerParameters parameters;

    /// @throws IllegalArgumentException if the signature or the annotation is wrong
    public GroupMethod(Method method, ConsumerGroup group) {
        this(method.getDeclaringClass(), method, group);
    }

    /// @param beanClass declares or inherits the method, and gives its type variables their types
    /// @throws IllegalArgumentException if the signature or the annotation is wrong
    public GroupMethod(Class<?> beanClass, Method method, ConsumerGroup group) {
        this.method = method;
        this.group = group;
        selection = GroupSelection.of(group);
        List<String> given =
                Arrays.stream(method.getGenericParameterTypes()).map(Type::getTypeName).toList();
        require(
                given.stream().noneMatch(type -> type.startsWith("kotlin.coroutines.Continuation")),
                "must not be a suspend function: an event counts as handled when the method"
                        + " returns. Use runBlocking in an ordinary function");
        parameters =
                HandlerParameters.of(method, new TypeArguments(beanClass))
                        .orElseThrow(() ->
                                invalid("takes " + given + ", " + HandlerParameters.EXPECTED));
        if (parameters.isTyped()) {
            requireEventTypes();
        }
        require(
                method.getReturnType() == void.class,
                "returns "
                        + method.getReturnType().getName()
                        + ", expected void: an event counts as handled when the method returns");
        require(
                !Modifier.isPrivate(method.getModifiers())
                        && !Modifier.isStatic(method.getModifiers()),
                "must be neither private nor static");
        require(!group.name().isBlank(), "needs the name of a group");
        require(
                group.concurrency() >= 1 && group.concurrency() <= CONCURRENCY_MAX,
                "has concurrency %d, expected 1 to %d"
                        .formatted(group.concurrency(), CONCURRENCY_MAX));
        require(
                group.concurrency() == 1 || group.mode() != ConsumerGroup.Mode.EXCLUSIVE,
                "has concurrency %d, which needs the mode SHARED or BY_EVENT"
                        .formatted(group.concurrency()));
        require(
                group.attempts() >= 0 && group.attempts() <= ATTEMPTS_MAX,
                "has %d attempts, expected 1 to %d".formatted(group.attempts(), ATTEMPTS_MAX));
        require(
                !group.retryWithoutEnd() || group.attempts() == 0,
                "has both attempts and retryWithoutEnd; remove one of them");
        require(
                group.backoffMillis() >= 0
                        && group.backoffMillis() <= group.backoffMaxMillis()
                        && group.backoffMaxMillis() <= Duration.ofDays(1).toMillis(),
                "has backoffMillis %d and backoffMaxMillis %d, expected the first up to the second, and that up to one day"
                        .formatted(group.backoffMillis(), group.backoffMaxMillis()));
        require(
                group.backoffMillis() > 0 || group.backoffMaxMillis() == BACKOFF_MAX_MILLIS_DEFAULT,
                "has backoffMaxMillis, which needs backoffMillis");
    }

    private GroupMethod(GroupMethod declared, GroupSelection resolved) {
        method = declared.method;
        group = declared.group;
        parameters = declared.parameters;
        selection = resolved;
    }

    /// {@return this handler with values for the placeholders of its annotation}
    ///
    /// @throws IllegalArgumentException if one has no value, or an empty one
    public GroupMethod resolve(Expressions expressions) {
        try {
            return new GroupMethod(this, selection.resolve(expressions));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(this + " " + e.getMessage(), e);
        }
    }

    private void requireEventTypes() {
        try {
            parameters.root(sealed -> false);
        } catch (IllegalArgumentException e) {
            throw invalid("takes " + parameters.event().getName() + ", but " + e.getMessage());
        }
    }

    /// Checks a rule of the framework.
    ///
    /// @param problem follows the name of the method in the message
    /// @throws IllegalArgumentException unless it holds
    public void require(boolean holds, String problem) {
        if (!holds) {
            throw invalid(problem);
        }
    }

    private IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException(this + " " + problem);
    }

    /// Checks the methods of an application. Two members of one group would each get only a part of
    /// its events.
    ///
    /// @throws IllegalArgumentException if two of them name the same group
    public static void requireDistinctGroups(Collection<GroupMethod> methods) {
        Map<String, GroupMethod> byGroup = new HashMap<>();
        for (GroupMethod each : methods) {
            GroupMethod other = byGroup.put(each.groupName(), each);
            each.require(
                    other == null,
                    "names group %s, as %s does; give each handler a group of its own"
                            .formatted(each.groupName(), other));
        }
    }

    String groupName() {
        return selection.name();
    }

    /// {@return an invoker that throws the exceptions of the handler itself}
    ///
    /// @param invocable the method as the bean has it, which may be a proxy
    public static Invoker invoker(Object bean, Method invocable) {
        return arguments -> call(bean, invocable, arguments);
    }

    /// {@return the result of a method}
    ///
    /// @throws Exception the exception that the method throws
    public static @Nullable Object call(Object bean, Method method, Object[] arguments)
            throws Exception {
        method.setAccessible(true);
        try {
            return method.invoke(bean, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    GroupMember start(RidgelineClient client, Supplier<TypedClient> typed, Invoker invoker) {
        Group builder =
                client.group(selection.name())
                        .concurrency(group.concurrency())
                        .from(
                                group.start() == ConsumerGroup.Start.END
                                        ? GroupStart.END
                                        : GroupStart.START);
        switch (group.mode()) {
            case EXCLUSIVE -> builder.exclusive();
            case SHARED -> builder.shared();
            case BY_EVENT -> builder.byEvent();
        }
        selection.streamPrefixes().forEach(builder::streamPrefix);
        selection.types().forEach(builder::type);
        if (!selection.key().isEmpty()) {
            builder.source(Source.key(selection.key()));
        }
        if (group.attempts() > 0) {
            builder.attempts(group.attempts());
        }
        if (group.retryWithoutEnd()) {
            builder.retryWithoutEnd();
        }
        if (group.backoffMillis() > 0) {
            builder.backoff(
                    Duration.ofMillis(group.backoffMillis()),
                    Duration.ofMillis(group.backoffMaxMillis()));
        }
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        Invoker inApplication =
                arguments -> {
                    // Frameworks find the application through this loader, and the thread belongs
                    // to the member.
                    Thread.currentThread().setContextClassLoader(loader);
                    invoker.invoke(arguments);
                };
        if (!parameters.isTyped()) {
            return startRecorded(builder, inApplication);
        }
        TypedClient records = typed.get();
        return startTyped(
                builder, records.events(parameters.root(records::isDeclared)), inApplication);
    }

    private GroupMember startRecorded(Group builder, Invoker invoker) {
        return parameters.isBatch()
                ? builder.startBatches((events, delivery) ->
                        invoker.invoke(parameters.arguments(events, null, delivery)))
                : builder.start((event, delivery) ->
                        invoker.invoke(parameters.arguments(event, event, delivery)));
    }

    private <E> GroupMember startTyped(Group builder, TypedEvents<E> events, Invoker invoker) {
        Class<?> wanted = parameters.event();
        if (parameters.isBatch()) {
            return builder.startBatches((stored, delivery) -> {
                List<E> batch =
                        events.decodeAll(stored).stream().filter(wanted::isInstance).toList();
                if (!batch.isEmpty()) {
                    invoker.invoke(parameters.arguments(batch, null, delivery));
                }
            });
        }
        return builder.start((stored, delivery) ->
                events.handle(
                        stored,
                        (event, recorded) -> {
                            if (wanted.isInstance(event)) {
                                invoker.invoke(parameters.arguments(event, recorded, delivery));
                            }
                        }));
    }

    @Override
    public String toString() {
        return describe(method);
    }

    /// {@return the name of a handler in messages}
    public static String describe(Method method) {
        return "@ConsumerGroup method "
                + method.getDeclaringClass().getName()
                + "."
                + method.getName();
    }
}
