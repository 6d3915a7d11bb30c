package io.ridgeline.client.typed;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MutableConfigOverride;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;

/// A [JsonMapping] that uses Jackson 3.
///
/// Times keep their offset and zone, a number or a null that does not fit its component is refused,
/// and the enums of the other version of Jackson are read, or refused if they are ambiguous.
///
/// A name in the JSON never loads a class, even if the mapper would allow it: default typing is
/// off, and `@JsonTypeInfo` with class names and values of type `Class` are refused.
public final class Jackson3Mapping implements JsonMapping {
    private static final String NO_CLASSES = "no class is loaded by a name in an event";

    private final JsonMapper mapper;

    /// Creates a mapping that uses the Jackson modules on the class path, and ignores unknown
    /// properties. As in Jackson 2, a missing number is 0.
    public Jackson3Mapping() {
        this(
                JsonMapper.builder()
                        .findAndAddModules()
                        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .build());
    }

    /// Creates a mapping with the settings of a mapper.
    ///
    /// @param mapper the mapper, which is copied
    public Jackson3Mapping(JsonMapper mapper) {
        this.mapper =
                mapper.rebuild()
                        .deactivateDefaultTyping()
                        .polymorphicTypeValidator(new NoClassNames())
                        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                        .withConfigOverride(OffsetDateTime.class, Jackson3Mapping::writeAsText)
                        .withConfigOverride(ZonedDateTime.class, Jackson3Mapping::writeAsText)
                        .addHandler(new Jackson3Checks.UnknownProperties())
                        .addModule(Jackson3Checks.module(this))
                        .addModule(
                                new SimpleModule(Jackson3Mapping.class.getName())
                                        .addDeserializer(Class.class, new NoClassValues<>())
                                        .addDeserializer(JavaType.class, new NoClassValues<>())
                                        .addKeyDeserializer(Class.class, new NoClassKeys()))
                        .build();
    }

    /// A timestamp has no offset.
    private static void writeAsText(MutableConfigOverride type) {
        if (type.getFormat() == null) {
            type.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
        }
    }

    @Override
    public byte[] write(Object value) {
        return mapper.writeValueAsBytes(value);
    }

    @Override
    public <T> T read(byte[] json, Class<T> type) {
        MissingProperties.startReport();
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
