package io.ridgeline.adapter;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Drops the blocks of ids that Hibernate has drawn from sequences, which costs only a gap in the
/// ids. It uses reflection, since Hibernate is optional, and its versions differ.
public final class HibernateIds {
    private static final System.Logger LOG = System.getLogger(HibernateIds.class.getName());

    private HibernateIds() {}

    /// Makes all entities draw their next id from the database. Thread-safe.
    ///
    /// @param factory an `EntityManagerFactory`; anything else is ignored
    public static void forget(Object factory) {
        ClassLoader loader = factory.getClass().getClassLoader();
        Class<?> sessions;
        Class<?> entityManagers;
        try {
            sessions =
                    Class.forName(
                            "org.hibernate.engine.spi.SessionFactoryImplementor", false, loader);
            entityManagers =
                    Class.forName("jakarta.persistence.EntityManagerFactory", false, loader);
        } catch (ClassNotFoundException e) {
            return;
        }
        try {
            if (entityManagers.isInstance(factory)) {
                Object own =
                        entityManagers.getMethod("unwrap", Class.class).invoke(factory, sessions);
                for (Object entity :
                        entitiesOf(sessions.getMethod("getMappingMetamodel").invoke(own))) {
                    forgetIn(entity.getClass().getMethod("getGenerator").invoke(entity));
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "cannot reset the ids that Hibernate has cached; restart the application after a projection is rebuilt in place or restored ({0})",
                    e.toString());
        }
    }

    private static List<Object> entitiesOf(Object model) throws ReflectiveOperationException {
        List<Object> entities = new ArrayList<>();
        Consumer<Object> collector = entities::add;
        model.getClass()
                .getMethod("forEachEntityDescriptor", Consumer.class)
                .invoke(model, collector);
        return entities;
    }

    private static void forgetIn(@Nullable Object generator) throws ReflectiveOperationException {
        if (generator == null || !has(generator, "getOptimizer")) {
            return;
        }
        Object optimizer = generator.getClass().getMethod("getOptimizer").invoke(generator);
        if (has(optimizer, "reset")) {
            optimizer.getClass().getMethod("reset").invoke(optimizer);
            return;
        }
        // Earlier versions have no such method. They create the state when it is missing.
        for (Field field : optimizer.getClass().getDeclaredFields()) {
            if (field.getName().equals("noTenantState")) {
                field.setAccessible(true);
                field.set(optimizer, null);
            }
        }
    }

    private static boolean has(Object object, String method) {
        return Arrays.stream(object.getClass().getMethods())
                .map(Method::getName)
                .anyMatch(method::equals);
    }
}
