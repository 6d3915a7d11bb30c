package io.ridgeline.client.typed;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Tag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The events and the timers that a decision returns. They take effect in one transaction.
///
/// ```java
/// Changes<OrderEvent> place() {
///     return Changes.of(new Placed(), TypedTimer.after("payment", ofMinutes(15), new PaymentDue()));
/// }
/// ```
///
/// @param <E> the sealed interface of the events
/// @param events the events to append
/// @param timers the timers to set or cancel in the stream of the events
public record Changes<E>(List<E> events, List<TypedTimer<? extends E>> timers) {
    /// Creates the changes with unmodifiable copies of the lists.
    ///
    /// @throws IllegalArgumentException if two timers have the same name
    public Changes {
        events = List.copyOf(events);
        timers = List.copyOf(timers);
        Set<String> names = new HashSet<>();
        for (TypedTimer<? extends E> timer : timers) {
            if (!names.add(timer.name())) {
                throw new IllegalArgumentException(
                        "a decision changes timer %s twice; setting it is enough to replace it"
                                .formatted(timer.name()));
            }
        }
    }

    /// {@return changes that append no events, and set or cancel no timers}
    ///
    /// @param <E> the sealed interface of the events
    public static <E> Changes<E> none() {
        return new Changes<>(List.of(), List.of());
    }

    /// {@return changes that append one event, and set or cancel any number of timers}
    ///
    /// @param <E> the sealed interface of the events
    @SafeVarargs
    public static <E> Changes<E> of(E event, TypedTimer<? extends E>... timers) {
        List<TypedTimer<? extends E>> all = new ArrayList<>();
        for (TypedTimer<? extends E> timer : timers) {
            all.add(timer);
        }
        return new Changes<>(List.of(event), all);
    }

    /// {@return changes that append any number of events, and set or cancel any number of timers}
    ///
    /// @param <E> the sealed interface of the events
    @SafeVarargs
    public static <E> Changes<E> ofAll(
            List<? extends E> events, TypedTimer<? extends E>... timers) {
        List<TypedTimer<? extends E>> all = new ArrayList<>();
        for (TypedTimer<? extends E> timer : timers) {
            all.add(timer);
        }
        return new Changes<>(List.copyOf(events), all);
    }

    /// {@return changes that set or cancel one timer, and append no event}
    ///
    /// @param <E> the sealed interface of the events
    public static <E> Changes<E> ofTimer(TypedTimer<? extends E> timer) {
        return new Changes<>(List.of(), List.of(timer));
    }

    /// {@return the events of a decision as readers would get them} It makes the checks of an
    /// append, also for the timers, with the default limits of a node, and needs no server.
    ///
    /// @throws EventMappingException if an append would refuse an event or a timer
    public static <E> List<E> readBack(
            Changes<? extends E> changes, EventTypes<E> types, JsonMapping json) {
        RecordCodec<E> codec = new RecordCodec<>(json, types);
        AppendCheck check = new AppendCheck();
        changes.timers().forEach(timer -> check.addTimer(timer.encode(codec)));
        List<E> read = new ArrayList<>();
        for (E event : changes.events()) {
            List<Tag> tags = types.tagsOf(event);
            byte[] data = codec.write(event);
            check.addEvent(types.nameOf(event), tags, data.length);
            read.add(codec.readUnsent(EventData.of(types.nameOf(event), "", data)));
        }
        return List.copyOf(read);
    }
}
