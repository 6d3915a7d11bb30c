package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.NewTimer;
import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.Utf8;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A change that sets or cancels a timer of a stream, as a part of an [Append]. When it is due, the
/// timer appends an event with the data `{}` to that stream: exactly once, never early, and never
/// after its cancellation.
///
/// ```java
/// TimerChange due = TimerChange.after("payment", Duration.ofMinutes(15), "PaymentDue");
/// client.append("order-7").event(placed).timer(due.withTag("customer", "c3")).send();
/// ```
///
/// A name has 1 to 128 bytes of UTF-8, without control characters and `/`. It outlasts erasures, so
/// keep personal data out of it. Setting a timer replaces a pending one with its name.
///
/// Immutable; the `with…` methods return changed copies, and those that describe the timer's event
/// throw [IllegalStateException] for a cancellation. Without [an id][#withId], one object can serve
/// many appends.
public final class TimerChange {
    private static final Instant DUE_MAX =
            LocalDateTime.of(9999, 12, 31, 23, 59, 59, 999_999_000).toInstant(ZoneOffset.UTC);
    private static final Duration DELAY_MAX = Duration.ofDays(36_525);

    private final String name;
    private final @Nullable UUID id;

    /// Null for a cancellation. Its tags are in [#tags].
    private final @Nullable NewTimer timer;

    private final TagSet tags;

    private TimerChange(String name, @Nullable UUID id, @Nullable NewTimer timer, TagSet tags) {
        this.name = name;
        this.id = id;
        this.timer = timer;
        this.tags = tags;
    }

    /// {@return a change that sets a timer which is due at the given time}
    ///
    /// @param dueAt from 1980 to the year 9999, or [Instant#EPOCH]; rounded up to microseconds. A
    ///   time in the past is due at once
    /// @param type the type of its event, such as `PaymentDue`
    /// @throws IllegalArgumentException if the time is out of range
    public static TimerChange at(String name, Instant dueAt, String type) {
        if (dueAt.isBefore(Instant.EPOCH) || dueAt.isAfter(DUE_MAX)) {
            throw new IllegalArgumentException(
                    "timer %s is due at %s, expected a time from 1970 to 9999"
                            .formatted(name, dueAt));
        }
        return of(name, type, NewTimer.newBuilder().setDueMicros(Micros.of(dueAt.plusNanos(999))));
    }

    /// {@return a change that sets a timer which is due the given delay after its append, by the
    /// clocks of the cluster}
    ///
    /// @param delay from zero to 100 years, rounded up to microseconds
    /// @param type the type of its event, such as `PaymentDue`
    /// @throws IllegalArgumentException if the delay is out of range
    public static TimerChange after(String name, Duration delay, String type) {
        if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException(
                    "timer %s has the delay %s, expected zero to 100 years".formatted(name, delay));
        }
        long micros = TimeUnit.MICROSECONDS.convert(delay.plusNanos(999));
        return of(name, type, NewTimer.newBuilder().setDelayMicros(micros));
    }

    private static TimerChange of(String name, String type, NewTimer.Builder timer) {
        return new TimerChange(
                Utf8.checked(name), null, timer.setType(Utf8.checked(type)).build(), TagSet.EMPTY);
    }

    /// {@return a change that cancels a timer} Its append also succeeds if there is no such timer.
    public static TimerChange cancel(String name) {
        return new TimerChange(Utf8.checked(name), null, null, TagSet.EMPTY);
    }

    /// {@return a copy with an id, which makes its append safe to repeat} By default, the id is
    /// derived from the first event of the append. An append without events generates one.
    ///
    /// @param newId unique among the events and timer changes of the partition key
    public TimerChange withId(UUID newId) {
        return new TimerChange(name, newId, timer, tags);
    }

    /// {@return a copy whose timer appends an event with one more tag} An erasure by that tag also
    /// ends the timer.
    public TimerChange withTag(String key, String value) {
        requireTimer();
        return new TimerChange(name, id, timer, tags.with(Utf8.checked(key), Utf8.checked(value)));
    }

    /// {@return a copy with the schema id of the event that the timer appends}
    ///
    /// @param schema the id in the schema registry, as an unsigned number; 0 for none, which is the
    ///   default
    public TimerChange withSchemaId(int schema) {
        return with(it -> it.setSchemaId(schema));
    }

    /// {@return a copy with the metadata of the event that the timer appends} By default, the
    /// metadata is a JSON object with the name of the timer as `$timer`, and with the [cause and
    /// trace context][Correlation].
    ///
    /// @param bytes the metadata, which is copied; empty for the default
    public TimerChange withMetadata(byte[] bytes) {
        return with(it -> it.setMetadata(ByteString.copyFrom(bytes)));
    }

    /// {@return a copy whose timer is paused, so that it fires only after an operator has called
    /// [Timers#resume]} Imports use this for the timers that they set.
    public TimerChange paused() {
        return with(it -> it.setPaused(true));
    }

    /// {@return a copy whose event has the fields of its command} Nodes add their default metadata
    /// only to a timer without any, so this includes it.
    TimerChange withAddedMetadata(AddedMetadata added) {
        byte[] own = requireTimer().getMetadata().toByteArray();
        if (own.length == 0) {
            own = Utf8.encode(MetadataFields.prepend(Map.of("$timer", name), ""));
        }
        EventMetadata metadata = new EventMetadata(own, added);
        return new TimerChange(name, id, timer, metadata.addTagsTo(tags))
                .withMetadata(metadata.bytes());
    }

    private TimerChange with(UnaryOperator<NewTimer.Builder> change) {
        return new TimerChange(name, id, change.apply(requireTimer().toBuilder()).build(), tags);
    }

    private NewTimer requireTimer() {
        if (timer == null) {
            throw new IllegalStateException(
                    "the cancellation of timer " + name + " has no event to describe");
        }
        return timer;
    }

    /// {@return the name of the timer, which is unique within its stream}
    public String name() {
        return name;
    }

    /// {@return the id that was set with [#withId]; empty if none was set}
    public Optional<UUID> id() {
        return Optional.ofNullable(id);
    }

    /// {@return whether this change cancels the timer, instead of setting it}
    public boolean isCancellation() {
        return timer == null;
    }

    /// {@return the type of the timer's event; empty for a cancellation}
    public Optional<String> type() {
        return Optional.ofNullable(timer).map(NewTimer::getType);
    }

    /// {@return the tags of the timer's event, sorted by key, then by value}
    public List<Tag> tags() {
        return tags.toList();
    }

    io.ridgeline.api.v1.TimerChange toMessage(String stream) {
        var message =
                io.ridgeline.api.v1.TimerChange.newBuilder()
                        .setStream(Utf8.checked(stream))
                        .setName(name);
        if (id != null) {
            message.setId(Ids.encode(id));
        }
        if (timer == null) {
            message.setCancel(io.ridgeline.api.v1.TimerChange.Cancel.getDefaultInstance());
        } else {
            NewTimer.Builder set = timer.toBuilder();
            tags().forEach(tag -> set.addTagsBuilder().setKey(tag.key()).setValue(tag.value()));
            message.setSet(set);
        }
        return message.build();
    }

    @Override
    public String toString() {
        if (timer == null) {
            return "cancel " + name;
        }
        return "%s: %s %s"
                .formatted(
                        name,
                        timer.getType(),
                        timer.hasDueMicros()
                                ? "at " + Micros.toInstant(timer.getDueMicros())
                                : "after " + Duration.ofNanos(timer.getDelayMicros() * 1_000));
    }
}
