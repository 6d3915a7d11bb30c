package io.ridgeline.client.typed;

import io.ridgeline.client.internal.ValueFields;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Builds an instance of a record with a value in every component. The same record always gets the
/// same values.
final class Samples {
    private final boolean isModest;

    /// Each digit selects the subtype at one level of nested sealed types.
    private int variant;

    /// The classes that are being built. One that contains itself ends there.
    private final Set<Class<?>> open = new HashSet<>();

    private Samples(int variant, boolean isModest) {
        this.variant = variant;
        this.isModest = isModest;
    }

    /// {@return a sample}
    ///
    /// @param variant selects the subtypes of sealed components; below [Shape#variants]
    /// @param isModest false for values that reveal a narrower type, which a constructor or a
    ///   format may refuse
    /// @throws IllegalArgumentException if the record cannot be built
    static Object of(Class<?> record, int variant, boolean isModest) {
        return new Samples(variant, isModest).instanceOf(record, Map.of());
    }

    /// @param bound the arguments of the enclosing class's type variables
    private @Nullable Object valueOf(Type type, String name, Map<Type, Type> bound) {
        if (type instanceof Class<?> plain) {
            return valueOf(plain, List.of(), name, bound);
        } else if (type instanceof ParameterizedType generic) {
            return valueOf(
                    (Class<?>) generic.getRawType(),
                    List.of(generic.getActualTypeArguments()),
                    name,
                    bound);
        } else if (type instanceof WildcardType wildcard) {
            return valueOf(wildcard.getUpperBounds()[0], name, bound);
        } else if (type instanceof GenericArrayType) {
            throw new IllegalArgumentException(name + " is a " + type.getTypeName());
        }
        return valueOf(bound.getOrDefault(type, String.class), name, Map.of());
    }

    private @Nullable Object valueOf(
            Class<?> type, List<Type> arguments, String name, Map<Type, Type> bound) {
        Object plain = PlainSamples.of(type, name, isModest);
        Type first = arguments.isEmpty() ? String.class : arguments.get(0);
        if (plain != null) {
            return plain;
        } else if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            return constants.length == 0 ? null : constants[Math.min(1, constants.length - 1)];
        } else if (type.isArray()) {
            Object element = valueOf(type.getComponentType(), name, bound);
            Object array = Array.newInstance(type.getComponentType(), element == null ? 0 : 1);
            if (element != null) {
                Array.set(array, 0, element);
            }
            return array;
        } else if (type == Optional.class) {
            return Optional.ofNullable(valueOf(first, name, bound));
        } else if (ValueFields.isOfJdk(type) && Iterable.class.isAssignableFrom(type)) {
            Collection<Object> elements =
                    pick(
                            type,
                            name,
                            List.of(
                                    new ArrayList<>(),
                                    new LinkedHashSet<>(),
                                    new TreeSet<>(),
                                    new ArrayDeque<>()));
            // A list has its element twice, which reveals a change to a set.
            Optional.ofNullable(valueOf(first, name, bound))
                    .ifPresent(element ->
                            elements.addAll(Collections.nCopies(isModest ? 1 : 2, element)));
            return elements;
        } else if (ValueFields.isOfJdk(type) && Map.class.isAssignableFrom(type)) {
            Map<Object, Object> entries =
                    pick(type, name, List.of(new LinkedHashMap<>(), new TreeMap<>()));
            Object key = valueOf(first, "key", bound);
            Object value =
                    valueOf(arguments.isEmpty() ? String.class : arguments.get(1), name, bound);
            if (key != null && value != null) {
                entries.put(key, value);
            }
            return entries;
        }
        Class<?> concrete = type;
        int outerVariant = variant;
        if (Shape.isChoice(type)) {
            List<Class<?>> subtypes = Shape.subtypesOf(type);
            concrete = subtypes.get(variant % subtypes.size());
            variant /= subtypes.size();
        } else if (ValueFields.isOfJdk(type) || Modifier.isAbstract(type.getModifiers())) {
            throw new IllegalArgumentException(name + " is a " + type.getName());
        }
        Map<Type, Type> inner = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            inner.put(
                    type.getTypeParameters()[i],
                    bound.getOrDefault(arguments.get(i), arguments.get(i)));
        }
        Object instance = open.contains(concrete) ? null : instanceOf(concrete, inner);
        variant = outerVariant;
        return instance;
    }

    private static <T> T pick(Class<?> type, String name, List<T> candidates) {
        return candidates.stream()
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " is a " + type.getName()));
    }

    private Object instanceOf(Class<?> type, Map<Type, Type> bound) {
        Object singleton = KotlinClasses.singletonOf(type);
        if (singleton != null) {
            return singleton;
        }
        open.add(type);
        try {
            return construct(type, bound);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    "the constructor of %s throws %s".formatted(type.getSimpleName(), e.getCause()),
                    e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " has no constructor for its fields", e);
        } finally {
            open.remove(type);
        }
    }

    private Object construct(Class<?> type, Map<Type, Type> bound)
            throws ReflectiveOperationException {
        // Kotlin declares the fields of a constructor first, and in its order.
        List<Field> fields =
                Arrays.stream(type.getDeclaredFields())
                        .filter(ValueFields.of(type)::contains)
                        .toList();
        for (int count = fields.size(); count > 0; count--) {
            List<Field> given = fields.subList(0, count);
            Class<?>[] parameters = given.stream().map(Field::getType).toArray(Class<?>[]::new);
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                if (Arrays.equals(constructor.getParameterTypes(), parameters)) {
                    constructor.setAccessible(true);
                    return constructor.newInstance(
                            given.stream()
                                    .map(field ->
                                            valueOf(field.getGenericType(), field.getName(), bound))
                                    .toArray());
                }
            }
        }
        Constructor<?> empty = type.getDeclaredConstructor();
        empty.setAccessible(true);
        Object bean = empty.newInstance();
        for (Field field : ValueFields.of(type)) {
            if (!Modifier.isFinal(field.getModifiers())
                    && !Modifier.isTransient(field.getModifiers())) {
                field.set(bean, valueOf(field.getGenericType(), field.getName(), bound));
            }
        }
        return bean;
    }
}
