package io.ridgeline.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tells whether the code of a state has changed.
public final class ClassFiles {
    private static final ClassValue<String> DIGESTS =
            new ClassValue<>() {
                @Override
                protected String computeValue(Class<?> type) {
                    Map<String, String> files = new TreeMap<>();
                    collect(type, files);
                    return files.isEmpty() ? "" : Digests.of(files.toString());
                }
            };

    private ClassFiles() {}

    /// {@return a digest of the class files of a class, its supertypes, its permitted subclasses
    /// and the types of its fields} It is empty for a class of the JDK, and if there are no class
    /// files, as in a native executable.
    public static String digestOf(Class<?> type) {
        return DIGESTS.get(type);
    }

    private static void collect(@Nullable Type type, Map<String, String> files) {
        List<Type> related = new ArrayList<>();
        if (type instanceof ParameterizedType generic) {
            related.add(generic.getRawType());
            Collections.addAll(related, generic.getActualTypeArguments());
        } else if (type instanceof WildcardType wildcard) {
            Collections.addAll(related, wildcard.getUpperBounds());
        } else if (type instanceof GenericArrayType array) {
            related.add(array.getGenericComponentType());
        } else if (type instanceof Class<?> array && array.isArray()) {
            related.add(array.getComponentType());
        } else if (type instanceof Class<?> plain
                && !ValueFields.isOfJdk(plain)
                && !files.containsKey(plain.getName())) {
            try (InputStream file =
                    plain.getResourceAsStream("/" + plain.getName().replace('.', '/') + ".class")) {
                if (file == null) {
                    return;
                }
                files.put(
                        plain.getName(),
                        Digests.of(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)));
                collect(plain.getSuperclass(), files);
                Collections.addAll(related, plain.getInterfaces());
                if (plain.isSealed()) {
                    Collections.addAll(related, plain.getPermittedSubclasses());
                }
                ValueFields.of(plain).forEach(field -> related.add(field.getGenericType()));
            } catch (IOException | TypeNotPresentException | LinkageError e) {
                // A library may name classes that are absent. The digest covers the others.
            }
        }
        related.forEach(each -> collect(each, files));
    }
}
