package io.ridgeline.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.EventData;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CloudEventsSourceTest {
    private static final String SUBJECT = CloudEventsSource.SUBJECT;

    private static String json(String source, String fields) {
        return "{'specversion':'1.0','id':'1','type':'T','source':'%s',%s}\n"
                .formatted(source, fields);
    }

    private static CloudEventsSource source(String template, String json) throws IOException {
        return new CloudEventsSource(Inputs.of(json), Inputs.TIMES, template);
    }

    private static EventData event(String source, String fields) throws IOException {
        return Inputs.events(source(SUBJECT, json(source, fields))).getFirst().event();
    }

    @Test
    void theAttributesBecomeSortedMetadataAndTheDataStaysAsWritten() throws IOException {
        EventData event = event("shop", "'time':'2011-10-11T13:45:40Z','absent':null,'data':1.10");

        assertThat(event.data()).asString(UTF_8).isEqualTo("1.10");
        assertThat(event.created()).contains(Instant.parse("2011-10-11T13:45:40Z"));
        assertThat(new String(event.metadata(), UTF_8).replace('"', '\''))
                .isEqualTo(
                        "{'id':'1','source':'shop','specversion':'1.0','time':'2011-10-11T13:45:40Z','type':'T'}");
    }

    @Test
    void anIdIsUniqueOnlyWithinItsSource() throws IOException {
        assertThat(event("shop", "'data':1").id())
                .isEqualTo(event("shop", "'data':2").id())
                .isNotEqualTo(event("till", "'data':1").id());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'datacontenttype':'application/json','data':'hi' | ``                       | "hi"
                    'datacontenttype':'text/plain','data':'hi'       | text/plain               | hi
                    'data_base64':'aGk='                             | application/octet-stream | hi
                    """)
    void theContentTypeDecidesHowDataIsRead(String fields, String type, String data)
            throws IOException {
        EventData event = event("shop", fields);

        assertThat(List.of(event.contentType(), new String(event.data(), UTF_8)))
                .containsExactly(type, data);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {subject}          | 'subject':'$1'            | $1
                    {subject}          | 'data':1                  | shop
                    {source}/{subject} | 'subject':'cart'          | shop/cart
                    {source}/{subject} | 'data':1                  | shop
                    till-{number}      | 'number':7                | till-7
                    till-{number}      | 'data':1                  | --stream-name needs the attribute 'number', which the event lacks
                    {subject}          | 'subject':7               | not a CloudEvent: subject is missing, or is not a string
                    {subject}          | 'data':1,'data_base64':'' | the event has data twice
                    {subject}          | 'id':'2'                  | id appears twice
                    """)
    void anEventGetsTheStreamOfTheTemplateOrIsRefused(
            String template, String fields, String outcome) throws IOException {
        assertThat(Inputs.outcomes(source(template, json("shop", fields))))
                .containsExactly("1: " + outcome);
    }

    @Test
    void otherVersionsOfTheSpecificationAreRefused() throws IOException {
        assertThat(Inputs.outcomes(source(SUBJECT, "{'specversion':'0.3'}")))
                .containsExactly("1: specversion is 0.3, expected 1.0");
    }

    @Test
    void onlyAStreamOfSeveralSourcesCausesAWarning() throws IOException {
        String cart = "'subject':'cart'";
        CloudEventsSource one = source(SUBJECT, json("shop", cart) + json("shop", cart));
        CloudEventsSource two = source(SUBJECT, json("shop", cart) + json("till", cart));

        assertThat(Inputs.events(one)).hasSize(2);
        assertThat(Inputs.events(two)).hasSize(2);
        assertThat(one.warnings()).isEmpty();
        assertThat(two.warnings())
                .singleElement()
                .asString()
                .startsWith("events of different sources share a stream, such as 'cart'");
    }
}
