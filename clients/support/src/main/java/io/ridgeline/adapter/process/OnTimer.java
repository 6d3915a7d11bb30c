package io.ridgeline.adapter.process;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks the decision of a [ProcessManager] on the event of one of its timers. The method takes the
/// state, and a record or a sealed interface among the process's events. It returns
/// [io.ridgeline.client.typed.Changes], and must have no side effects.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnTimer {}
