package io.ridgeline.kurrentdb.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.runtime.refusal.RefusedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReadOptionsTest {
    private static ReadOptions parse(String text) throws ParseException {
        return new ReadOptions(TextFormat.parse(text, ReadReq.Options.class));
    }

    @ParameterizedTest
    @CsvSource({
        "count: 1, neither a stream nor $all",
        "all {}, neither a count nor a subscription",
        "stream {} count: 1 filter {}, only to $all",
        "all {} subscription {} read_direction: Backwards, cannot go backwards"
    })
    void incompleteAndContradictoryOptionsAreRefused(String options, String cause) {
        assertThatThrownBy(() -> parse(options))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "stream {}, -1",
        "stream { start {} }, -1",
        "stream { revision: 0 }, 0",
        "all { start {} }, -1",
        "all { position { commit_position: 7 prepare_position: 3 } }, 7"
    })
    void theStartIsBeforeTheFirstRevision(String source, long from) throws ParseException {
        assertThat(parse(source + " count: 1").from()).isEqualTo(from);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stream { end {} }",
                "all { end {} }",
                "stream { revision: 18446744073709551615 }",
                "all { position { commit_position: 9223372036854775808 } }"
            })
    void unsignedNumbersBeyondALongAreTheEnd(String source) throws ParseException {
        ReadOptions options = parse(source + " count: 18446744073709551615");

        assertThat(options.from()).isEqualTo(ReadOptions.END);
        assertThat(options.count()).isEqualTo(ReadOptions.END);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 32",
        "max: 10 checkpointIntervalMultiplier: 3, 30",
        "checkpointIntervalMultiplier: 2, 64",
        "max: 2000000000 checkpointIntervalMultiplier: 2000000000, 2147483647"
    })
    void checkpointsComeAfterAMultipleOfTheWindow(String window, int events) throws ParseException {
        assertThat(parse("all {} subscription {} filter { " + window + " }").checkpointEvents())
                .isEqualTo(events);
    }

    @Test
    void aFilterIsOnTypesOrOnStreams() throws ParseException {
        assertThat(parse("all {} count: 1 filter { event_type { regex: 'a' } }").filter())
                .isEqualTo(Filter.newBuilder().setTypePattern("a").build());
        assertThat(parse("all {} count: 1 filter { stream_identifier { prefix: 'a' } }").filter())
                .isEqualTo(Filter.newBuilder().addStreamPrefixes("a").build());
    }
}
