package io.ridgeline.kafka;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/// The result of a validation: the errors of each setting.
final class ValidationErrors {
    private final Map<String, ConfigValue> values = new LinkedHashMap<>();

    ValidationErrors(List<ConfigValue> parsed) {
        parsed.forEach(value -> values.put(value.name(), value));
    }

    void add(String key, @Nullable String message) {
        values.computeIfAbsent(key, ConfigValue::new).addErrorMessage(key + ": " + message);
    }

    /// Runs a check of a setting that has no error yet.
    ///
    /// @param check throws [IllegalArgumentException] with the cause
    void check(String key, Runnable check) {
        ConfigValue value = values.get(key);
        if (value == null || value.errorMessages().isEmpty()) {
            try {
                check.run();
            } catch (IllegalArgumentException e) {
                add(key, e.getMessage());
            }
        }
    }

    boolean isEmpty() {
        return values.values().stream().allMatch(value -> value.errorMessages().isEmpty());
    }

    Config toConfig() {
        return new Config(List.copyOf(values.values()));
    }

    @Override
    public String toString() {
        return values.values().stream()
                .flatMap(value -> value.errorMessages().stream())
                .collect(Collectors.joining("; "));
    }
}
