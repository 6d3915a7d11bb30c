package io.ridgeline.client.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares that an event's record reads newer schemas than its own correctly. Add it in the
/// release before the one that writes them.
///
/// Without it, an event of a newer [schema][EventType#schema] is read only if its JSON has every
/// component, and the state that includes it gets no snapshot.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ReadsUpTo {
    /// {@return the highest schema that the record reads; at least its own}
    int value();
}
