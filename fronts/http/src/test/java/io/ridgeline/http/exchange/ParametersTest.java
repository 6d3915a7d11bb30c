package io.ridgeline.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParametersTest {
    private static final List<String> KNOWN = List.of("tag", "limit");

    @Test
    void valuesAreDecodedAsInAForm() {
        assertThat(new Parameters("tag=a=b+c&&tag=%2B%26", KNOWN).all("tag"))
                .containsExactly("a=b c", "+&");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    limits=1        | there are tag, limit
                    limit           | has no value
                    limit=          | has no value
                    limit=1&limit=1 | more than once
                    limit=-1        | from 0 to 10
                    limit=11        | from 0 to 10
                    limit=%D9%A1    | from 0 to 10
                    """)
    void aMistakeIsNamedInsteadOfIgnored(String query, String cause) {
        assertThatThrownBy(() -> new Parameters(query, KNOWN).number("limit", 10))
                .isInstanceOf(Problem.class)
                .hasMessageContaining(cause);
    }
}
