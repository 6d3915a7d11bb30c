package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventSelectionTest {
    private static EventSelection of(Map<String, Object> parameters) {
        return EventSelection.of(new Parameters(new JsonObject(parameters)));
    }

    @Test
    void aScanLeavesOnlyIndexedCriteriaToTheNode() {
        Source all = Source.all();
        assertThat(new EventSelection(all, "acme/orders-4", "T", null).indexed())
                .isEqualTo(new EventSelection(all, "acme/", "T", null));
        assertThat(new EventSelection(all, "ord", "", null).indexed())
                .isEqualTo(new EventSelection(all, "", "", null));
        Source stream = Source.stream("a-1");
        assertThat(new EventSelection(stream, "a-", "T", EventSelection.parseTag("k=v")).indexed())
                .isEqualTo(new EventSelection(stream, "", "", null));
    }

    @Test
    void withoutParametersAllEventsAreSelected() {
        assertThat(of(Map.of())).isEqualTo(new EventSelection(Source.all(), "", "", null));
    }

    @Test
    void filtersApplyToAPartition() {
        assertThat(of(Map.of("partition", "3", "prefix", "order-", "type", "Paid", "tag", "a=b")))
                .isEqualTo(
                        new EventSelection(
                                Source.partition(3), "order-", "Paid", new Tag("a", "b")));
    }

    @Test
    void aStreamGoesBeforeAPartitionAndKeepsItsSpaces() {
        assertThat(of(Map.of("stream", " s", "partition", "3")).source())
                .isEqualTo(Source.stream(" s"));
        assertThat(of(Map.of("stream", "s", "key", "k ")).source())
                .isEqualTo(Source.stream("s", "k "));
    }

    @Test
    void theFirstEqualsSignEndsTheKeyOfATag() {
        assertThat(of(Map.of("tag", "a=b=c")).tag()).isEqualTo(new Tag("a", "b=c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "=b"})
    void aTagNeedsAKeyAndAnEqualsSign(String tag) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> of(Map.of("tag", tag)))
                .withMessage("the tag is '%s'; enter it as key=value", tag);
    }
}
