package io.ridgeline.http.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.spi.tck.Fuzzer;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RequestTextFuzzTest {
    @Test
    void aPartOfAUrlIsDecodedOrRefused() {
        Fuzzer.ofText("kunde-J%C3%BCrgen%2F%f0%9f%98%80+1")
                .refusing(Problem.class)
                .run(input -> PercentEncoding.decode(new String(input, ISO_8859_1), "stream"));
    }

    @Test
    void aBodyIsTakenApartOrRefused() {
        String json = "{\"a\": [1.5e3, \"\\u00e4ä\", {\"b\": null}], \"c\": true}";
        Fuzzer.of(json.getBytes(UTF_8), json.getBytes(UTF_16), json.getBytes(UTF_16LE))
                .refusing(Problem.class)
                .run(input -> walk(JsonValue.parse("body", ByteBuffer.wrap(input))));
    }

    private static void walk(JsonValue value) {
        if (value.isArray()) {
            value.elements().forEach(RequestTextFuzzTest::walk);
        } else if (value.json().startsWith("{")) {
            value.entries().values().forEach(RequestTextFuzzTest::walk);
        } else {
            String _ = value.scalar();
        }
    }
}
