package io.ridgeline.adapter;

import io.ridgeline.adapter.projection.ReadModels;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.client.typed.TypedClient;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds, starts and stops the read models of an application. Thread-safe.
public final class ApplicationModels implements ReadModels {
    private final Supplier<RidgelineClient> client;
    private final Supplier<TypedClient> typed;
    private final Supplier<Transactions> transactions;
    private final Map<Class<?>, ReadModel> byClass = new LinkedHashMap<>();
    private final Map<Class<?>, Map<Method, GroupMethod.Invoker>> invokers =
            new ConcurrentHashMap<>();
    private volatile List<ReadModel> started = List.of();

    /// The suppliers are called only if the application has a model.
    public ApplicationModels(
            Supplier<RidgelineClient> client,
            Supplier<TypedClient> typed,
            Supplier<Transactions> transactions) {
        this.client = client;
        this.typed = typed;
        this.transactions = transactions;
    }

    @Override
    public synchronized ReadModel of(Class<?> projection) {
        ReadModel model = byClass.get(projection);
        if (model == null) {
            ProjectionClass declared = new ProjectionClass(projection);
            model =
                    declared.build(
                            builder(declared.projection().name(), declared.projection().version()),
                            method ->
                                    Objects.requireNonNull(
                                            invokers.getOrDefault(projection, Map.of())
                                                    .get(method)));
            byClass.put(projection, model);
        }
        return model;
    }

    @Override
    public ProjectionBuilder builder(String name, int version) {
        return ReadModel.builder(client.get(), inApplication(transactions.get()), name, version)
                .typed(typed);
    }

    /// Frameworks find the application through the thread's loader.
    private static Transactions inApplication(Transactions plain) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return new Transactions() {
            @Override
            public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
                Thread thread = Thread.currentThread();
                ClassLoader before = thread.getContextClassLoader();
                thread.setContextClassLoader(loader);
                try {
                    return plain.run(work);
                } finally {
                    thread.setContextClassLoader(before);
                }
            }

            @Override
            public void forgetCachedIds() {
                plain.forgetCachedIds();
            }
        };
    }

    /// Adds a bean with `@Projection`, before the start.
    ///
    /// @param invoker gives the means to call one of its handlers
    public void addBean(Class<?> projection, Function<Method, GroupMethod.Invoker> invoker) {
        invokers.put(
                projection,
                new ProjectionClass(projection)
                        .methods().stream().collect(Collectors.toMap(method -> method, invoker)));
        ReadModel unused = of(projection);
    }

    /// Starts the annotated models, and those that are beans themselves.
    ///
    /// @throws RuntimeException if one cannot start. The others have then stopped again
    public void start(Collection<? extends ReadModel> built) {
        Set<ReadModel> all = new LinkedHashSet<>(annotated());
        all.addAll(built);
        Set<String> groups = new HashSet<>();
        for (ReadModel model : all) {
            if (!groups.add(model.group())) {
                throw new IllegalArgumentException(
                        "two beans declare " + model + "; give each a name of its own");
            }
        }
        started = List.copyOf(all);
        try {
            all.forEach(ReadModel::start);
        } catch (RuntimeException e) {
            stop();
            throw e;
        }
    }

    private synchronized List<ReadModel> annotated() {
        for (Class<?> projection : byClass.keySet()) {
            if (!invokers.containsKey(projection)) {
                throw new IllegalArgumentException(
                        "@Projection %s is used, but is not a bean; in Spring, add @Component"
                                .formatted(projection.getName()));
            }
        }
        return List.copyOf(byClass.values());
    }

    /// Lets running transactions finish, and leaves all groups.
    public void stop() {
        started.forEach(ReadModel::close);
    }

    /// {@return whether all models may serve queries}
    public boolean areReady() {
        return started.stream().allMatch(model -> model.status().isReady());
    }
}
