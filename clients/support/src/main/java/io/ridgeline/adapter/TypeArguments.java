package io.ridgeline.adapter;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The arguments that a class gives to the type variables of its supertypes.
public final class TypeArguments {
    private final Map<Type, Type> byVariable = new HashMap<>();

    public TypeArguments(Class<?> type) {
        add(type);
    }

    private void add(@Nullable Type type) {
        if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            for (int i = 0; i < raw.getTypeParameters().length; i++) {
                byVariable.put(
                        raw.getTypeParameters()[i], resolve(generic.getActualTypeArguments()[i]));
            }
            add(raw);
        } else if (type instanceof Class<?> plain) {
            add(plain.getGenericSuperclass());
            for (Type each : plain.getGenericInterfaces()) {
                add(each);
            }
        }
    }

    /// {@return the argument of a variable, or the upper bound of a wildcard; otherwise the type
    /// itself}
    Type resolve(Type type) {
        return type instanceof WildcardType wildcard
                ? resolve(wildcard.getUpperBounds()[0])
                : byVariable.getOrDefault(type, type);
    }

    /// {@return a type of a parameter as an overriding method of the class would have it at run
    /// time}
    public Type erase(Type type) {
        Type resolved = resolve(type);
        if (resolved instanceof TypeVariable<?> variable) {
            return erase(variable.getBounds()[0]);
        }
        return resolved instanceof ParameterizedType generic ? generic.getRawType() : resolved;
    }
}
