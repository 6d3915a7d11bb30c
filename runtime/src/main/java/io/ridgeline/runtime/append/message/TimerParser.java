package io.ridgeline.runtime.append.message;

import static io.ridgeline.runtime.refusal.RefusedException.invalid;

import io.ridgeline.api.v1.NewTimer;
import io.ridgeline.api.v1.TimerChange;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.NameParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Tag;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Parses the `TimerChange` messages of one append into the records of its timers. Unknown fields
/// are refused: if they were skipped, a timer could fire at another time than its writer expects.
final class TimerParser {
    private static final int NAME_BYTES_MAX = 128;
    private static final long DELAY_MICROS_MAX = TimeUnit.DAYS.toMicros(36_525);

    /// Seconds and milliseconds up to the year 9999, taken for microseconds, are below this.
    private static final long DUE_MICROS_MIN =
            TimeUnit.DAYS.toMicros(LocalDate.of(1980, 1, 1).toEpochDay());

    private static final long DUE_MICROS_END =
            TimeUnit.DAYS.toMicros(LocalDate.of(10_000, 1, 1).toEpochDay());
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private record Name(String stream, String timer) {}

    /// @param setting null for a cancellation
    private record Change(@Nullable UUID id, @Nullable TimerSetting setting) {}

    private final ProtoReader in;
    private final NameParser names;
    private final AppendLimits limits;
    private final Arrival arrival;
    private final Map<Name, Change> changes = new LinkedHashMap<>();

    TimerParser(ProtoReader in, NameParser names, AppendLimits limits, Arrival arrival) {
        this.in = in;
        this.names = names;
        this.limits = limits;
        this.arrival = arrival;
    }

    int count() {
        return changes.size();
    }

    /// Parses the `TimerChange` in the current field.
    void parse() {
        String stream = "";
        String name = "";
        UUID id = null;
        TimerSetting setting = null;
        boolean hasAction = false;
        int outer = in.enter();
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case TimerChange.STREAM_FIELD_NUMBER -> stream = names.name("timers.stream");
                case TimerChange.NAME_FIELD_NUMBER ->
                        name = names.text("timers.name", "fixed", NAME_BYTES_MAX);
                case TimerChange.ID_FIELD_NUMBER -> {
                    ByteBuffer bytes = in.bytes();
                    id = bytes.hasRemaining() ? Uuids.parse("timers.id", bytes) : null;
                }
                case TimerChange.SET_FIELD_NUMBER -> {
                    setting = parseSetting();
                    hasAction = true;
                }
                case TimerChange.CANCEL_FIELD_NUMBER -> {
                    in.skip();
                    setting = null;
                    hasAction = true;
                }
                default -> throw invalid("timers", "this server does not know field " + field);
            }
        }
        in.leave(outer);
        Require.valid(!stream.isEmpty(), "timers.stream", "is empty");
        Require.valid(!name.isEmpty(), "timers.name", "is empty");
        Require.valid(!name.contains("/"), "timers.name", "\"" + name + "\" contains a slash");
        Require.valid(hasAction, "timers", "neither sets nor cancels \"" + name + "\"");
        if (changes.put(new Name(stream, name), new Change(id, setting)) != null) {
            throw invalid(
                    "timers",
                    "has \"%s\" of stream \"%s\" twice; setting a timer replaces it"
                            .formatted(name, stream));
        }
    }

    private TimerSetting parseSetting() {
        String type = "";
        Long time = null;
        boolean isDelay = false;
        List<Tag> tags = new ArrayList<>(0);
        int schemaId = 0;
        ByteBuffer metadata = NOTHING;
        boolean isPaused = false;
        int outer = in.enter();
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case NewTimer.TYPE_FIELD_NUMBER -> type = names.name("timers.set.type");
                case NewTimer.DUE_MICROS_FIELD_NUMBER, NewTimer.DELAY_MICROS_FIELD_NUMBER -> {
                    isDelay = field == NewTimer.DELAY_MICROS_FIELD_NUMBER;
                    time = in.number();
                }
                case NewTimer.TAGS_FIELD_NUMBER -> tags.add(parseTag(tags));
                case NewTimer.SCHEMA_ID_FIELD_NUMBER -> schemaId = (int) in.number();
                case NewTimer.METADATA_FIELD_NUMBER -> metadata = in.bytes();
                case NewTimer.PAUSED_FIELD_NUMBER -> isPaused = in.number() != 0;
                default -> throw invalid("timers.set", "this server does not know field " + field);
            }
        }
        in.leave(outer);
        Require.valid(!type.isEmpty(), "timers.set.type", "is empty");
        Require.atMost(
                "timers.set.metadata",
                "ridgeline.limits.event-bytes",
                "bytes",
                metadata.remaining() + 2L,
                limits.eventBytesMax());
        if (time == null) {
            throw invalid("timers.set", "has neither a due time nor a delay");
        }
        requireInRange(time, isDelay, isPaused);
        long now = Math.max(0, isDelay ? arrival.agreedMicros().getAsLong() : arrival.micros());
        return new TimerSetting(
                type,
                tags.stream().sorted().toList(),
                schemaId,
                metadata,
                isDelay ? now + time : time,
                now,
                isDelay,
                isPaused);
    }

    /// An import sets timers as paused, and must be able to bring any that exists.
    private static void requireInRange(long time, boolean isDelay, boolean isPaused) {
        if (!isDelay && time > 0 && time < DUE_MICROS_MIN && !isPaused) {
            throw invalid(
                    "timers.set.due_micros",
                    "is %s, which looks like a delay or another unit; give a time from the year 1980 on, or a delay"
                            .formatted(Instant.EPOCH.plus(time, ChronoUnit.MICROS)));
        } else if (isDelay && (time < 0 || time > DELAY_MICROS_MAX)) {
            throw invalid("timers.set.delay_micros", "must be from 0 to 100 years");
        } else if (time < 0 || time >= DUE_MICROS_END) {
            throw invalid(
                    "timers.set.due_micros",
                    "is %d, but must be from 1970 to the year 9999".formatted(time));
        }
    }

    private Tag parseTag(List<Tag> before) {
        Require.atMost(
                "timers.set.tags",
                "ridgeline.limits.event-tags",
                "count",
                before.size() + 1L,
                limits.eventTagsMax());
        Tag tag = names.tag("timers.set.tags.key", "timers.set.tags.value");
        if (before.contains(tag)) {
            throw invalid(
                    "timers.set.tags",
                    "\"%s\" with the value \"%s\" occurs twice".formatted(tag.key(), tag.value()));
        }
        return tag;
    }

    /// {@return the records that follow the events of the append}
    ///
    /// @param trace that of the append
    List<NewEvent> toRecords(List<NewEvent> events, TraceHeaders trace) {
        Map<String, NewEvent> lastOfStream = new HashMap<>();
        events.forEach(event -> lastOfStream.put(event.stream(), event));
        // The metadata of a cause can be long, and it can have many timers.
        Map<UUID, TimerMetadata> causes = new HashMap<>();
        List<NewEvent> records = new ArrayList<>(changes.size());
        changes.forEach((name, change) -> {
            UUID id = change.id == null ? derivedId(name, events) : change.id;
            TimerSetting setting = change.setting;
            if (setting != null && !setting.metadata().hasRemaining()) {
                NewEvent cause =
                        events.isEmpty()
                                ? null
                                : lastOfStream.getOrDefault(name.stream, events.getFirst());
                TimerMetadata metadata =
                        cause == null
                                ? TimerMetadata.of(id, NOTHING, trace)
                                : causes.computeIfAbsent(
                                        cause.id(),
                                        _ -> TimerMetadata.of(cause.id(), cause.metadata(), trace));
                setting = setting.withMetadata(metadata.toJson(name.timer));
            }
            records.add(
                    setting == null
                            ? TimerSetting.cancellation(
                                    id, name.stream, name.timer, arrival.micros())
                            : setting.toRecord(id, name.stream, name.timer));
        });
        return records;
    }

    private static UUID derivedId(Name name, List<NewEvent> events) {
        if (events.isEmpty()) {
            throw invalid(
                    "timers.id",
                    "is missing for \"%s\"; without events, only an id makes the request safe to repeat"
                            .formatted(name.timer));
        }
        return UUID.nameUUIDFromBytes(
                (events.getFirst().id() + "/" + name.stream + "/" + name.timer)
                        .getBytes(StandardCharsets.UTF_8));
    }
}
