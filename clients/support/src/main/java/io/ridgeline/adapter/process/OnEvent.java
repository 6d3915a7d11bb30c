package io.ridgeline.adapter.process;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a [handler][io.ridgeline.client.process.ProcessHandler] of a [ProcessManager], which sends
/// commands or calls services, at least once. The method takes a record or a sealed interface among
/// the process's events, and optionally the key as a `String`, the `RecordedEvent`, and the
/// `Delivery` with the number of the attempt. It returns `void`, and may block.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnEvent {}
