package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void theShapeHasThePathsAndTypesOfAllDocuments() {
        assertThat(Json.parse("{\"a\":[{\"b\":1},{\"b\":0.5}]}\n{\"c\":true,\"d\":\"\"}").shape())
                .containsExactly(
                        ".a exists",
                        ".a is an array",
                        ".a[] exists",
                        ".a[] is an object",
                        ".a[].b exists",
                        ".a[].b is a decimal",
                        ".a[].b is an integer",
                        ".c exists",
                        ".c is a boolean",
                        ".d exists",
                        ".d is a string");
    }

    @Test
    void aNullShowsAFieldButNoType() {
        assertThat(Json.parse("{\"a\":null}").shape()).containsExactly(".a exists");
    }

    @Test
    void anUnknownCommitHasTheShapeOfAKnownOne() {
        assertThat(Json.parse("{\"commit\":null}").shape())
                .isEqualTo(Json.parse("{\"commit\":\"c31541f1\"}").shape());
    }

    @Test
    void logLinesAndIncompleteLinesAreSkipped() {
        assertThat(Json.parseLines("INFO started\n{\"a\":1}\n{\"a\":").texts(".a"))
                .containsExactly("1");
    }
}
