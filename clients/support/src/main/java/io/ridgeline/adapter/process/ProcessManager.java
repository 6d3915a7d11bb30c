package io.ridgeline.adapter.process;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.process.ProcessState;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a bean a [process][io.ridgeline.client.process.ProcessDefinition].
///
/// ```java
/// @ProcessManager(name = "checkout", state = Checkout.class, streamPrefixes = "order-")
/// class Checkouts {
///     @OnInput(key = "order") Changes<CheckoutEvent> on(Checkout state, Placed input) { … }
///     @OnTimer Changes<CheckoutEvent> on(Checkout state, PaymentDue timer) { … }
///     @OnEvent void on(Expired event, String order, RecordedEvent recorded) { … }
/// }
/// ```
///
/// Its methods are neither private nor static, and are called on several threads. The process
/// starts before the application serves requests, and stops after that.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ProcessManager {
    /// {@return the name: 1 to 40 characters a-z, 0-9 and `-`, beginning with a letter}
    String name();

    /// {@return the class of an instance's state} Its constructor without parameters gives the
    /// state before the first input.
    Class<? extends ProcessState<?, ?>> state();

    /// {@return the prefixes of the streams with its inputs; empty for all streams} They take no
    /// placeholders. A later release may add and remove some.
    String[] streamPrefixes() default {};

    /// {@return the stored types of the inputs and timers of other releases that this one gives up}
    /// See [io.ridgeline.client.process.ProcessDefinition.Builder#withdraw].
    String[] withdrawn() default {};

    /// {@return the prefixes of other releases that this one gives up} See
    /// [io.ridgeline.client.process.ProcessDefinition.Builder#withdrawPrefix].
    String[] withdrawnPrefixes() default {};

    /// {@return the place of the first input, if the process is new}
    ConsumerGroup.Start start() default ConsumerGroup.Start.END;

    /// {@return the number of threads for decisions, and that for handlers, from 1 to 256}
    int concurrency() default 4;

    /// {@return the number of failures after which an input or an event is parked, up to 1,000,000}
    /// 0 keeps the groups' setting, which is 8 for inputs, and 3,000 for handlers, which last about
    /// a day.
    int attempts() default 0;

    /// {@return whether a failed handler is retried until it succeeds, whatever the [#attempts]}
    boolean retryWithoutEnd() default false;

    /// {@return the pause after the first failure of a handler, which doubles with each further
    /// one} 0 keeps the group's setting, which is 100 at first.
    long backoffMillis() default 0;

    /// {@return the longest pause, up to one day} It needs [#backoffMillis].
    long backoffMaxMillis() default 30_000;

    /// {@return whether an input is passed over if it is trimmed between its routing and its
    /// decision} Otherwise its instance is parked.
    boolean allowTrimmed() default false;

    /// {@return whether the state of an instance is built from its other events if some are erased
    /// or skipped} By default, such an instance is parked.
    boolean allowErased() default false;
}
