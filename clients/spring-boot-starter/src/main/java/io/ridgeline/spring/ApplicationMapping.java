package io.ridgeline.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.client.typed.Jackson2Mapping;
import io.ridgeline.client.typed.Jackson3Mapping;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedClient;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/// Finds the application's own way to write JSON. Either version of Jackson may be absent, so each
/// has a class that is loaded only if it is there.
final class ApplicationMapping {
    private ApplicationMapping() {}

    /// {@return a bean of [JsonMapping], or else the mapper of Jackson 3 or 2, or else the default}
    static JsonMapping of(BeanFactory beans) {
        return bean(beans, JsonMapping.class)
                .or(() ->
                        has("tools.jackson.databind.json.JsonMapper")
                                ? Jackson3.of(beans)
                                : Optional.empty())
                .or(() ->
                        has("com.fasterxml.jackson.databind.ObjectMapper")
                                ? Jackson2.of(beans)
                                : Optional.empty())
                .orElseGet(TypedClient::defaultMapping);
    }

    private static boolean has(String className) {
        return ClassUtils.isPresent(className, ApplicationMapping.class.getClassLoader());
    }

    /// Several beans without a primary one are an error, since the choice decides the stored JSON.
    private static <T> Optional<T> bean(BeanFactory beans, Class<T> type) {
        return Optional.ofNullable(beans.getBeanProvider(type).getIfAvailable());
    }

    private static final class Jackson3 {
        static Optional<JsonMapping> of(BeanFactory beans) {
            return bean(beans, JsonMapper.class).map(Jackson3Mapping::new);
        }
    }

    private static final class Jackson2 {
        static Optional<JsonMapping> of(BeanFactory beans) {
            return bean(beans, ObjectMapper.class).map(Jackson2Mapping::new);
        }
    }
}
