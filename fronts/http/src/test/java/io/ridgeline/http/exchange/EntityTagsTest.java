package io.ridgeline.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EntityTagsTest {
    @Test
    void aListHasTheVersionsOfItsStrongAndWeakTags() {
        assertThat(EntityTags.versions("If-Match", EntityTags.of(3) + ", W/\"4\",\"a,b\", ,\"3\""))
                .containsExactly(3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "\"-1\"", "\"a\", *", "\"99999999999999999999\""})
    void aListWithoutAVersionIsRefused(String list) {
        assertThatThrownBy(() -> EntityTags.versions("If-Match", list))
                .isInstanceOf(Problem.class)
                .hasMessageContaining("If-Match");
    }
}
