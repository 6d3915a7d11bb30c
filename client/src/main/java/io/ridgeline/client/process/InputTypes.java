package io.ridgeline.client.process;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads the inputs that a process takes from other streams. They can belong to several sealed
/// interfaces, each with its own upcasters.
final class InputTypes {
    private final Map<String, TypedEvents<?>> byType = new HashMap<>();

    InputTypes(TypedClient typed, ProcessDefinition<?, ?> process) {
        for (ProcessDefinition.Input<?, ?> input : process.inputs()) {
            if (input.keyOf() != null) {
                TypedEvents<?> family = typed.familyOf(input.type());
                EventTypes.of(input.type()).names().forEach(type -> byType.put(type, family));
            }
        }
    }

    /// {@return the record of an event; empty if its type is not among the inputs}
    Optional<Object> decode(RecordedEvent event) {
        return Optional.ofNullable(byType.get(event.type())).flatMap(it -> it.decode(event));
    }
}
