package io.ridgeline.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Tag;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventParserTest {
    private static final String A = "{'stream':'a','type':'T'}";
    private static final String B = "{'stream':'b','type':'T'}";

    private static EventParser parser(String json) throws IOException {
        return new EventParser(Inputs.of(json), Inputs.TIMES);
    }

    /// {@return the event `A` with further fields}
    private static InputEvent with(String fields) throws IOException {
        return Inputs.events(parser(A.replace("}", "," + fields + "}"))).getFirst();
    }

    private static List<UUID> ids(EventParser parser) throws IOException {
        return Inputs.events(parser).stream().map(each -> each.event().id()).toList();
    }

    @Test
    void everyFieldReachesTheEvent() throws IOException {
        UUID id = new UUID(1, 2);
        EventData expected =
                EventData.of("T", "text/plain", "hi".getBytes(UTF_8))
                        .withId(id)
                        .withMetadata("[1]")
                        .withSchemaId(7)
                        .withTag("k", "x")
                        .withTag("k", "y")
                        .withCreated(Instant.parse("2011-10-11T13:45:40Z"));

        assertThat(
                        with(
                                "'partitionKey':'p','id':'"
                                        + id
                                        + "','contentType':'text/plain',"
                                        + "'dataText':'hi','metadata':[1],'schemaId':7,'tags':{'k':['x','y']},"
                                        + "'timestamp':'2011-10-11T13:45:40Z'"))
                .usingRecursiveComparison()
                .isEqualTo(new InputEvent(1, "p", "a", expected));
    }

    @Test
    void wholeNumbersMayHaveAFractionOfZero() throws IOException {
        assertThat(with("'schemaId':7.0,'version':3.0"))
                .usingRecursiveComparison()
                .isEqualTo(with("'schemaId':7,'version':3"));
    }

    @Test
    void dataIsKeptAsItIsWritten() throws IOException {
        assertThat(with("'data':[ 1.10, 1e400 ]").event().data())
                .asString(UTF_8)
                .isEqualTo("[ 1.10, 1e400 ]");
    }

    @Test
    void theStreamIsTheDefaultPartitionKey() throws IOException {
        assertThat(with("'partitionKey':null").partitionKey()).isEqualTo("a");
    }

    @Test
    void aVersionCountsOnlyInAnExport() throws IOException {
        assertThat(with("'version':4").version()).isEqualTo(-1);
        assertThat(with("'version':4,'sequence':9").version()).isEqualTo(4);
    }

    @Test
    void theMarkOfLimitsIsNotImported() throws IOException {
        assertThat(with("'tags':{'$limits':'1','k':'x'}").event().tags())
                .containsExactly(new Tag("k", "x"));
    }

    @Test
    void nullIsEmptyDataOnlyInAnExportOfTheFirstRelease() throws IOException {
        EventParser first =
                EventParser.withNullAsEmpty(
                        Inputs.of("{'stream':'a','type':'T','data':null}"), Inputs.TIMES);

        assertThat(Inputs.events(first).getFirst().event().data()).isEmpty();
        assertThat(with("'data':null").event().data()).asString(UTF_8).isEqualTo("null");
    }

    @Test
    void equalLinesGetDifferentIdsThatSurviveAnInsertedLine() throws IOException {
        List<UUID> before = ids(parser(A + A));
        List<UUID> after = ids(parser(A + B + A));

        assertThat(before)
                .doesNotHaveDuplicates()
                .containsExactly(after.getFirst(), after.getLast());
    }

    @Test
    void aSecretChangesTheDerivedIds() throws IOException {
        assertThat(ids(new EventParser(Inputs.of(A), Inputs.TIMES, "secret")))
                .isNotEqualTo(ids(parser(A)));
    }

    @Test
    void linesAndAnArrayAreReadAlike() throws IOException {
        assertThat(Inputs.outcomes(parser(A + "\n\n" + B))).containsExactly("1: a", "3: b");
        assertThat(Inputs.outcomes(parser("[" + A + ",\n\n" + B + "]")))
                .containsExactly("1: a", "3: b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theEncodingIsFoundWithAndWithoutAByteOrderMark(Charset charset) throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            byte[] bytes = (mark + "{\"stream\":\"ä\",\"type\":\"T\"}").getBytes(charset);

            assertThat(
                            Inputs.outcomes(
                                    new EventParser(new ByteArrayInputStream(bytes), Inputs.TIMES)))
                    .containsExactly("1: ä");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'type':'T'}                   | stream is missing
                    {'stream':'a'}                 | type is missing
                    {'stream':1}                   | stream is not a string: put it in double quotes
                    {'type':'T','type':'U'}        | type appears twice
                    {'type':'\\ud800'}             | half a surrogate pair is not valid UTF-8
                    {'schemaId':-1}                | schemaId is not a number from 0 to 4294967295
                    {'schemaId':1.5}               | schemaId is not a number from 0 to 4294967295
                    {'schemaId':1e999999999}       | schemaId is not a number from 0 to 4294967295
                    {'dataBase64':'?'}             | dataBase64 is not Base64 (RFC 4648, with padding)
                    {'tags':{'k':['x','x']}}       | a tag appears twice, with the same key and value
                    {'tags':{'k':[{'deep':[1]}]}}  | a value of the tag 'k' is not a string: put it in double quotes
                    {'stream':'a','type':'T','data':1,'dataBase64':''} | data and dataBase64 exclude each other
                    {'stream':'a','type':'T','data':1,'dataText':'2'}  | data and dataText differ: remove dataText if data was changed
                    """)
    void anInvalidEventIsNamedAndTheNextOneIsRead(String json, String message) throws IOException {
        assertThat(Inputs.outcomes(parser(json + "\n" + B)))
                .containsExactly("1: " + message, "2: b");
    }

    @Test
    void aMisspeltFieldIsNotLostSilently() {
        assertThatThrownBy(() -> with("'Data':1"))
                .isInstanceOf(InputException.class)
                .hasMessageStartingWith("unknown field 'Data'; there are stream, type, data,");
    }

    @Test
    void inputThatIsCutOffOrGoesOnAfterItsArrayIsFatal() throws IOException {
        assertThat(Inputs.outcomes(parser(A + "\n{'stream':'b'")))
                .containsExactly(
                        "1: a", "2, fatal: the event does not end: the input may be cut off");
        assertThat(Inputs.outcomes(parser("[" + A)))
                .containsExactly(
                        "1: a",
                        "1, fatal: the array of events does not end: the input may be cut off");
        assertThat(Inputs.outcomes(parser("[" + A + "]\n" + B)))
                .containsExactly("1: a", "2, fatal: there is text after the array of events");
    }

    @Test
    void aRequestMayNotExceedItsLimitOfTags() throws IOException {
        EventParser limited =
                new EventParser(
                        Inputs.of(
                                "{'stream':'a','type':'T','tags':{'k':['x','y']}}\n{'tags':{'k':['x','y','z']}}"),
                        new InputLimits(16, 1_000, 2),
                        Instant::parse,
                        (_, _, event, _) -> event.id());

        assertThat(Inputs.outcomes(limited))
                .containsExactly("1: a", "2, fatal: an event has more than 2 tags");
    }
}
