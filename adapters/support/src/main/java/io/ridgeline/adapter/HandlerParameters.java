package io.ridgeline.adapter;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.RecordedEvent;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
    static Optional<HandlerParameters> of(Method method) {
        List<Type> rest = new ArrayList<>(Arrays.asList(method.getGenericParameterTypes()));
        if (rest.isEmpty()) {
            return Optional.empty();
        }
        Type first = rest.remove(0);
        Type element =
                first instanceof ParameterizedType list && list.getRawType().equals(List.class)
                        ? list.getActualTypeArguments()[0]
                        : first;
        if (!(element instanceof Class<?> event)) {
            return Optional.empty();
        }
        boolean isBatch = !element.equals(first);
        boolean isTyped = event != RecordedEvent.class;
        boolean takesRecorded = isTyped && !isBatch && take(RecordedEvent.class, rest);
        boolean takesDelivery = take(Delivery.class, rest);
        return rest.isEmpty() && (!isTyped || isTypedEvent(event))
                ? Optional.of(new HandlerParameters(event, isBatch, takesRecorded, takesDelivery))
                : Optional.empty();
    }

    private static boolean isTypedEvent(Class<?> type) {
        return (type.isRecord() || type.isInterface()) && rootOf(type).isSealed();
    }

    private static boolean take(Class<?> type, List<Type> rest) {
        return !rest.isEmpty() && rest.get(0).equals(type) && rest.remove(type);
    }

    /// {@return the sealed interface with all events that the group may get; null without typed
    /// events} The handler is called for those that fit its parameter.
    @Nullable Class<?> root() {
        return event == RecordedEvent.class ? null : rootOf(event);
    }

    /// Goes up as long as there is exactly one sealed interface.
    private static Class<?> rootOf(Class<?> type) {
        List<Class<?>> sealed =
                Arrays.stream(type.getInterfaces()).filter(Class::isSealed).toList();
        return sealed.size() == 1 ? rootOf(sealed.get(0)) : type;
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
