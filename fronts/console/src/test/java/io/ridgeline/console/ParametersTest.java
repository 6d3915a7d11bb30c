package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ridgeline.admin.LayoutStatus;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParametersTest {
    private static Parameters with(String value) {
        return new Parameters(new JsonObject().put("n", value));
    }

    @Test
    void aRequestWithoutABodyHasNoParameters() {
        Parameters none = Parameters.parse(null);

        assertThat(none.text("n")).isEmpty();
        assertThat(none.count("n")).isNull();
        assertThat(none.time("n")).isNull();
        assertThat(none.flag("n")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{", "text"})
    void aBodyMustBeAnObject(String body) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Parameters.parse(Buffer.buffer(body)))
                .withMessage("the body must be a JSON object");
    }

    @Test
    void aBodyHasAtMost64KiB() {
        String largest = "{}" + " ".repeat((64 << 10) - 2);

        assertThat(Parameters.parse(Buffer.buffer(largest))).isEqualTo(Parameters.parse(null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Parameters.parse(Buffer.buffer(largest + " ")))
                .withMessage("the request exceeds 64 KiB; use shorter values");
    }

    @Test
    void onlyRequiredValuesLoseTheSpacesAtTheirEnds() {
        assertThat(with(" a ").text("n")).isEqualTo(" a ");
        assertThat(with(" a ").required("n")).isEqualTo("a");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(" ").required("n"))
                .withMessage("n is missing; enter a value");
    }

    /// A flag turns a dry run into an execution.
    @ParameterizedTest
    @CsvSource({"true,true", "false,false", "TRUE,false", "1,false", "'',false"})
    void onlyTheWordTrueSetsAFlag(String text, boolean isSet) {
        assertThat(with(text).flag("n")).isEqualTo(isSet);
    }

    @Test
    void commasAndSpacesSeparateAListWithoutRepeats() {
        assertThat(with(" n2, n1  n2,n3").list("n")).containsExactly("n2", "n1", "n3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "+1", "1.5", "1e3", "9223372036854775808"})
    void aNumberHasOnlyDigitsAndCannotOverflow(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(text).number("n"))
                .withMessage("n is '%s'; enter a number", text);
    }

    @Test
    void aLargeCountDoesNotWrapAround() {
        assertThat(with("4294967297").count("n")).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void anIdMustBeWhole() {
        assertThat(with(new UUID(1, 2).toString()).id("n")).isEqualTo(new UUID(1, 2));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with("1-1-1-1-1").id("n"))
                .withMessageStartingWith("n is '1-1-1-1-1'; enter a whole UUID");
    }

    @Test
    void aTimeIsReadWithItsOffset() {
        assertThat(with("2026-12-24T18:00:00+01:00").time("n"))
                .isEqualTo(Instant.parse("2026-12-24T17:00:00Z"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with("soon").time("n"))
                .withMessageStartingWith("'soon' is not a time");
    }

    @Test
    void partitionsAreNumbersOrTheWordSystem() {
        assertThat(partitions("3, system")).containsExactly(3, LayoutStatus.SYSTEM_PARTITION);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> partitions("0-3"))
                .withMessage("'0-3' is not a partition; enter a number, or 'system'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> partitions(","))
                .withMessage("partitions is missing; enter a value");
    }

    private static List<Integer> partitions(String text) {
        return new Parameters(new JsonObject().put("partitions", text)).partitions();
    }
}
