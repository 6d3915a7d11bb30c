package io.ridgeline.adapter.process;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks the decision of a [ProcessManager] on an event of another stream. The method takes the
/// state, and a record or a sealed interface. It returns [io.ridgeline.client.typed.Changes], and
/// must have no side effects.
///
/// Exactly one attribute says which instance gets the input.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnInput {
    /// {@return the component of the input that has the key} It is a string, a UUID, an int, a long
    /// or an enum. An input with null is passed over.
    String key() default "";

    /// {@return the prefix that precedes the key in the name of the input's stream} With `order-`,
    /// the stream `order-7` has the key `7`. Inputs of other streams are passed over. An input that
    /// cannot be read then parks only its own instance, while with [#key] it stops them all.
    String keyAfter() default "";
}
