package io.ridgeline.adapter.projection;

import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;

/// The read models of an application, as a bean. Thread-safe.
public interface ReadModels {
    /// {@return the model of a class with [Projection], for queries} It can be asked for before the
    /// application has started.
    ///
    /// @throws IllegalArgumentException if the class has no such annotation, or is invalid
    ReadModel of(Class<?> projection);

    /// {@return a builder with the application's client, mapping and transactions} The application
    /// starts and closes each bean of the type [ReadModel], such as a
    /// [fold][ProjectionBuilder#fold].
    ProjectionBuilder builder(String name, int version);
}
