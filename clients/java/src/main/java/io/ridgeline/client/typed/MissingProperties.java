package io.ridgeline.client.typed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the properties that Jackson has not found during one read. The collector belongs to the
/// thread, so it also works through a [JsonMapping] that wraps one of ours.
final class MissingProperties {
    private static final ThreadLocal<@Nullable MissingProperties> CURRENT = new ThreadLocal<>();

    /// The properties that one JSON object lacks.
    ///
    /// @param pointer the JSON pointer of the object
    /// @param owner the class that it was read as
    /// @param isKnown whether the mapper reads a property of the class, or was told to ignore it
    record Gap(String pointer, Class<?> owner, List<String> names, Predicate<String> isKnown) {}

    private final List<Gap> gaps = new ArrayList<>();
    private final Map<Class<?>, Set<String>> ignored = new HashMap<>();
    private boolean isReported;

    /// {@return the result of a read, whose gaps this collector gets}
    <T> T during(Supplier<T> read) {
        MissingProperties outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return read.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    /// Says that the mapping of the current read reports its gaps.
    static void startReport() {
        MissingProperties current = CURRENT.get();
        if (current != null) {
            current.isReported = true;
        }
    }

    static void report(Gap gap) {
        MissingProperties current = CURRENT.get();
        if (current != null && !gap.names().isEmpty()) {
            current.gaps.add(gap);
        }
    }

    /// Reports a property that the mapper was told not to read, perhaps by a mix-in.
    static void reportIgnored(Class<?> owner, String name) {
        MissingProperties current = CURRENT.get();
        if (current != null) {
            current.ignored.computeIfAbsent(owner, unused -> new HashSet<>()).add(name);
        }
    }

    Set<String> ignoredOf(Class<?> owner) {
        return ignored.getOrDefault(owner, Set.of());
    }

    /// {@return whether the mapping reports gaps} Only those of Jackson do.
    boolean isReported() {
        return isReported;
    }

    List<Gap> gaps() {
        return gaps;
    }
}
