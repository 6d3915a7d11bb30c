package io.ridgeline.engine.order;

import static io.ridgeline.engine.order.ModelCluster.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.engine.order.ModelPartition.Event;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrdinalSearchTest {
    private static OrdinalSearch searchIn(ModelPartition partition) {
        return new OrdinalSearch(partition.id, partition, partition.entries.size());
    }

    @Test
    void findsTheSameAsAScan() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            for (ModelPartition partition : ModelCluster.random(random).partitions) {
                OrdinalSearch search = searchIn(partition);
                List<Event> events = partition.events;
                assertThat(search.lastUpTo(-1, events.size() - 1)).isEqualTo(-1);
                assertThat(search.lastUpTo(Long.MAX_VALUE, events.size() - 1))
                        .isEqualTo(events.size() - 1);
                for (int left = Math.min(20, events.size()); left > 0; left--) {
                    Event event = events.get(random.nextInt(events.size()));
                    long ordinal = event.ordinal() + random.nextInt(-1, 2);
                    int considered = random.nextInt(events.size() + 1);

                    assertThat(search.ordinalAt(event.sequence()))
                            .as("seed %d", seed)
                            .isEqualTo(event.ordinal());
                    assertThat(search.lastUpTo(ordinal, considered - 1))
                            .as("seed %d", seed)
                            .isEqualTo(
                                    events.stream()
                                                    .limit(considered)
                                                    .filter(each -> each.ordinal() <= ordinal)
                                                    .count()
                                            - 1);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"9999, 1", "9990, 6", "0, 20"})
    void needsFewReadsAndFewestNearTheEnd(int sequence, int readsMax) {
        ModelPartition partition = new ModelPartition(0);
        for (int i = 0; i < 10_000; i++) {
            partition.append(START + i, 1, 0, 0);
        }

        assertThat(searchIn(partition).lastUpTo(START + sequence, 9_999)).isEqualTo(sequence);
        assertThat(partition.reads).isLessThanOrEqualTo(readsMax);
    }

    @Test
    void aLogThatLacksTheEventCountsAsRemoved() {
        assertThatThrownBy(() -> searchIn(new ModelPartition(0)).ordinalAt(0))
                .isInstanceOfSatisfying(
                        StorageException.class,
                        e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.REMOVED));
    }
}
