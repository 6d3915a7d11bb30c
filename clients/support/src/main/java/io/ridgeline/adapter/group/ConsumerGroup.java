package io.ridgeline.adapter.group;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a method of a bean the handler of a [consumer group][io.ridgeline.client.Group].
///
/// ```java
/// @ConsumerGroup(name = "billing", mode = Mode.SHARED, streamPrefixes = "order-")
/// void charge(RecordedEvent event) { … }
/// ```
///
/// The method takes an event or a `List` of events, and optionally a `Delivery`. An event is a
/// `RecordedEvent`, or [a record of a sealed interface][io.ridgeline.client.typed.TypedClient],
/// which its `RecordedEvent` can follow. A method that takes one of these records passes over the
/// others. It returns `void`, and is neither private nor static. It may block. Events count as
/// handled when it returns; after an exception, they are retried, and then their stream is parked.
///
/// The name, the prefixes, the types and the key can have placeholders, such as
/// `${billing.group:billing}`, and in Spring also expressions, such as `#{@topics.all}`. For the
/// prefixes and the types, the result is split at commas. A missing or empty result fails the
/// start, and so does a method that the framework would run asynchronously. The annotation is
/// inherited from superclasses and interfaces. In Spring, it can be part of a composed annotation.
///
/// The application joins the group once it has started, and leaves before its client is closed. The
/// first member creates the group. An application whose mode, key or filter differs from that of
/// the existing group does not start.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface ConsumerGroup {
    /// {@return the name of the group} Only one method of an application may have it.
    String name();

    /// {@return the way in which the instances of the application divide the events}
    Mode mode() default Mode.EXCLUSIVE;

    /// {@return the prefixes of the streams to select; empty for all streams}
    String[] streamPrefixes() default {};

    /// {@return the types of the events to select; empty for all types}
    String[] types() default {};

    /// {@return the partition key to select; empty for all keys}
    String key() default "";

    /// {@return the place at which the group begins, if it is new}
    Start start() default Start.OLDEST;

    /// {@return the number of threads that handle different streams of a shared group, from 1 to
    /// 256}
    int concurrency() default 1;

    /// {@return the number of failures of an event after which its stream is parked, up to
    /// 1,000,000} 0 keeps the group's setting, which is 8 at first.
    int attempts() default 0;

    /// {@return whether a failed event is retried until it succeeds, instead of being parked}
    boolean retryWithoutEnd() default false;

    /// {@return the pause after the first failure of an event, which doubles with each further one}
    /// 0 keeps the group's setting, which is 100 at first.
    long backoffMillis() default 0;

    /// {@return the longest pause, up to one day} It needs [#backoffMillis].
    long backoffMaxMillis() default 30_000;

    /// The way in which members divide the events.
    ///
    /// This type may grow in later releases, so a `switch` over it needs a `default` branch.
    enum Mode {
        /// One member gets all events, in the cluster order. The others stand by.
        EXCLUSIVE,
        /// Each stream goes to one member at a time, in order.
        SHARED,
        /// A work queue: each event is handled, retried and parked by itself, in no order.
        BY_EVENT
    }

    /// The place at which a new group begins.
    ///
    /// This type may grow in later releases, so a `switch` over it needs a `default` branch.
    enum Start {
        /// The oldest event.
        OLDEST,
        /// After all events that were acknowledged before.
        END
    }
}
