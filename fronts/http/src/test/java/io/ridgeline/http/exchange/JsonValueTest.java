package io.ridgeline.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValueTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkIsNoPartOfTheValue(String charset) {
        ByteBuffer bytes = Charset.forName(charset).encode("\uFEFF{\"a\": \"ä\"}\r\n");
        assertThat(JsonValue.parse("body", bytes).fields("a").text("a")).contains("ä");
    }

    @Test
    void theElementsOfAnArrayKeepTheirText() {
        assertThat(JsonValue.parse("body", "[1.10, {\"a\": [ ]}]").elements())
                .map(JsonValue::json)
                .containsExactly("1.10", "{\"a\": [ ]}");
    }

    @Test
    void nestingHasAStatedLimit() {
        assertThat(JsonValue.parse("body", nested(1_000)).isArray()).isTrue();
        assertThatThrownBy(() -> JsonValue.parse("body", nested(1_001)))
                .hasMessageContaining("nesting depth (1001) exceeds the maximum allowed (1000)");
    }

    private static String nested(int levels) {
        return "[".repeat(levels) + "]".repeat(levels);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"a": "1", "a": "2"} | a: appears twice
                    {"b": "1"}           | b: is not a known field; there are a
                    {"a": 1}             | a: is not a string
                    {"a": "\\ud800"}     | half a surrogate pair
                    {"a": "1"} {}        | more than one value
                    ["a"]                | is not an object
                    """)
    void aMistakeIsNamedWithItsField(String json, String cause) {
        assertThatThrownBy(() -> JsonValue.parse("body", json).fields("a").text("a"))
                .isInstanceOf(Problem.class)
                .hasMessageContaining(cause);
    }
}
