package io.ridgeline.client.typed;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.ridgeline.client.typed.JacksonChecks.Parameter;
import java.io.IOException;
import java.lang.reflect.Array;
import java.time.Month;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes Jackson 2 refuse values that do not fit, read the enums of Jackson 3, and report
/// [MissingProperties]. [Jackson3Checks] is its twin, since the two versions share no types.
final class Jackson2Checks extends BeanDeserializerModifier {
    private final JsonMapping json;

    /// @param json the mapping that gets these checks
    Jackson2Checks(JsonMapping json) {
        this.json = json;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        ValueInstantiator creator = builder.getValueInstantiator();
        if (creator != null && creator.canCreateFromObjectWith()) {
            builder.setValueInstantiator(new ReportingCreator(creator, builder::hasIgnorable));
        }
        return builder;
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> found) {
        return checkingNumbers(bean.getBeanClass(), found);
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription bean,
            JsonDeserializer<?> found) {
        return checkingNumbers(type.getRawClass(), found);
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config,
            ReferenceType type,
            BeanDescription bean,
            JsonDeserializer<?> found) {
        return checkingNumbers(type.getRawClass(), found);
    }

    /// An application's own deserializer may convert on purpose, such as euros to cents.
    private static JsonDeserializer<?> checkingNumbers(Class<?> type, JsonDeserializer<?> found) {
        return StoredNumbers.CHECKED.contains(type) && isJacksons(found)
                ? new Numbers(found)
                : found;
    }

    private static boolean isJacksons(Object deserializer) {
        return deserializer.getClass().getName().startsWith("com.fasterxml.jackson.");
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config,
            JavaType type,
            BeanDescription bean,
            JsonDeserializer<?> found) {
        if (!isJacksons(found)) {
            return found;
        } else if (type.hasRawClass(Month.class)) {
            return JsonTrees.parse(json.write(Month.MARCH)).toString().equals("2")
                    ? found
                    : new Months(found);
        }
        return new Constants(found, new EnumForms(type.getRawClass(), json));
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer found) {
        if (!type.isEnumType() || !isJacksons(found)) {
            return found;
        }
        EnumForms forms = new EnumForms(type.getRawClass(), json);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context)
                    throws IOException {
                Object constant = forms.constantOf(key);
                return constant == null ? found.deserializeKey(key, context) : constant;
            }
        };
    }

    /// Reports the parameters of a constructor that the JSON lacks.
    private static final class ReportingCreator extends ValueInstantiator.Delegating {
        private final transient Predicate<String> isIgnored;

        ReportingCreator(ValueInstantiator creator, Predicate<String> isIgnored) {
            super(creator);
            this.isIgnored = isIgnored;
        }

        @Override
        public ValueInstantiator createContextual(
                DeserializationContext context, BeanDescription bean) throws JsonMappingException {
            return new ReportingCreator(delegate().createContextual(context, bean), isIgnored);
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context,
                SettableBeanProperty[] properties,
                PropertyValueBuffer found)
                throws IOException {
            if (lacksAny(properties, found)) {
                JacksonChecks.reportParameters(
                        context.getParser().getParsingContext().pathAsPointer().toString(),
                        getValueClass(),
                        Arrays.stream(properties)
                                .filter(Objects::nonNull)
                                .map(it -> describe(it, found, context.getConfig()))
                                .toList(),
                        isIgnored);
            }
            return super.createFromObjectWith(context, properties, found);
        }

        /// A loop, since it runs for each object of each event.
        private static boolean lacksAny(
                SettableBeanProperty[] properties, PropertyValueBuffer found) {
            for (SettableBeanProperty property : properties) {
                if (property != null && !found.hasParameter(property)) {
                    return true;
                }
            }
            return false;
        }

        private static Parameter describe(
                SettableBeanProperty property,
                PropertyValueBuffer found,
                DeserializationConfig config) {
            return new Parameter(
                    property.getName(),
                    found.hasParameter(property),
                    property.isIgnorable() || property.getInjectableValueId() != null,
                    type -> property.getAnnotation(type) != null,
                    key ->
                            property.findAliases(config).stream()
                                    .anyMatch(it -> it.hasSimpleName(key)));
        }
    }

    /// Passes unknown properties to [JacksonChecks#reportSetters].
    static final class UnknownProperties extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser parser,
                JsonDeserializer<?> reader,
                Object bean,
                String name) {
            Collection<Object> known = reader.getKnownPropertyNames();
            var parent = parser.getParsingContext().pathAsPointer().head();
            if (known != null && parent != null) {
                boolean hasOnlySetters =
                        reader instanceof BeanDeserializerBase beans
                                && !beans.getValueInstantiator().canCreateFromObjectWith();
                JacksonChecks.reportSetters(
                        parent.toString(), reader.handledType(), known, hasOnlySetters, name);
            }
            return false;
        }
    }

    private static final class Numbers extends DelegatingDeserializer {
        Numbers(JsonDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Numbers(reader);
        }

        @Override
        public @Nullable Object getNullValue(DeserializationContext context)
                throws JsonMappingException {
            if (handledType().isPrimitive()) {
                throw new StoredNumbers.NoValueException("null", handledType());
            }
            return super.getNullValue(context);
        }

        /// A component that was added later is not a stored null.
        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context)
                throws JsonMappingException {
            return getDelegatee().getAbsentValue(context);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
                throws IOException {
            if (parser.hasToken(JsonToken.START_ARRAY) && handledType().isArray()) {
                return readArray(context.bufferAsCopyOfValue(parser), context);
            }
            if (parser.hasToken(JsonToken.VALUE_STRING) && handledType().isPrimitive()) {
                StoredNumbers.requireValue(parser.getText(), handledType());
            }
            // These tokens are complete, so the parser stays on them.
            boolean isNumber = parser.currentToken() != null && parser.currentToken().isNumeric();
            Object read = super.deserialize(parser, context);
            if (isNumber) {
                check(parser, read);
            }
            return read;
        }

        private Object readArray(TokenBuffer copy, DeserializationContext context)
                throws IOException {
            try (JsonParser elements = copy.asParserOnFirstToken();
                    JsonParser again = copy.asParserOnFirstToken()) {
                Object array = super.deserialize(elements, context);
                for (int i = 0; i < Array.getLength(array); i++) {
                    if (again.nextToken().isNumeric()) {
                        check(again, Array.get(array, i));
                    } else if (again.hasToken(JsonToken.VALUE_NULL)) {
                        throw new StoredNumbers.NoValueException(
                                "null", handledType().getComponentType());
                    }
                }
                return array;
            }
        }

        private static void check(JsonParser number, @Nullable Object read) throws IOException {
            boolean isInteger = number.hasToken(JsonToken.VALUE_NUMBER_INT);
            if (!isInteger || !(read instanceof Integer || read instanceof Long)) {
                StoredNumbers.requireFit(number.getText(), isInteger, read);
            }
        }
    }

    private static final class Constants extends DelegatingDeserializer {
        private final EnumForms forms;

        Constants(JsonDeserializer<?> reader, EnumForms forms) {
            super(reader);
            this.forms = forms;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Constants(reader, forms);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
                throws IOException {
            Object constant =
                    parser.hasToken(JsonToken.VALUE_STRING)
                            ? forms.constantOf(parser.getText())
                            : null;
            return constant == null ? super.deserialize(parser, context) : constant;
        }
    }

    /// Jackson 3 writes March as 3, which Jackson 2 takes for the index of April.
    private static final class Months extends DelegatingDeserializer {
        Months(JsonDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Months(reader);
        }

        @Override
        public JsonDeserializer<?> createContextual(
                DeserializationContext context, @Nullable BeanProperty property)
                throws JsonMappingException {
            JsonDeserializer<?> checked = super.createContextual(context, property);
            JsonFormat.Shape shape = findFormatOverrides(context, property, Month.class).getShape();
            boolean writesIndex = shape.isNumeric() || shape == JsonFormat.Shape.ARRAY;
            return writesIndex ? checked.getDelegatee() : checked;
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context)
                throws IOException {
            int number = parser.hasToken(JsonToken.VALUE_NUMBER_INT) ? parser.getIntValue() : 0;
            Object read = super.deserialize(parser, context);
            if (number > 0 && read != Month.of(number)) {
                throw new IllegalArgumentException(
                        "the month %d is %s for Jackson 3, and %s for Jackson 2; read it with Jackson 3, or add an upcaster"
                                .formatted(number, Month.of(number), read));
            }
            return read;
        }
    }
}
