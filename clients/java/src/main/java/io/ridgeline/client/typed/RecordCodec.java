package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Upcasters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Converts the records of a sealed interface to JSON and back, and refuses any conversion that
/// would change their meaning.
record RecordCodec<E>(JsonMapping json, EventTypes<E> types) {
    /// {@return the JSON of a record}
    ///
    /// @throws EventMappingException unless a read would return the same data
    byte[] write(E event) {
        RecordType type = types.typeOf(event);
        if (type.singleton() != null) {
            return "{}".getBytes(StandardCharsets.UTF_8);
        }
        byte[] data;
        Optional<String> loss;
        try {
            data = json.write(event);
            // An event that cannot be read would block its stream for good.
            RecordReading copy = new RecordReading(json, data, type);
            loss = RoundTrip.lossOf(event, copy).or(() -> copy.misfit(true));
        } catch (RuntimeException e) {
            throw new EventMappingException(
                    "cannot convert %s to JSON and back%s: %s"
                            .formatted(
                                    type.record().getName(),
                                    type.record().isRecord()
                                            ? ""
                                            : ", which needs jackson-module-kotlin",
                                    e.getMessage()),
                    e);
        }
        if (loss.isPresent()) {
            throw new EventMappingException(
                    "%s would lose data in its JSON: %s. Give the component a concrete type that the mapper keeps; a subclass needs @JsonTypeInfo"
                            .formatted(type.record().getName(), loss.get()),
                    null);
        }
        return data;
    }

    /// {@return the type of a timer's event}
    ///
    /// @throws EventMappingException unless a read of the timer's data returns that event
    RecordType typeOfTimer(String timer, E event) {
        RecordType type = types.typeOf(event);
        String problem;
        RuntimeException cause = null;
        try {
            Object read =
                    new RecordReading(json, "{}".getBytes(StandardCharsets.UTF_8), type).value();
            if (read.equals(event)) {
                return type;
            }
            problem = "that is read as another value";
        } catch (RuntimeException e) {
            problem = "that cannot be read: " + e.getMessage();
            cause = e;
        }
        throw new EventMappingException(
                "timer %s cannot have this %s as its event. A timer's event has the data {}, and %s. Use a record without components, and keep the data in the state"
                        .formatted(timer, type.record().getName(), problem),
                cause);
    }

    /// {@return the record of an event that [#write] has just checked, as readers will get it}
    E readUnsent(EventData event) {
        RecordType type = Objects.requireNonNull(types.named(event.type()));
        return types.root().cast(new RecordReading(json, event.data(), type).value());
    }

    /// See [TypedEvents#decode].
    Optional<E> read(RecordedEvent stored) {
        RecordType type =
                stored.type().startsWith(ReservedNames.PREFIX) ? null : types.find(stored);
        if (type == null) {
            return Optional.empty();
        }
        Upcasters steps = types.upcastersOf(stored.type());
        RecordedEvent event = steps == null ? stored : steps.upcast(stored);
        if (schemaOf(event) < type.schema()) {
            throw unreadable(
                    event,
                    type,
                    "it has schema %d, and the record %d; add an upcaster with EventTypes.upcasting"
                            .formatted(schemaOf(event), type.schema()),
                    null);
        }
        ByteBuffer data = event.data();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        RecordReading reading;
        try {
            reading = new RecordReading(json, bytes, type);
        } catch (RuntimeException e) {
            throw unreadable(event, type, String.valueOf(e.getMessage()), e);
        }
        List<String> missing = isNewer(event) ? reading.missing() : List.of();
        if (!missing.isEmpty()) {
            throw unreadable(
                    event,
                    type,
                    "it has the newer schema %d, and lacks %s. Deploy the release that wrote it, or one whose record reads it, with @JsonAlias or @ReadsUpTo(%1$d)"
                            .formatted(schemaOf(event), missing),
                    null);
        }
        Optional<String> misfit = reading.misfit(true);
        if (misfit.isPresent()) {
            throw unreadable(event, type, misfit.get(), null);
        }
        return Optional.of(types.root().cast(reading.value()));
    }

    /// {@return whether an event has a newer schema than its record knows}
    boolean isNewer(RecordedEvent event) {
        if (schemaOf(event) == 1) {
            return false;
        }
        RecordType type = types.named(event.type());
        return type != null && schemaOf(event) > type.readsUpTo();
    }

    private static long schemaOf(RecordedEvent event) {
        return Math.max(1, Integer.toUnsignedLong(event.schemaId()));
    }

    private static EventMappingException unreadable(
            RecordedEvent event, RecordType type, String reason, @Nullable Throwable cause) {
        return new EventMappingException(
                "cannot read version %d of stream %s as %s: %s"
                        .formatted(
                                event.version(), event.stream(), type.record().getName(), reason),
                cause);
    }
}
