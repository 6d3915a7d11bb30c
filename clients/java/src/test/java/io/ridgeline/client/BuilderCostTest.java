package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Immutable values that grow by one element with each call.
class BuilderCostTest {
    private static final int MANY = 2_500;

    private final EventData plain = EventData.json("T", "{}");

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }

    @Test
    void aTagDoesNotCopyTheEarlierOnes() {
        long before = allocatedBytes();
        EventData event = plain;
        for (int i = 0; i < MANY; i++) {
            event = event.withTag("customer", Integer.toString(i));
        }
        int count = event.tags().size();
        long bytesPerTag = (allocatedBytes() - before) / MANY;

        assertThat(count).isEqualTo(MANY);
        assertThat(bytesPerTag).isLessThan(2_000);
    }

    @Test
    void tagsAreSortedAndDistinctAndCopiesAreIndependent() {
        EventData base = plain.withTag("b", "2").withTag("a", "9").withTag("b", "2");
        EventData early = base.withTag("b", "1");
        assertThat(base.tags()).containsExactly(new Tag("a", "9"), new Tag("b", "2"));
        EventData late = base.withSchemaId(1).withTag("c", "1").withTag("a", "9");

        assertThat(early.tags())
                .containsExactly(new Tag("a", "9"), new Tag("b", "1"), new Tag("b", "2"));
        assertThat(late.tags())
                .containsExactly(new Tag("a", "9"), new Tag("b", "2"), new Tag("c", "1"));
        assertThat(plain.tags()).isEmpty();
    }

    @Test
    void aQueryStopsGrowingFarBeyondTheLimitOfServers() {
        assertThatThrownBy(() ->
                        IntStream.range(0, MANY)
                                .mapToObj(i -> Query.tags("seat", "s" + i))
                                .reduce(Query::or))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("1025 items");
        assertThatThrownBy(
                        () -> {
                            Query query = Query.all();
                            for (int i = 0; i < MANY; i++) {
                                query = query.tag("seat", "s" + i);
                            }
                        })
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("1025 tags");
    }
}
