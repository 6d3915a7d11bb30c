package io.ridgeline.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.forms.CloudEventJson;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PercentEncodingTest {
    @ParameterizedTest
    @ValueSource(strings = {"a/b", "50% off", "a+b c", "Zürich", "😀", "%2F"})
    void decodingUndoesEncoding(String text) {
        assertThat(PercentEncoding.decode(CloudEventJson.pathSegment(text), "name"))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"100%, %25", "%2, %25", "%zz, %25", "%FF, UTF-8", "%C0%A0, UTF-8"})
    void aMalformedNameIsRefusedInsteadOfRepaired(String raw, String advice) {
        assertThatThrownBy(() -> PercentEncoding.decode(raw, "name"))
                .isInstanceOf(Problem.class)
                .hasMessageContainingAll("name", advice);
    }

    @ParameterizedTest
    @CsvSource({"50% off, 50% off", "50%25 off, 50% off", "%20 or 5%, %20 or 5%", "%C3%A4, ä"})
    void oneBarePercentSignMakesAWholeHeaderLiteral(String raw, String text) {
        assertThat(PercentEncoding.decodeIfEncoded(raw, "ce-subject")).isEqualTo(text);
    }
}
