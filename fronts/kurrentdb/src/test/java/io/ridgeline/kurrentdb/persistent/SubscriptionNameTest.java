package io.ridgeline.kurrentdb.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscriptionNameTest {
    /// Stored groups are found by these names.
    @ParameterizedTest
    @CsvSource({
        "$all,billing,billing",
        "order-7,mail_2,mail_2--order-7",
        "größe/1,a b,a_b--gr__e_1---f35ff80b9d064eef491147bfcfe7ea34"
    })
    void aNameNeverChanges(String stream, String group, String expected) {
        assertThat(new SubscriptionName(stream, group).groupName()).isEqualTo(expected);
    }

    @Test
    void differentSubscriptionsGetDifferentValidNames() {
        List<String> parts =
                List.of(
                        "a",
                        "b",
                        "a-",
                        "-a",
                        "a--b",
                        "a-b",
                        "_",
                        "ä",
                        "ö",
                        "a b",
                        "a_b",
                        "x".repeat(99),
                        "x".repeat(100),
                        "x".repeat(500));
        List<String> names =
                Stream.concat(parts.stream(), Stream.of(SubscriptionName.ALL))
                        .flatMap(stream ->
                                parts.stream()
                                        .map(group ->
                                                new SubscriptionName(stream, group).groupName()))
                        .toList();

        assertThat(names)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"));
    }
}
