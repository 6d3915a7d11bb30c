package io.ridgeline.client.typed;

import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A change that sets or cancels a timer whose event is a record. A decision returns it in its
/// [Changes]. See [TimerChange] for names and guarantees.
///
/// A timer stores no data, so its event must equal the record that is read from `{}`, like one
/// without components. A command that sets any other fails with an [EventMappingException].
/// Immutable, and compared by value.
///
/// @param <E> the sealed interface of the events
public final class TypedTimer<E> {
    /// The type in [#change] until the event is encoded.
    private static final String NO_TYPE = "";

    private final TimerChange change;
    private final @Nullable E event;
    private final @Nullable Instant dueAt;
    private final Duration delay;

    private TypedTimer(
            TimerChange change, @Nullable E event, @Nullable Instant dueAt, Duration delay) {
        this.change = change;
        this.event = event;
        this.dueAt = dueAt;
        this.delay = delay;
    }

    /// {@return a change that sets a timer which is due at the given time} See [TimerChange#at] for
    /// the range of the time.
    ///
    /// @param <E> the sealed interface of the events
    public static <E> TypedTimer<E> at(String name, Instant dueAt, E event) {
        return new TypedTimer<>(
                TimerChange.at(name, dueAt, NO_TYPE),
                Objects.requireNonNull(event, "event"),
                dueAt,
                Duration.ZERO);
    }

    /// {@return a change that sets a timer which is due the given delay after its command} See
    /// [TimerChange#after] for the range of the delay.
    ///
    /// @param <E> the sealed interface of the events
    public static <E> TypedTimer<E> after(String name, Duration delay, E event) {
        return new TypedTimer<>(
                TimerChange.after(name, delay, NO_TYPE),
                Objects.requireNonNull(event, "event"),
                null,
                delay);
    }

    /// {@return a change that cancels a timer} Its command also succeeds if there is no such timer.
    ///
    /// @param <E> the sealed interface of the events
    public static <E> TypedTimer<E> cancel(String name) {
        return new TypedTimer<>(TimerChange.cancel(name), null, null, Duration.ZERO);
    }

    /// {@return a copy whose event has one more tag, for queries and erasures}
    ///
    /// @throws IllegalStateException for a cancellation
    public TypedTimer<E> withTag(String key, String value) {
        return new TypedTimer<>(change.withTag(key, value), event, dueAt, delay);
    }

    /// {@return the name of the timer, which is unique within its stream}
    public String name() {
        return change.name();
    }

    /// {@return the event that the timer appends; empty for a cancellation}
    public Optional<E> event() {
        return Optional.ofNullable(event);
    }

    /// {@return the tags from [#withTag], sorted by key, then by value}
    public List<Tag> tags() {
        return change.tags();
    }

    /// {@return the time at which the timer would be due if it were set at the given time; empty
    /// for a cancellation}
    public Optional<Instant> dueIfSetAt(Instant now) {
        return event().map(unused -> dueAt == null ? now.plus(delay) : dueAt);
    }

    /// @param codec checks the event, and names its type
    TimerChange encode(RecordCodec<? super E> codec) {
        if (event == null) {
            return change;
        }
        RecordType type = codec.typeOfTimer(name(), event);
        TimerChange encoded =
                dueAt == null
                        ? TimerChange.after(name(), delay, type.name())
                        : TimerChange.at(name(), dueAt, type.name());
        for (List<Tag> tags : List.of(tags(), type.tagsOf(event))) {
            for (Tag tag : tags) {
                encoded = encoded.withTag(tag.key(), tag.value());
            }
        }
        return encoded.withSchemaId(type.schema());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TypedTimer<?> that
                && name().equals(that.name())
                && tags().equals(that.tags())
                && Objects.equals(event, that.event)
                && Objects.equals(dueAt, that.dueAt)
                && delay.equals(that.delay);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name(), tags(), event, dueAt, delay);
    }

    @Override
    public String toString() {
        if (event == null) {
            return change.toString();
        }
        return "%s: %s %s%s"
                .formatted(
                        name(),
                        event,
                        dueAt == null ? "after " + delay : "at " + dueAt,
                        tags().isEmpty() ? "" : " with " + tags());
    }
}
