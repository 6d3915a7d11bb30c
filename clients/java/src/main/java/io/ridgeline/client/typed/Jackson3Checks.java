package io.ridgeline.client.typed;

import io.ridgeline.client.typed.JacksonChecks.Parameter;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.util.TokenBuffer;

/// Makes Jackson 3 refuse values that do not fit, read the enums of Jackson 2, and report
/// [MissingProperties]. [Jackson2Checks] is its twin, since the two versions share no types.
final class Jackson3Checks extends ValueDeserializerModifier {
    private final JsonMapping json;

    /// @param json the mapping that gets these checks
    Jackson3Checks(JsonMapping json) {
        this.json = json;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            BeanDeserializerBuilder builder) {
        ValueInstantiator creator = builder.getValueInstantiator();
        if (creator != null && creator.canCreateFromObjectWith()) {
            builder.setValueInstantiator(new ReportingCreator(creator, builder::hasIgnorable));
        }
        return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> found) {
        return checkingNumbers(bean.getBeanClass(), found);
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> found) {
        return checkingNumbers(type.getRawClass(), found);
    }

    /// {@return a module with the checks} Jackson 3 passes no optional numbers to a modifier.
    @SuppressWarnings("unchecked") // Each reads its own class.
    static SimpleModule module(JsonMapping json) {
        SimpleModule module = new SimpleModule(Jackson3Checks.class.getName());
        for (ValueDeserializer<?> reader :
                List.of(
                        new OptionalIntDeserializer(),
                        new OptionalLongDeserializer(),
                        new OptionalDoubleDeserializer())) {
            module.addDeserializer((Class<Object>) reader.handledType(), new Numbers(reader));
        }
        return module.setDeserializerModifier(new Jackson3Checks(json));
    }

    /// An application's own deserializer may convert on purpose, such as euros to cents.
    private static ValueDeserializer<?> checkingNumbers(Class<?> type, ValueDeserializer<?> found) {
        return StoredNumbers.CHECKED.contains(type) && isJacksons(found)
                ? new Numbers(found)
                : found;
    }

    private static boolean isJacksons(Object deserializer) {
        return deserializer.getClass().getName().startsWith("tools.jackson.");
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config,
            JavaType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> found) {
        return isJacksons(found)
                ? new Constants(found, new EnumForms(type.getRawClass(), json))
                : found;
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
            public Object deserializeKey(String key, DeserializationContext context) {
                Object constant = forms.constantOf(key);
                return constant == null ? found.deserializeKey(key, context) : constant;
            }
        };
    }

    /// Reports the parameters of a constructor that the JSON lacks.
    private static final class ReportingCreator extends ValueInstantiator.Delegating {
        private final Predicate<String> isIgnored;

        ReportingCreator(ValueInstantiator creator, Predicate<String> isIgnored) {
            super(creator);
            this.isIgnored = isIgnored;
        }

        @Override
        public ValueInstantiator createContextual(
                DeserializationContext context, BeanDescription.Supplier bean) {
            return new ReportingCreator(delegate().createContextual(context, bean), isIgnored);
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context,
                SettableBeanProperty[] properties,
                PropertyValueBuffer found) {
            if (lacksAny(properties, found)) {
                JacksonChecks.reportParameters(
                        context.getParser().streamReadContext().pathAsPointer().toString(),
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
                ValueDeserializer<?> reader,
                Object bean,
                String name) {
            Collection<Object> known = reader.getKnownPropertyNames();
            var parent = parser.streamReadContext().pathAsPointer().head();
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
        Numbers(ValueDeserializer<?> reader) {
            super(reader);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Numbers(reader);
        }

        @Override
        public @Nullable Object getNullValue(DeserializationContext context) {
            if (handledType().isPrimitive()) {
                throw new StoredNumbers.NoValueException("null", handledType());
            }
            return super.getNullValue(context);
        }

        /// A component that was added later is not a stored null.
        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            return getDelegatee().getAbsentValue(context);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            if (parser.hasToken(JsonToken.START_ARRAY) && handledType().isArray()) {
                return readArray(context.bufferAsCopyOfValue(parser), context);
            }
            if (parser.hasToken(JsonToken.VALUE_STRING) && handledType().isPrimitive()) {
                StoredNumbers.requireValue(parser.getString(), handledType());
            }
            // These tokens are complete, so the parser stays on them.
            boolean isNumber = parser.currentToken() != null && parser.currentToken().isNumeric();
            Object read = super.deserialize(parser, context);
            if (isNumber) {
                check(parser, read);
            }
            return read;
        }

        private Object readArray(TokenBuffer copy, DeserializationContext context) {
            try (JsonParser elements = copy.asParserOnFirstToken(context);
                    JsonParser again = copy.asParserOnFirstToken(context)) {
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

        private static void check(JsonParser number, @Nullable Object read) {
            boolean isInteger = number.hasToken(JsonToken.VALUE_NUMBER_INT);
            if (!isInteger || !(read instanceof Integer || read instanceof Long)) {
                StoredNumbers.requireFit(number.getString(), isInteger, read);
            }
        }
    }

    private static final class Constants extends DelegatingDeserializer {
        private final EnumForms forms;

        Constants(ValueDeserializer<?> reader, EnumForms forms) {
            super(reader);
            this.forms = forms;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new Constants(reader, forms);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Object constant =
                    parser.hasToken(JsonToken.VALUE_STRING)
                            ? forms.constantOf(parser.getString())
                            : null;
            return constant == null ? super.deserialize(parser, context) : constant;
        }
    }
}
