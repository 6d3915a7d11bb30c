package io.ridgeline.adapter;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.EventTypes;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The parameters of a handler: an event or a list of them, then the stored form of a single typed
/// event, and then the delivery. The last two are optional.
///
/// @param event [RecordedEvent], a sealed interface, or one of its records
record HandlerParameters(
        Class<?> event, boolean isBatch, boolean takesRecorded, boolean takesDelivery) {
    static final String EXPECTED =
            "expected a RecordedEvent, a sealed interface or one of its records, or a List of these."
                    + " A single typed event can be followed by its RecordedEvent, and all by a Delivery";

    /// {@return the parameters of a method; empty if it cannot be a handler}
    static Optional<HandlerParameters> of(Method method, TypeArguments arguments) {
        List<Type> rest = new ArrayList<>(Arrays.asList(method.getGenericParameterTypes()));
        rest.replaceAll(arguments::resolve);
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        Type first = rest.remove(0);
        Type element =
                first instanceof ParameterizedType list && list.getRawType().equals(List.class)
                        ? arguments.resolve(withoutWildcard(list.getActualTypeArguments()[0]))
                        : first;
        if (!(element instanceof Class<?> event)) {
            return Optional.empty();
        }
        boolean isBatch = !element.equals(first);
        boolean isTyped = event != RecordedEvent.class;
        boolean takesRecorded = isTyped && !isBatch && take(RecordedEvent.class, rest);
        boolean takesDelivery = take(Delivery.class, rest);
        return rest.isEmpty() && (!isTyped || EventTypes.hasFamily(event))
                ? Optional.of(new HandlerParameters(event, isBatch, takesRecorded, takesDelivery))
                : Optional.empty();
    }

    /// Kotlin compiles a parameter `List<Event>` to `List<? extends Event>`.
    private static Type withoutWildcard(Type element) {
        return element instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : element;
    }

    private static boolean take(Class<?> type, List<Type> rest) {
        return !rest.isEmpty() && rest.get(0).equals(type) && rest.remove(type);
    }

    boolean isTyped() {
        return event != RecordedEvent.class;
    }

    /// {@return the sealed interface with all events that the group may get} The handler is called
    /// for those that fit its parameter.
    ///
    /// @throws IllegalArgumentException if none is valid
    Class<?> root(Predicate<Class<?>> isDeclared) {
        return EventTypes.familyOf(event, isDeclared);
    }

    /// @param recorded null for a batch
    Object[] arguments(Object first, @Nullable RecordedEvent recorded, Delivery delivery) {
        List<Object> arguments = new ArrayList<>(List.of(first));
        if (takesRecorded && recorded != null) {
            arguments.add(recorded);
        }
        if (takesDelivery) {
            arguments.add(delivery);
        }
        return arguments.toArray();
    }
}
