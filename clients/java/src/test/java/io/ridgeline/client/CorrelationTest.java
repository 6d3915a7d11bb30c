package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CorrelationTest {
    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final String STATE = "dd=s:1,ot=th:8";
    private static final UUID CAUSE = new UUID(1, 2);

    private static EventData event(String metadata) {
        return EventData.json("T", "{}").withMetadata(expand(metadata));
    }

    private static String expand(String metadata) {
        return metadata.replace("TRACE", "\"traceparent\":\"" + TRACE + "\"")
                .replace("STATE", "\"tracestate\":\"" + STATE + "\"")
                .replace("CAUSE", "\"$causationId\":\"" + CAUSE + "\"")
                .replace("CHAIN", "\"$correlationId\":\"" + CAUSE + "\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                       | ''                   | {CAUSE,CHAIN}
                    {TRACE}                  | ' { } '              | {TRACE,CAUSE,CHAIN}
                    {"a":[1],TRACE}          | { "b": {"c":1.0} }   | {TRACE,CAUSE,CHAIN, "b": {"c":1.0} }
                    {"$correlationId":"x\\""} | {}                   | {CAUSE,"$correlationId":"x\\""}
                    {STATE,TRACE}            | {"b":1}              | {TRACE,STATE,CAUSE,CHAIN,"b":1}
                    {TRACE,STATE}            | {"traceparent":"x"}  | {CAUSE,CHAIN,"traceparent":"x"}
                    {STATE}                  | ''                   | {CAUSE,CHAIN}
                    {"traceparent":"bad"}    | {"$correlationId":7} | {CAUSE,"$correlationId":7}
                    not JSON                 | {"$causationId":"m"} | {CHAIN,"$causationId":"m"}
                    {TRACE}                  | [1]                  | [1]
                    {TRACE}                  | {"a":1} more         | {"a":1} more
                    {TRACE}                  | {"a":                | {"a":
                    """)
    void anEffectNamesItsCauseAndKeepsItsOwnMetadata(String ofCause, String own, String expected) {
        EventData effect;
        try (var _ = Correlation.causedBy(StoredEvents.of(event(ofCause).withId(CAUSE)))) {
            effect = Correlation.addTo(Correlation.addTo(event(own)));
        }

        assertThat(StoredEvents.of(effect).metadataText()).isEqualTo(expand(expected));
    }

    @Test
    void aScopeContinuesTheStateOfItsTrace() {
        try (var _ = Correlation.causedBy(StoredEvents.of(event("{TRACE,STATE}")))) {
            assertThat(Span.current().getSpanContext().getTraceState().get("ot")).isEqualTo("th:8");
        }
    }

    @Test
    void aLongStateLosesWholeMembersAtItsEnd() {
        String kept = "a=" + "1".repeat(254) + ",b=" + "2".repeat(253);
        EventData cause = event("{TRACE,\"tracestate\":\"" + kept + ",c=3\"}");

        try (var _ = Correlation.causedBy(StoredEvents.of(cause))) {
            assertThat(Correlation.tracestate(StoredEvents.of(Correlation.addTo(event("")))))
                    .contains(kept);
        }
    }

    @Test
    void nothingIsAddedOutsideOfAScope() {
        Correlation.causedBy(StoredEvents.of(event("{TRACE}"))).close();
        EventData event = event("");

        assertThat(Correlation.addTo(event)).isSameAs(event);
    }
}
