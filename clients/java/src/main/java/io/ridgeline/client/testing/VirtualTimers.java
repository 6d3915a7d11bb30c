package io.ridgeline.client.testing;

import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The clock and the pending timers of a fixture. Immutable.
///
/// @param pending in the order in which they fire
record VirtualTimers<E>(Instant now, List<Pending<E>> pending) {
    private static final Instant DUE_MIN =
            LocalDate.of(1980, 1, 1).atStartOfDay().toInstant(ZoneOffset.UTC);

    record Pending<E>(Instant due, TypedTimer<? extends E> timer) {
        E event() {
            return timer.event().orElseThrow();
        }
    }

    static <E> VirtualTimers<E> none() {
        return new VirtualTimers<>(Instant.now(), List.of());
    }

    VirtualTimers<E> at(Instant time) {
        return new VirtualTimers<>(time, pending);
    }

    /// {@return the time after a wait}
    Instant after(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the time " + time + " is negative");
        }
        return now.plus(time);
    }

    VirtualTimers<E> changed(List<TypedTimer<? extends E>> changes) {
        List<Pending<E>> all = new ArrayList<>(pending);
        for (TypedTimer<? extends E> change : changes) {
            all.removeIf(each -> each.timer().name().equals(change.name()));
            change.dueIfSetAt(now)
                    .ifPresent(due -> all.add(new Pending<>(checked(due, change), change)));
        }
        all.sort(Comparator.comparing(Pending::due));
        return new VirtualTimers<>(now, all);
    }

    /// A node takes an earlier time for a mistaken unit. A test may set its clock back that far.
    private Instant checked(Instant due, TypedTimer<?> timer) {
        if (due.isBefore(DUE_MIN) && !due.equals(Instant.EPOCH) && !now.isBefore(DUE_MIN)) {
            throw new IllegalArgumentException(
                    "timer %s is due at %s, expected a time from 1980 on, or a delay"
                            .formatted(timer.name(), due));
        }
        return due;
    }

    /// {@return the next timer, if it is due by a time}
    Optional<Pending<E>> dueBy(Instant time) {
        return pending.stream().findFirst().filter(first -> !first.due().isAfter(time));
    }

    /// {@return the timers at the moment after the next one has fired}
    VirtualTimers<E> fired() {
        Instant due = pending.get(0).due();
        return new VirtualTimers<>(
                due.isAfter(now) ? due : now, pending.subList(1, pending.size()));
    }

    /// {@return the timers after the first one with this event has fired, whatever the time}
    VirtualTimers<E> firedEarly(Object event) {
        for (Pending<E> each : pending) {
            if (each.event().equals(event)) {
                return changed(List.of(TypedTimer.<E>cancel(each.timer().name())));
            }
        }
        throw new AssertionError(
                "%s is the event of a timer, but none of the pending timers %s has it; first give the input that sets it"
                        .formatted(event, names()));
    }

    VirtualTimers<E> cleared() {
        return new VirtualTimers<>(now, List.of());
    }

    List<String> names() {
        return pending.stream().map(each -> each.timer().name()).sorted().toList();
    }
}
