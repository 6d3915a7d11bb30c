package io.ridgeline.adapter.projection;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a method of a [Projection] as a handler of events.
///
/// It takes a record, a sealed interface or a `RecordedEvent`. After that, it can take the
/// `RecordedEvent` and the `Tables`, in any order. It returns `void`, and is neither private nor
/// static. If several methods take an event, they run in the order of their names, but those for a
/// `RecordedEvent` last.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface On {}
