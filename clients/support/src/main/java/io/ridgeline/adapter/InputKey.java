package io.ridgeline.adapter;

import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Finds the key of an input, as its [OnInput] says.
final class InputKey {
    /// The text of other classes can change with their code, and inputs would miss their instance.
    private static final Set<Class<?>> KEY_TYPES =
            Set.of(String.class, UUID.class, int.class, Integer.class, long.class, Long.class);

    private final String prefix;
    private final Map<Class<?>, Field> components = new HashMap<>();

    /// @param selected the prefixes of the process
    /// @throws IllegalArgumentException if the annotation does not fit the input
    InputKey(Method method, Class<?> input, List<String> selected) {
        OnInput declared = method.getAnnotation(OnInput.class);
        prefix = declared.keyAfter();
        ProjectionClass.require(
                method,
                prefix.isEmpty() != declared.key().isEmpty(),
                "needs either key or keyAfter in its @OnInput");
        if (prefix.isEmpty()) {
            EventTypes<?> types = EventTypes.of(input);
            for (String type : types.names()) {
                Class<?> record = types.recordOf(type).orElseThrow();
                components.put(record, component(method, record, declared.key()));
            }
        } else {
            String beginning = Prefixes.withoutStar(prefix);
            ProjectionClass.require(
                    method,
                    selected.isEmpty()
                            || selected.stream()
                                    .map(Prefixes::withoutStar)
                                    .anyMatch(
                                            it -> overlap(beginning, it) || overlap(it, beginning)),
                    "has keyAfter %s, but the process selects only the streams %s"
                            .formatted(prefix, selected));
        }
    }

    /// {@return whether one prefix selects some of the streams of another} Any tenant may follow a
    /// prefix without a slash.
    private static boolean overlap(String wider, String narrower) {
        return Prefixes.indexAfter(wider, narrower) >= 0
                || (Prefixes.hasAnyTenant(narrower) && wider.indexOf('/') < 0)
                || (Prefixes.hasAnyTenant(narrower)
                        && narrower.startsWith("*" + wider.substring(wider.indexOf('/'))));
    }

    private static Field component(Method method, Class<?> record, String name) {
        List<Field> found =
                Arrays.stream(record.getDeclaredFields())
                        .filter(field -> field.getName().equals(name))
                        .filter(field ->
                                KEY_TYPES.contains(field.getType()) || field.getType().isEnum())
                        .toList();
        ProjectionClass.require(
                method,
                !found.isEmpty(),
                "has the key %s, but %s has no such component that is a string, a UUID, an int, a long or an enum"
                        .formatted(name, record.getName()));
        found.get(0).setAccessible(true);
        return found.get(0);
    }

    /// Adds the decision on the input to a process.
    <S extends ProcessState<S, E>, E, I> void addTo(
            ProcessDefinition.Builder<S, E> process,
            Class<I> input,
            BiFunction<S, I, Changes<E>> decide) {
        if (prefix.isEmpty()) {
            process.onInput(input, (record, recorded) -> componentOf(record), decide);
        } else {
            process.onInputByStream(input, prefix, decide);
        }
    }

    /// {@return the key; null to pass over the input}
    private @Nullable String componentOf(Object input) {
        try {
            Object key = Objects.requireNonNull(components.get(input.getClass())).get(input);
            return key instanceof Enum<?> constant ? constant.name() : Objects.toString(key, null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read the key of " + input.getClass(), e);
        }
    }
}
