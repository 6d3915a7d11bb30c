package io.ridgeline.http.append;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.NewTimer;
import io.ridgeline.api.v1.TimerChange;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.selection.Filters;
import io.ridgeline.http.selection.StreamAddress;
import io.ridgeline.input.Timestamps;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the JSON of timers, and adds them to a [Transaction] that has all of its events.
final class TimerBodies {
    private static final List<String> OF_NEW_TIMER =
            List.of("type", "delaySeconds", "dueAt", "tags", "schemaId", "metadata");

    /// Has no exponent, with which a short number could take long to round.
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}(\\.[0-9]{1,30})?");

    private TimerBodies() {}

    /// Adds the timer in the body of a `PUT`.
    static void addSet(JsonValue body, StreamAddress target, String name, Transaction transaction) {
        JsonValue.Fields fields = fields(body, "id");
        transaction.add(target, change(fields, name).setSet(newTimer(body, fields)));
    }

    static void addCancellation(StreamAddress target, String name, Transaction transaction) {
        transaction.add(target, cancel(TimerChange.newBuilder().setName(name)));
    }

    /// Adds an element of the `timers` of a transaction.
    static void add(JsonValue json, Transaction transaction) {
        JsonValue.Fields fields = fields(json, "stream", "partitionKey", "name", "id", "cancel");
        String stream = required(json, fields, "stream");
        StreamAddress target = StreamAddress.of(stream, fields.text("partitionKey"));
        TimerChange.Builder change = change(fields, required(json, fields, "name"));
        if (fields.get("cancel").map(JsonValue::flag).orElse(false)) {
            for (String name : OF_NEW_TIMER) {
                if (fields.get(name).isPresent()) {
                    throw json.invalid("cancels a timer, so it cannot have " + name);
                }
            }
            transaction.add(target, cancel(change));
        } else {
            transaction.add(target, change.setSet(newTimer(json, fields)));
        }
    }

    private static JsonValue.Fields fields(JsonValue json, String... further) {
        return json.fields(
                Stream.concat(Stream.of(further), OF_NEW_TIMER.stream()).toArray(String[]::new));
    }

    private static String required(JsonValue json, JsonValue.Fields fields, String name) {
        return fields.text(name).orElseThrow(() -> json.invalid(name + " is missing"));
    }

    private static TimerChange.Builder change(JsonValue.Fields fields, String name) {
        TimerChange.Builder change = TimerChange.newBuilder().setName(name);
        fields.get("id")
                .map(id -> Ids.parse(id.text()).orElseThrow(() -> id.invalid("is not a UUID")))
                .ifPresent(id -> change.setId(Ids.encode(id)));
        return change;
    }

    private static TimerChange.Builder cancel(TimerChange.Builder change) {
        return change.setCancel(TimerChange.Cancel.getDefaultInstance());
    }

    private static NewTimer newTimer(JsonValue json, JsonValue.Fields fields) {
        NewTimer.Builder timer = NewTimer.newBuilder().setType(required(json, fields, "type"));
        Optional<JsonValue> delay = fields.get("delaySeconds");
        Optional<JsonValue> dueAt = fields.get("dueAt");
        if (delay.isPresent() == dueAt.isPresent()) {
            throw json.invalid("needs exactly one of delaySeconds and dueAt");
        }
        delay.ifPresent(value -> timer.setDelayMicros(delayMicros(value)));
        dueAt.ifPresent(value -> timer.setDueMicros(dueMicros(value)));
        fields.get("tags").map(Filters::tags).ifPresent(timer::addAllTags);
        fields.get("schemaId").ifPresent(id -> timer.setSchemaId((int) id.number(0, 0xFFFF_FFFFL)));
        fields.get("metadata")
                .ifPresent(value -> timer.setMetadata(ByteString.copyFromUtf8(value.json())));
        return timer.build();
    }

    private static long delayMicros(JsonValue seconds) {
        if (!SECONDS.matcher(seconds.scalar()).matches()) {
            throw seconds.invalid(
                    "is not a number of seconds from 0 to 100 years, such as 900 or 0.5");
        }
        return new BigDecimal(seconds.scalar())
                .movePointRight(6)
                .setScale(0, RoundingMode.UP)
                .longValueExact();
    }

    private static long dueMicros(JsonValue time) {
        try {
            return Micros.of(Timestamps.parseUnambiguous(time.scalar()).plusNanos(999));
        } catch (DateTimeException e) {
            throw time.invalid(String.valueOf(e.getMessage()));
        }
    }
}
