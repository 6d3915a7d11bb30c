package io.ridgeline.runtime.append.message;

import static io.ridgeline.runtime.access.TestConfig.config;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.spi.event.Events;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimerParserTest {
    private static final AppendLimits LIMITS =
            AppendLimits.of(config(Map.of("ridgeline.limits.transaction-events", "2")));
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final long OWN_MICROS = 5;
    private static final long AGREED_MICROS = 3_660_000_000L;
    private static final Arrival ARRIVAL =
            new Arrival(OWN_MICROS, () -> AGREED_MICROS, new TraceHeaders(TRACE, "a=\"1\""));
    private static final String SUPPORTED = "conditions { timers_supported {} } ";
    private static final String EVENT = "events { id: 'event-0123456789' stream: 's' type: 'T' } ";
    private static final String TIMER = "stream: 's' name: 'n' id: 'timer-0123456789' ";

    private static AppendRequest request(String text) throws TextFormat.ParseException {
        return TextFormat.parse(text, AppendRequest.class);
    }

    private static ParsedAppend parse(AppendRequest request) {
        return AppendRequestParser.parseRequest(request.toByteArray(), LIMITS, ARRIVAL);
    }

    private static String refusalOf(AppendRequest request) {
        return requireNonNull(parse(request).refusal()).message();
    }

    private static Events lastEvent(AppendRequest request) {
        Events event = requireNonNull(parse(request).transaction()).events();
        while (event.place() + 1 < request.getEventsCount() + request.getTimersCount()) {
            event.next();
        }
        return event;
    }

    private static String hex(ByteBuffer bytes) {
        return HexFormat.of().formatHex(ByteString.copyFrom(bytes).toByteArray());
    }

    /// Later releases must read these bytes, and derive the same id for a repeat.
    @Test
    void theRecordOfATimerKeepsItsStoredForm() throws Exception {
        Events record =
                lastEvent(
                        request(
                                SUPPORTED
                                        + EVENT
                                        + "timers { stream: 's' name: 'n' set { type: 'Due' delay_micros: 60000000 paused: true metadata: 'm' tags { key: 'k' value: 'v' } } }"));

        assertThat(record.id()).hasToString("3ea07fc8-0f92-33c8-b705-9c4ebaa855b3");
        assertThat(record.stream()).isEqualTo("$timer/s/n");
        assertThat(record.type()).isEqualTo("$timer");
        assertThat(record.tags())
                .map(tag -> tag.key() + "=" + tag.value())
                .containsExactly("$hour=1", "$minute=62", "$timer=s", "k=v");
        assertThat(hex(record.data())).isEqualTo("0103447565");
        assertThat(hex(record.metadata())).isEqualTo("0380e4eaed0d80d69cd10d6d");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "not JSON",
                "[1]",
                "{\"traceparent\":\"short\"}",
                "{\"$correlationId\":\"cut\""
            })
    void aCauseWithoutUsableMetadataLeavesTheTraceOfTheCall(String metadata) throws Exception {
        AppendRequest.Builder request =
                request(
                        SUPPORTED
                                + EVENT
                                + "timers { "
                                + TIMER
                                + "set { type: 'Due' due_micros: 0 } }")
                        .toBuilder();
        request.getEventsBuilder(0).setMetadata(ByteString.copyFromUtf8(metadata));

        ByteBuffer stored = TimerSetting.of(lastEvent(request.build())).metadata();

        assertThat(StandardCharsets.UTF_8.decode(stored).toString())
                .isEqualTo(
                        "{\"traceparent\":\"%s\",\"tracestate\":\"a=\\\"1\\\"\",\"$causationId\":\"%2$s\",\"$correlationId\":\"%2$s\",\"$timer\":\"n\"}"
                                .formatted(TRACE, "6576656e-742d-3031-3233-343536373839"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    timers { name: 'n' cancel {} }                          | timers.stream: is empty
                    timers { stream: '$$s' name: 'n' cancel {} }            | begins with $
                    timers { stream: 's' cancel {} }                        | timers.name: is empty
                    timers { stream: 's' name: 'a/b' cancel {} }            | contains a slash
                    timers { stream: 's' name: 'a\\nb' cancel {} }          | control character
                    timers { stream: 's' name: 'n' cancel {} }              | timers.id: is missing
                    timers { stream: 's' name: 'n' id: 'short' cancel {} }  | has 5 bytes
                    timers { TIMER }                                        | neither sets nor cancels
                    timers { TIMER set { due_micros: 1 } }                  | type: is empty
                    timers { TIMER set { type: '$timer' due_micros: 1 } }   | begins with $
                    timers { TIMER set { type: 'T' } }                      | neither a due time nor a delay
                    timers { TIMER set { type: 'T' due_micros: -1 } }       | from 1970 to the year 9999
                    timers { TIMER set { type: 'T' due_micros: 1800000000000 } }            | looks like a delay or another unit
                    timers { TIMER set { type: 'T' due_micros: 253402300800000000 } }       | from 1970 to the year 9999
                    timers { TIMER set { type: 'T' delay_micros: 18446744073709551615 } }   | 100 years
                    timers { TIMER set { type: 'T' due_micros: 1 tags { key: '$minute' } } } | begins with $
                    timers { TIMER set { type: 'T' due_micros: 1 tags { key: 'k' } tags { key: 'k' } } } | occurs twice
                    timers { TIMER cancel {} } timers { TIMER cancel {} }   | twice
                    EVENT EVENT timers { TIMER cancel {} }                  | ridgeline.limits.transaction-events
                    EVENT timers { stream: 'other' name: 'n' cancel {} }    | here "s" and "other"
                    timers { TIMER cancel {} } trim { id: 'trim--0123456789' stream: 's' keep_last: 1 } | cannot be combined
                    """)
    void anInvalidTimerIsRefusedWithItsCause(String fields, String cause) throws Exception {
        AppendRequest request =
                request(SUPPORTED + fields.replace("TIMER", TIMER).replace("EVENT", EVENT));

        assertThat(refusalOf(request)).contains(cause);
    }

    @Test
    void theConditionOfTimersIsAcceptedButNotNeeded() throws Exception {
        String timers = "timers { " + TIMER + "cancel {} }";

        assertThat(parse(request(timers)).transaction()).isNotNull();
        assertThat(parse(request(SUPPORTED + timers)).transaction()).isNotNull();
    }

    @Test
    void aPartOfATransactionHasTimersOnlyBesideEvents() throws Exception {
        byte[] across =
                AppendAcrossRequest.newBuilder()
                        .addParts(request(SUPPORTED + "timers { " + TIMER + "cancel {} }"))
                        .build()
                        .toByteArray();

        assertThatThrownBy(() -> AppendRequestParser.parseParts(across, LIMITS, ARRIVAL))
                .hasMessageContaining("need an event in their part");
    }
}
