package io.ridgeline.runtime.read.cursor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.refusal.RefusedException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamePatternTest {
    private static final List<String> NAMES =
            List.of(
                    "order-1",
                    "my-order",
                    "$metadata",
                    "Result",
                    "Results",
                    "a)",
                    "b",
                    "ac",
                    "größe");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "order",
                "^order-\\d{1,8}$",
                "^[^\\$].*",
                "^(?!(\\$.+$|PersistentConfig\\d+$|Result$))",
                "^(?!a)b|c",
                "^(?!\\$)(?!Result$).+",
                "^(?!a)(?!(my|o))(?!b).|c",
                "^(?!a\\))",
                "^(?![a)]).",
                "^(?!Result$|my)[^o]",
                "ö",
                "^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$"
            })
    void matchesLikeABacktrackingEngine(String source) {
        assertThat(NAMES.stream().filter(NamePattern.compile("field", source)))
                .containsExactlyElementsOf(
                        NAMES.stream().filter(Pattern.compile(source).asPredicate()).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "^(?!a", "a(?!b)", "^(?!a)b(?!c)", "(a)\\1"})
    void namesTheFieldOfAnInvalidPattern(String source) {
        assertThatThrownBy(() -> NamePattern.compile("field", source))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("field: is not valid in RE2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}",
                "a{999}b{999}c{999}",
                "^(?!(a{1000}){1000})"
            })
    void refusesAPatternThatExpandsTooFar(String source) {
        assertThatThrownBy(() -> NamePattern.compile("field", source))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("too large");
    }
}
