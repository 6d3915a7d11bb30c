package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CausationTest {
    @Test
    void onlyTextsAtTheTopLevelCount() {
        assertThat(
                        Causation.of(
                                """
                                {"inner": {"$causationId": "no"}, "$correlationId": "any text",
                                 "$causationId": 7, "list": ["traceparent"], "traceparent": "00-a"}
                                """))
                .isEqualTo(new Causation("", "any text", "00-a"));
    }

    @Test
    void otherMetadataNamesNoCause() {
        for (String metadata :
                List.of(
                        "",
                        "[]",
                        "\0\1",
                        "{\"$causationId\":",
                        "{\"$causationId\":\"1-2-3-4-5\"}")) {
            assertThat(Causation.of(metadata).cause()).as(metadata).isEmpty();
        }
    }
}
