package io.ridgeline.client.process;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads the inputs that a process takes from other streams. They can belong to several sealed
/// interfaces, each with its own upcasters.
final class InputTypes {
    private final Map<String, InputType> byType = new HashMap<>();

    private record InputType(TypedEvents<?> family, ProcessDefinition.KeyFunction keyOf) {}

    InputTypes(TypedClient typed, ProcessDefinition<?, ?> process) {
        for (ProcessDefinition.Input<?, ?> input : process.inputs()) {
            if (input.keyOf() != null) {
                InputType taken = new InputType(typed.familyOf(input.type()), input.keyOf());
                EventTypes.of(input.type()).names().forEach(type -> byType.put(type, taken));
            }
        }
    }

    /// {@return the types of the sealed interfaces to which the inputs belong}
    Set<String> knownTypes() {
        return byType.values().stream()
                .flatMap(it -> it.family.types().names().stream())
                .collect(Collectors.toSet());
    }

    /// {@return the record of an event; empty if its type is not among the inputs}
    Optional<Object> decode(RecordedEvent event) {
        return Optional.ofNullable(byType.get(event.type())).flatMap(it -> it.family.decode(event));
    }

    /// {@return the key of an event's instance; empty to pass over it} It reads the event only if
    /// the key is in its content.
    Optional<String> keyOf(RecordedEvent event) {
        return Optional.ofNullable(byType.get(event.type()))
                .map(it -> it.keyOf.apply(() -> it.family.decode(event).orElseThrow(), event));
    }
}
