package io.ridgeline.quarkus;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.arc.DefaultBean;
import io.ridgeline.client.typed.Jackson2Mapping;
import io.ridgeline.client.typed.JsonMapping;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/// Lets typed events use the mapper of the Jackson extension. Not for applications.
@Singleton
public final class JacksonMappingProducer {
    @Produces
    @Singleton
    @DefaultBean
    JsonMapping mapping(ObjectMapper mapper) {
        return new Jackson2Mapping(mapper);
    }
}
