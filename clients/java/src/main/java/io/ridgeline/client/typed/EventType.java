package io.ridgeline.client.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Sets the stored type and the schema of an event's record.
///
/// ```java
/// @EventType("ItemAdded")
/// record ArticleAdded(String article) implements CartEvent {}
/// ```
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EventType {
    /// {@return the type of the stored events; empty for the simple name of the record} Set it
    /// before you rename a record whose events are stored.
    String value() default "";

    /// {@return the schema id that new events get; 0 for none, which counts as 1} Events of a lower
    /// one must be [upcast][EventTypes#upcasting].
    int schema() default 0;
}
