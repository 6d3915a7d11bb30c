package io.ridgeline.kurrentdb.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.Filter;
import java.util.List;
import org.junit.jupiter.api.Test;

class FiltersTest {
    @Test
    void prefixesOfTypesAreMatchedLiterally() {
        assertThat(Filters.onTypes("", List.of("a.b", "$(c|\\")).getTypePattern())
                .isEqualTo("^(?:a\\.b|\\$\\(c\\|\\\\)");
    }

    @Test
    void anEmptyPrefixMatchesAllStreams() {
        assertThat(Filters.onStreams("", List.of("a", ""))).isEqualTo(Filter.getDefaultInstance());
    }

    @Test
    void filtersThatCouldNeverWorkAreRefused() {
        assertThatThrownBy(() -> Filters.onStreams("", List.of("$ce-order")))
                .hasMessageContaining("by its name");
        assertThatThrownBy(() -> Filters.onTypes("a", List.of("b")))
                .hasMessageContaining("one of them");
    }
}
