package io.ridgeline.client.typed;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;

/// A [JsonMapping] that uses Jackson 2.
///
/// Times keep their offset and zone, a number or a null that does not fit its component is refused,
/// and the enums of the other version of Jackson are read, or refused if they are ambiguous.
///
/// A name in the JSON never loads a class, even if the mapper would allow it: default typing is
/// off, and `@JsonTypeInfo` with class names and values of type `Class` are refused.
public final class Jackson2Mapping implements JsonMapping {
    private static final String NO_CLASSES = "no class is loaded by a name in an event";

    private final ObjectMapper mapper;

    /// Creates a mapping that uses the Jackson modules on the class path, writes times as text, and
    /// ignores unknown properties.
    public Jackson2Mapping() {
        this(
                new ObjectMapper()
                        .findAndRegisterModules()
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS));
    }

    /// Creates a mapping with the current settings of a mapper.
    ///
    /// @param mapper the mapper, which is copied
    public Jackson2Mapping(ObjectMapper mapper) {
        this.mapper =
                mapper.copy()
                        .deactivateDefaultTyping()
                        .setPolymorphicTypeValidator(new NoClassNames())
                        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                        .addHandler(new Jackson2Checks.UnknownProperties())
                        .registerModule(
                                new SimpleModule(Jackson2Mapping.class.getName())
                                        .setDeserializerModifier(new Jackson2Checks(this))
                                        .addDeserializer(Class.class, new NoClassValues<>())
                                        .addDeserializer(JavaType.class, new NoClassValues<>())
                                        .addKeyDeserializer(Class.class, new NoClassKeys()));
        writeAsText(this.mapper.configOverride(OffsetDateTime.class));
        writeAsText(this.mapper.configOverride(ZonedDateTime.class));
    }

    /// A timestamp has no offset.
    private static void writeAsText(MutableConfigOverride type) {
        if (type.getFormat() == null) {
            type.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
        }
    }

    @Override
    public byte[] write(Object value) {
        try {
            return mapper.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public <T> T read(byte[] json, Class<T> type) {
        MissingProperties.startReport();
        try {
            return mapper.readValue(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static final class NoClassNames extends PolymorphicTypeValidator.Base {
        @Override
        public Validity validateBaseType(MapperConfig<?> config, JavaType baseType) {
            return Validity.DENIED;
        }
    }

    private static final class NoClassValues<T> extends JsonDeserializer<T> {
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
