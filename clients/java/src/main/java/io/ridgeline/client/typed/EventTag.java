package io.ridgeline.client.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a component of an event's record a tag, by which queries find the event.
///
/// ```java
/// record Subscribed(@EventTag("course") String course, @EventTag("student") UUID student) {}
/// ```
///
/// In Kotlin, annotate a property of the primary constructor.
///
/// The value is a string, an integer, a boolean, a UUID, an enum, or a record with a single such
/// component. A collection gives a tag for each element, and null gives none.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface EventTag {
    /// {@return the key of the tag}
    String value();
}
