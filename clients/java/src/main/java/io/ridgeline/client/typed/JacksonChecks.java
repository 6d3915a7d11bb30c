package io.ridgeline.client.typed;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ridgeline.client.typed.MissingProperties.Gap;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// The rules by which [Jackson2Checks] and [Jackson3Checks] report [MissingProperties]. The two
/// versions of Jackson share only their annotations, so those classes translate their types.
final class JacksonChecks {
    /// A parameter of a constructor, as the mapper sees it.
    ///
    /// @param isFound whether the JSON has a value for it
    /// @param isSkipped whether the mapper ignores or injects it
    record Parameter(
            String name,
            boolean isFound,
            boolean isSkipped,
            Predicate<Class<? extends Annotation>> hasAnnotation,
            Predicate<String> hasAlias) {
        private boolean isStored() {
            return !isSkipped
                    && !hasAnnotation.test(JsonAnySetter.class)
                    && !hasAnnotation.test(JsonUnwrapped.class);
        }

        private boolean reads(String key) {
            return name.equals(key) || hasAlias.test(key);
        }
    }

    private JacksonChecks() {}

    /// Reports the parameters of a constructor that the JSON object at a pointer lacks.
    static void reportParameters(
            String pointer,
            Class<?> owner,
            List<Parameter> parameters,
            Predicate<String> isIgnored) {
        List<String> missing = new ArrayList<>();
        for (Parameter parameter : parameters) {
            if (parameter.isFound()) {
                continue;
            }
            if (parameter.isStored()) {
                missing.add(parameter.name());
            } else {
                MissingProperties.reportIgnored(owner, parameter.name());
            }
        }
        Predicate<String> isRead = key -> parameters.stream().anyMatch(it -> it.reads(key));
        MissingProperties.report(new Gap(pointer, owner, missing, isRead.or(isIgnored)));
    }

    /// Reports the properties with setters of a class whose JSON has an unknown property. Any of
    /// them may be missing.
    static void reportSetters(
            String pointer,
            Class<?> owner,
            Collection<Object> known,
            boolean hasOnlySetters,
            String unknown) {
        List<String> names =
                known.stream()
                        .map(String::valueOf)
                        .filter(it -> hasOnlySetters || JacksonAnnotations.isSameName(it, unknown))
                        .toList();
        MissingProperties.report(new Gap(pointer, owner, names, known::contains));
    }
}
