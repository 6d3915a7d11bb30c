package io.ridgeline.adapter.projection;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a bean a [projection][io.ridgeline.client.projection.ReadModel] into the application's
/// database.
///
/// ```java
/// @Projection(name = "orders", version = 2, streamPrefixes = "order-", tables = "orders.sql")
/// class Orders {
///     @On void on(OrderPlaced event, RecordedEvent recorded, Tables sql) { … }
///     @OnErased void on(Erased notice, Tables sql) { … }
/// }
/// ```
///
/// Its methods run in a transaction of the application's manager, together with the position. So
/// they can also use `JdbcClient`, JPA or Panache. Query the tables through [ReadModels#of].
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Projection {
    /// {@return the name: 1 to 40 characters a-z, 0-9 and `-`, beginning with a letter}
    String name();

    /// {@return the version, from 1} Raise it whenever the tables, the handlers or the events
    /// change.
    int version() default 1;

    /// {@return the scripts on the class path that create the tables}
    String[] tables();

    /// {@return the prefixes of the streams to select; empty for all streams}
    String[] streamPrefixes() default {};

    /// {@return the types of the events to select; empty for all types}
    String[] types() default {};

    /// {@return whether all instances [divide the
    /// streams][io.ridgeline.client.projection.ProjectionBuilder#byStream]} By default, one handles
    /// all events in the cluster order.
    boolean byStream() default false;

    /// {@return whether a rebuild may go on although events are trimmed}
    boolean allowTrimmed() default false;

    /// {@return whether the tables keep nothing that an erasure must remove} Otherwise the bean
    /// needs a method with [OnErased].
    boolean ignoreErasures() default false;

    /// {@return the time for which queries
    /// [wait][io.ridgeline.client.projection.ProjectionBuilder#timeout]}
    int timeoutSeconds() default 10;

    /// {@return the [longest pause][io.ridgeline.client.projection.ProjectionBuilder#idleTimeout]
    /// within a transaction}
    int idleTimeoutSeconds() default 10;
}
