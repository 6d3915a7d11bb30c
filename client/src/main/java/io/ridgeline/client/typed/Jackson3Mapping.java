package io.ridgeline.client.typed;

import tools.jackson.core.JsonParser;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;

/// JSON through Jackson 3.
///
/// A name in the JSON never loads a class, even if the mapper would allow it: default typing is
/// off, and `@JsonTypeInfo` with class names and values of type `Class` are refused.
public final class Jackson3Mapping implements JsonMapping {
    private static final String NO_CLASSES = "no class is loaded by a name in an event";

    private final JsonMapper mapper;

    /// Uses the modules on the class path, and ignores unknown properties. As in Jackson 2, a
    /// missing number is 0.
    public Jackson3Mapping() {
        this(
                JsonMapper.builder()
                        .findAndAddModules()
                        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .build());
    }

    /// Uses the settings of a mapper.
    ///
    /// @param mapper is copied
    public Jackson3Mapping(JsonMapper mapper) {
        this.mapper =
                mapper.rebuild()
                        .deactivateDefaultTyping()
                        .polymorphicTypeValidator(new NoClassNames())
                        .addModule(
                                new SimpleModule(Jackson3Mapping.class.getName())
                                        .addDeserializer(Class.class, new NoClassValues<>())
                                        .addDeserializer(JavaType.class, new NoClassValues<>())
                                        .addKeyDeserializer(Class.class, new NoClassKeys()))
                        .build();
    }

    @Override
    public byte[] write(Object value) {
        return mapper.writeValueAsBytes(value);
    }

    @Override
    public <T> T read(byte[] json, Class<T> type) {
        return mapper.readValue(json, type);
    }

    private static final class NoClassNames extends PolymorphicTypeValidator.Base {
        @Override
        public Validity validateBaseType(DatabindContext context, JavaType baseType) {
            return Validity.DENIED;
        }
    }

    private static final class NoClassValues<T> extends ValueDeserializer<T> {
        @Override
        public T deserialize(JsonParser parser, DeserializationContext context) {
            throw new IllegalArgumentException(NO_CLASSES);
        }
    }

    private static final class NoClassKeys extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            throw new IllegalArgumentException(NO_CLASSES);
        }
    }
}
