package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefixesTest {
    @ParameterizedTest
    @CsvSource({"order-,order-", "order-*,order-", "a**,a*", "a*b,a*b", "*,''", "'',''"})
    void onlyTheLastStarStandsForAnything(String given, String prefix) {
        assertThat(Prefixes.withoutStar(given)).isEqualTo(prefix);
    }
}
