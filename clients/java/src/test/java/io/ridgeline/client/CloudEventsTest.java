package io.ridgeline.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CloudEventsTest {
    private static final String DERIVED =
            """
            {"specversion":"1.0","id":"00000000-0000-0001-0000-000000000002",\
            "source":"/v1/streams/a%2F%C3%BC%20b","type":"Paid","subject":"a/ü b",\
            "time":"1970-01-01T00:00:01Z","datacontenttype":"application/json",\
            "ridgelineordinal":"9","ridgelineversion":"7"\
            """;

    private static String json(String contentType, String data, String metadata) {
        byte[] bytes =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setId(Ids.encode(new UUID(1, 2)))
                        .setStream("a/ü b")
                        .setVersion(7)
                        .setOrdinal(9)
                        .setCreatedMicros(1_000_000)
                        .setType("Paid")
                        .setContentType(contentType)
                        .setData(ByteString.copyFromUtf8(data))
                        .setMetadata(ByteString.copyFromUtf8(metadata))
                        .build()
                        .toByteArray();
        return new String(CloudEvents.toJson(new RecordedEvent(bytes, 0, bytes.length)), UTF_8);
    }

    @Test
    void aPlainEventGetsDerivedAttributesOnOneLine() {
        assertThat(json("", "{\n\"a\":1.10}\n", ""))
                .isEqualTo(DERIVED + ",\"data\":{ \"a\":1.10}}");
    }

    @Test
    void storedAttributesAreKeptAsWrittenExceptForReservedOnes() {
        String stored = "\"specversion\":\"1.0\",\"id\":\"x\",\"source\":\"/s\",\"type\":\"t\"";

        assertThat(json("", "", "{" + stored + ",\"n\":1.10,\"o\":{ },\"ridgelineversion\":1}"))
                .isEqualTo(
                        "{"
                                + stored
                                + ",\"n\":1.10,\"o\":{ },\"ridgelineordinal\":\"9\",\"ridgelineversion\":\"7\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "specversion",
                "[\"specversion\"]",
                "{\"specversion\":1,\"id\":1,\"source\":1,\"type\":\"\\u0024erasure\"}",
                "{\"specversion\":\"1.0\"}",
                "{\"specversion\":1,\"id\":1,\"source\":1,\"type\":1,\"id\":2}",
                "{\"specversion\":1,\"id\":1,\"source\":1,\"type\":1,\"\\ud800\":2}"
            })
    void otherMetadataIsLeftOut(String metadata) {
        assertThat(json("", "", metadata)).isEqualTo(DERIVED + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    text/plain       | "data":"{"}
                    application/json | "data_base64":"ew=="}
                    image/png        | "data_base64":"ew=="}
                    """)
    void dataThatIsNotJsonBecomesTextOrBase64(String contentType, String end) {
        assertThat(json(contentType, "{", "")).endsWith(end);
    }
}
