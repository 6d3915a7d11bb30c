package io.ridgeline.http.exchange;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The query parameters of a request. Invalid ones cause a [Problem].
public final class Parameters {
    private final Map<String, List<String>> values = new HashMap<>();

    /// Refuses unknown parameters, since a misspelt condition or filter would otherwise have no
    /// effect.
    ///
    /// @param query the part of the URL after `?`
    public Parameters(@Nullable String query, List<String> known) {
        for (String pair : query == null ? new String[0] : query.replace('+', ' ').split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            String name = PercentEncoding.decode(parts[0], "query");
            if (!known.contains(name)) {
                throw Problem.invalid(
                        name,
                        "is not a parameter of this request; "
                                + (known.isEmpty()
                                        ? "it has none"
                                        : "there are " + String.join(", ", known)));
            }
            if (parts.length == 1 || parts[1].isEmpty()) {
                throw Problem.invalid(name, "has no value; give one, or leave the parameter out");
            }
            values.computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(PercentEncoding.decode(parts[1], name));
        }
    }

    /// {@return the values of a parameter that may be repeated}
    public List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    /// {@return the value of a parameter that may occur once}
    public Optional<String> text(String name) {
        List<String> all = all(name);
        if (all.size() > 1) {
            throw Problem.invalid(name, "appears more than once");
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getFirst());
    }

    /// {@return a whole number from 0 to a maximum}
    public Optional<Long> number(String name, long max) {
        return text(name).map(text -> wholeNumber(name, text, max));
    }

    /// {@return a whole number that is not negative}
    public Optional<Long> number(String name) {
        return number(name, Long.MAX_VALUE);
    }

    /// {@return whether a parameter with two possible values has the second one}
    public boolean isChosen(String name, String byDefault, String other) {
        String value = text(name).orElse(byDefault);
        if (!value.equals(byDefault) && !value.equals(other)) {
            throw Problem.invalid(
                    name, "is '%s'; expected %s or %s".formatted(value, byDefault, other));
        }
        return value.equals(other);
    }

    /// Refuses parameters that do not apply.
    ///
    /// @param circumstance ends the sentence "cannot be used"
    public void refuse(String circumstance, String... names) {
        for (String name : names) {
            if (values.containsKey(name)) {
                throw Problem.invalid(name, "cannot be used " + circumstance);
            }
        }
    }

    /// Refuses more than one of some parameters.
    public void requireAtMostOne(String... names) {
        List<String> given = Stream.of(names).filter(values::containsKey).toList();
        if (given.size() > 1) {
            refuse("together with " + given.getFirst(), given.get(1));
        }
    }

    /// {@return the value of decimal digits, from 0 to a maximum}
    public static long wholeNumber(String field, String text, long max) {
        try {
            long number = isDigits(text) ? Long.parseLong(text) : -1;
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw Problem.invalid(
                field, "is '%s'; expected a whole number from 0 to %d".formatted(text, max));
    }

    /// {@return whether a text consists of decimal digits}
    public static boolean isDigits(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
